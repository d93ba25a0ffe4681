package replica

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/gap"
	"github.com/ringctl/ringctl/engine/peer"
	"github.com/ringctl/ringctl/engine/peer/peerpb"
	"github.com/ringctl/ringctl/engine/recent"
	"github.com/ringctl/ringctl/engine/ring"
	"github.com/ringctl/ringctl/engine/trace"
)

// Store holds the recent spans of a replica. *recent.Store is one.
type Store interface {
	CompleteSince() time.Time
	Tenants() []string
	Repair(ctx context.Context, tenantID string, otlp []byte) ([]recent.Arrival, error)
	SpansSince(tenantID string, since time.Time) int
	SpanKeys(ctx context.Context, tenantID string, since time.Time, wanted func(trace.ID) bool, part, parts uint64) ([]uint64, error)
	RemoveHeld(ctx context.Context, tenantID string, since time.Time, keys map[uint64]struct{}) error
	SpansWithKeys(ctx context.Context, tenantID string, since time.Time, keys map[uint64]struct{}, limit int) ([]byte, error)
}

// Peers calls other replicas. *peer.Client is one.
type Peers interface {
	Digest(ctx context.Context, addr string, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error)
	Keys(ctx context.Context, addr string, r *peerpb.KeysRequest) (*peerpb.KeysResponse, error)
	Spans(ctx context.Context, addr string, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error)
}

// Config describes a replica.
type Config struct {
	ID        string // in the ring
	Role      peer.Role
	Placement *Placement
	// BlocksAfter bounds the time after which a span is in a block that every querier
	// reads.
	BlocksAfter     time.Duration
	FlushOnShutdown bool // upload all spans before Run returns
	Threads         int  // goroutines that evaluate a request
	Now             func() time.Time
	Follower        Follower      // nil without a span log
	View            func() uint64 // identifies the ring that queriers use to find the replicas, see [query.Request]
	ViewTime        func() int64  // see [query.Request]; nil without partitions
	// Shards identifies the sizes of all tenants' shards by a number other than 0; nil if they never change.
	Shards func() uint64
	// Alone has no effect.
	//
	// Deprecated: A replica works the same way inside and outside of a cluster.
	Alone bool
	// Receives reports whether distributors send the spans of a tenant to replicas of this role; nil: of every tenant.
	Receives func(tenantID string) bool
	// Admit returns the error that refuses all pushes of a tenant, if any. It may be nil.
	Admit func(tenantID string) error
}

const (
	exchangePeriod = time.Second
	// settle is the age from which spans are compared every second: most younger ones are on their way to each replica.
	settle = 750 * time.Millisecond
	// arrivalWait delays the copying of missing spans for a query, because most are already on their way.
	arrivalWait = 200 * time.Millisecond
	// A replica that does not answer a call in time counts as unreachable.
	digestTimeout = time.Second
	copyTimeout   = 5 * time.Second
	// confirmTimeout is the longest that a query waits for a confirmation.
	confirmTimeout = 1500 * time.Millisecond
	// keysPerReply and spansPerReply bound replies.
	keysPerReply  = 1 << 19
	maxParts      = 1 << 14
	keysPerFetch  = 1 << 14
	bytesPerFetch = 16 << 20
)

// Reconciler keeps a replica equal to the others that hold the same spans. It compares digests with each of them every
// second, and copies the spans that are missing here. Safe for concurrent use.
type Reconciler struct {
	cfg     Config
	store   Store
	peers   Peers
	digests *digests
	log     *slog.Logger
	m       *counters
	// bulk holds one value while many spans are copied. Several replicas have them, and one transfer is enough.
	bulk chan struct{}
	// turns do the same for smaller copies, by the hash of the tenant.
	turns [32]chan struct{}

	mu     sync.Mutex
	links  map[string]*link // by id of the replica
	ring   *ring.Ring
	owned  []ring.TokenRange // by this replica
	hash   uint64            // of the owners
	shards uint64            // the last value of Config.Shards
	left   time.Time         // when a replica last lost its tokens or its disk, and perhaps spans; or when quorums became larger
	moved  time.Time         // when keys last moved between replicas that stay in the ring
	// changed holds the time of the last change of the owners. The start counts as one, because earlier changes are unknown.
	changed    time.Time
	departures []departure
	covered    map[blockKey]time.Time // see invariant 7 of [link]; with the time at which that was last noted
	// epoch counts the changes of the owners. leftEpoch is its value after the last one that has set left.
	epoch     atomic.Int64
	leftEpoch int64
}

// link holds what this replica knows of the spans of another one.
//
// A span that the other replica has and this one owns is found in one of two ways. If it arrived while the owners were
// the same, it shows in the digests: compare moves it from "later than verified" to "here or in missing", and
// copyMissing brings it here. If it arrived before a change of the owners, or before the link existed, copyGained
// compares all keys. So these invariants hold, which CheckInvariants in invariants_test.go checks after every step of
// the simulation:
//
//  1. 0 <= copied <= changes and 1 <= lastMove <= changes. A new link counts as a change and as a move.
//  2. gained is empty if copied == changes: no range is forgotten before its spans are copied.
//  3. Nothing is known before the first comparison: if verified is 0, so are synced and complete, and missing is empty.
//  4. Each time in missing is at most verified + settle: verified steps back before spans that have not settled, which
//     only compares them again. A restart of the other replica with an earlier clock sets them to 0 and counts as a
//     change. Between exchanges, lacking implies that missing is not empty.
//  5. synced is not in the future, and complete is at most synced + settle. It may exceed synced, because a periodic
//     exchange leaves out the last moments and so sets synced back.
//  6. If the owners have not changed since, every span that the other replica had counted at complete, and that
//     this one owns, is here or in a block. A span is counted before it is acknowledged. Confirmations rest on this.
//  7. A block of the other replica is in Reconciler.covered only if each of its spans that this one owns has been
//     stored here. That follows from 6 for a block whose spans were counted before verified while nothing was missing,
//     provided that the other replica has offered them for copying all the time. A change of the owners uncovers all.
type link struct {
	id    string
	addr  atomic.Pointer[string]
	bytes prometheus.Counter
	busy  chan struct{} // holds one value while an exchange runs
	// waiting counts the exchanges that wait for busy.
	waiting atomic.Int32

	// Reconciler.mu guards these.
	seen   time.Time         // in the ring
	gained []ring.TokenRange // that this replica owns now and whose spans it has not copied
	// changes counts the changes of the owners, any of which may change the shard of a tenant. copied is its value at the last
	// copy, and lastMove at the last change that moved keys.
	changes, copied, lastMove int
	keptSince                 time.Time // its Store.CompleteSince, by the clock of this replica

	// Only the holder of busy changes these.
	synced   atomic.Int64 // everything that the other replica had then was compared, Unix ns by the clock of this one
	complete atomic.Int64 // the last value of synced at which no span was missing here
	failed   atomic.Bool  // the last call failed
	copying  atomic.Bool  // an exchange copies many spans
	lacking  atomic.Bool  // spans could not be copied
	disagree atomic.Bool  // the replica knows other owners of tokens than this one
	// copyBegan is set while the spans of gained tokens are copied.
	copyBegan atomic.Pointer[time.Time]
	// The values of Reconciler.epoch when the comparisons of synced and complete began.
	syncedEpoch, completeEpoch atomic.Int64

	// The holder of busy may use these.
	ahead    int64            // its clock of this one's, ns
	started  int64            // when its process began, by its clock
	verified int64            // everything that the other replica had received until then, by its clock, is here or in missing
	missing  map[string]int64 // tenants with spans that are not here, and since when the other replica has them
}

// isCompleteAfter reports whether this replica has all that the other one had after an event. The time alone cannot
// tell: if the clock went back in between, a comparison before the event has the later date. Nor can the epoch alone,
// because a periodic comparison leaves out the last moments.
func (l *link) isCompleteAfter(at time.Time, epoch int64) bool {
	return l != nil && l.completeEpoch.Load() >= epoch && l.complete.Load() >= at.UnixNano()
}

func newReconciler(cfg Config, store Store, peers Peers, log *slog.Logger, reg prometheus.Registerer) *Reconciler {
	r := &Reconciler{cfg: cfg, store: store, peers: peers, digests: newDigests(cfg.ID, cfg.Placement, cfg.Now), log: log, links: map[string]*link{}, left: store.CompleteSince()}
	r.m, r.bulk, r.covered = newMetrics(reg, r.peersAhead), make(chan struct{}, 1), map[blockKey]time.Time{}
	for i := range r.turns {
		r.turns[i] = make(chan struct{}, 1)
	}
	return r
}

// reconcile exchanges digests with all healthy replicas until ctx ends.
func (r *Reconciler) reconcile(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	tick := time.NewTicker(exchangePeriod)
	defer tick.Stop()
	for {
		for _, l := range r.reachable() {
			if len(l.busy) > 0 {
				continue // the last exchange still runs
			}
			wg.Go(func() {
				if err := r.refresh(ctx, l, r.cfg.Now(), settle, ""); err != nil && ctx.Err() == nil {
					r.log.Debug("replica not reconciled", "replica", l.id, "err", err)
				}
			})
		}
		r.digests.expire()
		r.expireCovered()
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// reachable returns the links to the healthy replicas.
func (r *Reconciler) reachable() []*link {
	now, current := r.cfg.Now(), r.cfg.Placement.Ring()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.follow(current, now)
	var out []*link
	instances := current.Undrained().Instances()
	for n := range instances {
		i := &instances[n]
		if i.ID == r.cfg.ID || !i.IsHealthy(ring.Reporting, current.Config().HeartbeatTimeout, now) {
			continue
		}
		l := r.links[i.ID]
		if l == nil {
			l = &link{id: i.ID, bytes: r.m.bytes, busy: make(chan struct{}, 1), missing: map[string]int64{}, gained: r.owned,
				changes: 1, lastMove: 1}
			r.links[i.ID] = l
		}
		l.addr.Store(&i.Addr)
		l.seen = now
		out = append(out, l)
	}
	maps.DeleteFunc(r.links, func(_ string, l *link) bool { return now.Sub(l.seen) > r.cfg.BlocksAfter })
	return out
}

// follow notes what a new snapshot of the ring changes. The caller holds mu.
func (r *Reconciler) follow(current *ring.Ring, now time.Time) {
	r.followShards(now)
	before := r.ring
	if before == current {
		return
	}
	r.ring = current
	if before != nil && current.SameRanges(before) {
		return
	}
	r.hash, r.changed = current.OwnersHash(), now
	epoch := r.nextEpoch()
	owned := ownedBy(r.cfg.ID, current.Writable())
	gained := subtract(owned, r.owned)
	for _, l := range r.links {
		l.gained = merge(l.gained, gained)
		l.changes++
	}
	r.owned = owned
	if before != nil {
		r.noteDepartures(before, current, now)
	}
	if before != nil && moved(before, current) {
		r.noteMove(now, epoch)
	}
	if before != nil && (lost(before, current) || before.Config().ReplicationFactor < current.Config().ReplicationFactor) {
		r.left, r.leftEpoch = now, epoch
	}
}

// nextEpoch counts a change of the owners. The caller holds mu.
func (r *Reconciler) nextEpoch() int64 {
	clear(r.covered)
	return r.epoch.Add(1)
}

// lost reports whether an instance left the ring or changed its tokens between two snapshots.
func lost(before, now *ring.Ring) bool {
	return slices.ContainsFunc(before.Instances(), func(old ring.Instance) bool {
		i, ok := now.InstanceByID(old.ID)
		return !ok || !slices.Equal(i.Tokens, old.Tokens)
	})
}

// errCopying says that another replica has more spans than can be copied at once.
var errCopying error = gap.New(gap.Copying, "there are many")

// acquire waits until no other exchange runs, and takes busy.
func (l *link) acquire(ctx context.Context) error {
	l.waiting.Add(1)
	defer l.waiting.Add(-1)
	select {
	case l.busy <- struct{}{}:
		return nil
	case <-ctx.Done():
		if l.copying.Load() {
			return errCopying
		}
		return errors.New("an earlier comparison has not ended in time")
	}
}

// refresh compares digests with another replica, unless that was done since a time, and copies missing spans, of one tenant
// or of all (""). It leaves out spans younger than settle. It fails if some of the others are still missing.
func (r *Reconciler) refresh(ctx context.Context, l *link, since time.Time, settle time.Duration, tenantID string) error {
	if err := l.acquire(ctx); err != nil {
		return err
	}
	defer func() { <-l.busy }()
	// The order is compare, copyGained, copyMissing. The first comparison only sets verified, so the copy of all earlier
	// spans must come after it, or spans that arrive in between would be in neither. synced and then complete are
	// published on return, so that no reader sees a time for which the copying still runs (invariant 6).
	complete := false
	defer func() {
		if complete {
			l.complete.Store(l.synced.Load())
			l.completeEpoch.Store(l.syncedEpoch.Load()) // last, so that no reader pairs it with an earlier time
		}
	}()
	began, epoch := r.cfg.Now(), r.epoch.Load() // before the call: what the other replica has now is in its reply
	// A comparison that is dated after now was made while the clock was ahead, and is not a recent one.
	if synced := l.synced.Load(); synced <= since.UnixNano() || synced > began.UnixNano() {
		if err := r.compare(ctx, l, settle, tenantID); err != nil {
			return err
		}
		l.syncedEpoch.Store(epoch)
		defer l.synced.Store(began.Add(-settle).UnixNano())
	}
	if err := r.copyGained(ctx, l); err != nil {
		return err
	}
	defer func() { l.lacking.Store(len(l.missing) > 0) }()
	var errs []error
	copyBegan := r.cfg.Now()
	for _, id := range slices.Sorted(maps.Keys(l.missing)) {
		if tenantID != "" && id != tenantID {
			continue
		}
		// After a change of the ring every tenant is in the list, at all replicas at once. A query needs only its own,
		// so it goes first, and the next exchange takes the rest.
		if tenantID == "" && l.waiting.Load() > 0 && r.cfg.Now().Sub(copyBegan) > longCopy {
			return errCopying
		}
		r.owners() // notes tokens that were lost since the comparison, so that they are copied whole if they come back
		if err := r.copyMissing(ctx, l, id, l.missing[id], ownedBy(r.cfg.ID, r.cfg.Placement.Of(id))); err != nil {
			errs = append(errs, fmt.Errorf("copy spans of tenant %s: %w", id, err))
			continue
		}
		delete(l.missing, id)
	}
	complete = len(l.missing) == 0 // of every tenant, also those that this call has skipped
	return errors.Join(errs...)
}

// call calls another replica and notes whether it can be reached.
func call[Request, Reply proto.Message](ctx context.Context, l *link, timeout time.Duration, f func(context.Context, string, Request) (Reply, error), req Request) (Reply, error) {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	reply, err := f(peer.To(limited, l.id), *l.addr.Load(), req)
	l.bytes.Add(float64(proto.Size(req) + proto.Size(reply)))
	if err == nil || ctx.Err() == nil {
		l.failed.Store(err != nil)
	}
	return reply, err
}

// compare notes the tenants of which another replica has had spans for longer than settle that are not here. For a
// query, which names its tenant, it also learns which blocks of the other replica are covered.
func (r *Reconciler) compare(ctx context.Context, l *link, settle time.Duration, tenantID string) error {
	req := &peerpb.DigestRequest{Role: r.cfg.Role, Replica: r.cfg.ID, Since: l.verified, Owners: r.owners(), ByContent: r.hasContentKeys()}
	req.Shards = r.shardSizes()
	epoch, complete := r.isComplete(l, tenantID)
	if complete {
		req.BlocksOf = tenantID
	}
	d, err := call(ctx, l, digestTimeout, r.peers.Digest, req)
	if err != nil {
		return err
	}
	r.cover(epoch, tenantID, d.GetBlocks())
	l.ahead = d.GetNow() - r.cfg.Now().UnixNano()
	l.disagree.Store(d.GetOwners() != req.GetOwners())
	r.noteLoss(l, d.GetComplete())
	r.noteRestart(l, d.GetStarted())
	if l.verified == 0 { // all that came before is copied with the gained ranges
		l.verified = d.GetNow()
		return nil
	}
	settled, next := d.GetNow()-int64(settle), d.GetNow()
	for _, t := range d.GetTenants() {
		lacks := l.verified // if the digests do not reach back that far, any span since then may be missing
		if l.verified >= d.GetFrom() {
			lacks = r.digests.compare(l.id, t, d.GetByContent(), settled)
			// Spans that have not settled were not compared, so verified must stay before them.
			for _, first := range t.GetFirst() {
				if first > settled {
					next = min(next, first-1)
				}
			}
			if lacks == 0 {
				continue
			}
		}
		if old, ok := l.missing[t.GetTenant()]; !ok || lacks < old { // keeps what an earlier copy has failed to get
			l.missing[t.GetTenant()] = lacks
		}
	}
	l.verified = next
	return nil
}

// noteRestart begins anew with a replica whose process has started with an earlier clock than its predecessor had.
// It dates new spans before verified, so only a comparison of all keys finds them. Other restarts need none, which
// matters in a rollout: a replica does not confirm while it compares many keys.
func (r *Reconciler) noteRestart(l *link, started int64) {
	isNew := started != 0 && started != l.started
	l.started = started
	if !isNew || started > l.verified+int64(settle) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	l.gained, l.verified = r.owned, 0
	l.changes++
	for id := range l.missing {
		l.missing[id] = 0
	}
}

// noteLoss notes since when another replica has kept its spans, by its clock. One that joins with an empty disk has lost none.
func (r *Reconciler) noteLoss(l *link, complete int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	l.keptSince = time.Unix(0, complete-l.ahead)
	i, ok := r.ring.InstanceByID(l.id)
	if ok && complete/int64(time.Second) > i.RegisteredTimestamp && l.keptSince.After(r.left) {
		r.left = l.keptSince
	}
}
