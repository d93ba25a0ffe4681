package replica

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/spans/trace"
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
	RemoveHeldWithin(ctx context.Context, tenantID string, first, last int64, keys map[uint64]struct{}) error
	StartTimes(tenantID string, since time.Time) (first, last int64)
	ComparedBlocks(tenantID string, before, until time.Time) []block.ID
	UploadedBlocks() []*block.Meta

	// These keep notes for the next process.
	LoadProgress() json.RawMessage
	SaveProgress(json.RawMessage) error
}

// Peers calls other replicas. *peer.Client is one.
type Peers interface {
	Digest(ctx context.Context, addr string, r *peerpb.DigestRequest) (*peerpb.DigestResponse, error)
	Keys(ctx context.Context, addr string, r *peerpb.KeysRequest) (*peerpb.KeysResponse, error)
	Spans(ctx context.Context, addr string, r *peerpb.SpansRequest) (*peerpb.SpansResponse, error)
	Survey(ctx context.Context, addr string, r *peerpb.SurveyRequest) (*peerpb.SurveyResponse, error)
	Sums(ctx context.Context, addr string, r *peerpb.SumsRequest) (*peerpb.SumsResponse, error)
}

// Config describes a replica.
type Config struct {
	ID        string // in the ring
	Role      peer.Role
	Placement *Placement
	// BlocksAfter bounds the time after which a span is in a block that every querier
	// reads.
	BlocksAfter     time.Duration
	FlushOnShutdown bool          // upload all spans before Run returns
	FlushTimeout    time.Duration // bounds that upload
	Threads         int           // goroutines that evaluate a request
	Now             func() time.Time
	Follower        Follower      // nil without a span log
	View            func() uint64 // identifies the ring that queriers use to find the replicas, see [query.Request]
	ViewTime        func() int64  // see [query.Request]; nil without partitions
	// Overrides returns the present settings of tenants. Nil means that every tenant uses all replicas.
	Overrides func() Overrides
	// Admit returns the error that refuses all pushes of a tenant, if any. It may be nil.
	Admit func(tenantID string) error
}

const (
	exchangePeriod = time.Second
	// flightTime is the age from which spans are compared every second: most younger ones are on their way to each
	// replica.
	flightTime = 750 * time.Millisecond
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

// Reconciler keeps a replica equal to the others that hold the same spans. It finds out every second which of them
// differ, and copies the spans that are missing here. Safe for concurrent use.
//
// The decisions are made by its [core]. The reconciler has the lock, the clock and the calls.
type Reconciler struct {
	cfg     Config
	store   Store
	peers   Peers
	digests *digests
	log     *slog.Logger
	m       *counters
	disk    atomic.Uint64 // see NoteDisk
	record  Record        // may be nil
	// bulk holds one value while many spans are copied. Several replicas have them, and one transfer is enough.
	bulk chan struct{}
	// turns do the same for smaller copies, by the hash of the tenant.
	turns   [32]chan struct{}
	repairs repairs
	// life ends with reconcile. It bounds the work that outlasts its caller.
	life context.Context
	end  context.CancelFunc

	coordinator coordinator
	calm        atomic.Bool // as the last survey of all tenants has found the ring

	mu    sync.Mutex
	core  *core
	conns map[string]*conn // one for each link of the core
	start startup
}

func newReconciler(cfg Config, store Store, peers Peers, log *slog.Logger, reg prometheus.Registerer) *Reconciler {
	r := &Reconciler{cfg: cfg, store: store, peers: peers, log: log, conns: map[string]*conn{}}
	r.digests = newDigests(cfg.ID, cfg.Now)
	r.core = newCore(&cfg)
	r.m = newMetrics(reg, r.peersAhead, r.Recovery)
	r.bulk = make(chan struct{}, 1)
	r.coordinator.lanes = map[string]*lane{}
	r.life, r.end = context.WithCancel(context.Background())
	r.loadProgress()
	for i := range r.turns {
		r.turns[i] = make(chan struct{}, 1)
	}
	return r
}

// lock takes mu, and tells the core the present placement. That is read under the lock, so that the core never gets an
// older one after a newer one.
func (r *Reconciler) lock() (now time.Time) {
	r.mu.Lock()
	now = r.cfg.Now()
	r.core.follow(r.cfg.snapshot(), now)
	return now
}

// detach returns a context for work that others wait for too, or whose result serves later calls. It ends after a
// timeout, or when the replica stops.
func (r *Reconciler) detach(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	stop := context.AfterFunc(r.life, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// decide returns a decision of the core under the present placement.
func decide[T any](r *Reconciler, f func(c *core, now time.Time) T) T {
	now := r.lock()
	defer r.mu.Unlock()
	return f(r.core, now)
}

// tidy lets the core forget what has expired.
func (r *Reconciler) tidy() {
	now := r.lock()
	defer r.mu.Unlock()
	r.core.expire(now)
}

// reachable returns the connections to the healthy replicas.
func (r *Reconciler) reachable() []*conn {
	now := r.lock()
	defer r.mu.Unlock()
	return r.connect(now)
}

// connect is reachable for a caller that holds mu.
func (r *Reconciler) connect(now time.Time) (out []*conn) {
	out = make([]*conn, 0, len(r.conns))
	for _, l := range r.core.healthy(now) {
		c := r.conns[l.id]
		if c == nil || c.link != l {
			c = newConn(l, r.m.bytes)
			r.conns[l.id] = c
		}
		if addr := c.addr.Load(); addr == nil || *addr != l.addr {
			c.addr.Store(new(l.addr))
		}
		out = append(out, c)
	}
	if len(out) < len(r.conns) {
		maps.DeleteFunc(r.conns, func(id string, _ *conn) bool { return r.core.links[id] == nil })
	}
	return out
}

// refresh compares digests with another replica, unless that was done since a time, and copies what is missing or owed,
// of one tenant or of all (""). It leaves out spans younger than flightTime.
func (r *Reconciler) refresh(
	ctx context.Context, to *conn, since time.Time, flightTime time.Duration, tenant string,
) error {
	g := goal{since: since, flightTime: flightTime, tenant: tenant}
	due := decide(r, func(c *core, now time.Time) bool { return c.needsBackfill(to.link, now) })
	if due && to.backfilling.tryAcquire() {
		defer to.backfilling.release()
		if _, err := r.backfill(ctx, to, g, 0); !errors.Is(err, errChanged) { // else the next round goes on
			return err
		}
		return nil
	}
	_, err := r.exchange(ctx, to, g)
	return err
}

// exchange takes the steps that the core asks for until the exchange has ended.
func (r *Reconciler) exchange(ctx context.Context, to *conn, g goal) (*exchange, error) {
	if err := to.exchanging.acquire(ctx); err != nil {
		return nil, err
	}
	defer to.exchanging.release()
	x := decide(r, func(c *core, now time.Time) *exchange { return c.begin(to.link, g, now) })
	for x.step.kind != stepEnd {
		r.takeStep(ctx, to, x)
	}
	return x, x.err()
}

// takeStep does the present step of an exchange, and gives the outcome to the core.
func (r *Reconciler) takeStep(ctx context.Context, to *conn, x *exchange) {
	var o outcome
	if s := x.step; s.kind == stepCompare {
		r.m.comparisons.Inc()
		s.request.Role = r.cfg.Role
		o.digest, o.err = timedCall(ctx, to, r.peers.Digest, s.request)
		o.differences = r.digests.differences(to.link.id, o.digest, x.flightTime)
	} else {
		o.err = r.copy(ctx, &transfer{step: s, from: to, task: &to.exchanging, forQuery: x.forQuery})
	}
	o.queryWaits = to.exchanging.waiting.Load() > 0
	now := r.lock()
	defer r.mu.Unlock()
	r.core.advance(x, o, now)
}

// backfill runs an exchange, and then pays the debt of the link for the goal's tenant. The copies take at most
// patience, unless that is 0. The caller has the turn of to.backfilling.
func (r *Reconciler) backfill(ctx context.Context, to *conn, g goal, patience time.Duration) (*exchange, error) {
	b := decide(r, func(c *core, now time.Time) *backfill { return c.prepareBackfill(to.link, g.tenant, now) })
	defer func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.core.endBackfill(b)
	}()
	x, err := r.exchange(ctx, to, g)
	givesUp := err != nil && (g.forQuery || to.failed.Load())
	if x == nil || givesUp {
		return x, err
	}
	if patience > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, patience)
		defer cancel()
	}
	to.backfilling.copyBegan.Store(new(r.lock()))
	r.core.beginBackfill(b, x)
	r.mu.Unlock()
	for b.step.kind != stepEnd {
		r.takeBackfillStep(ctx, to, b, g.forQuery)
	}
	if b.err != nil && ctx.Err() != nil {
		return x, errCopying
	}
	return x, cmp.Or(b.err, err)
}

// takeBackfillStep does the present step of a backfill, and gives the outcome to the core.
func (r *Reconciler) takeBackfillStep(ctx context.Context, to *conn, b *backfill, forQuery bool) {
	var o outcome
	if s := b.step; s.kind == stepList {
		s.request.Role = r.cfg.Role
		o.digest, o.err = call(ctx, to, digestTimeout, r.peers.Digest, s.request)
	} else {
		isOutdated := func() bool { return decide(r, func(*core, time.Time) bool { return b.isOutdated() }) }
		o.err = r.copy(ctx, &transfer{step: s, from: to, task: &to.backfilling, forQuery: forQuery, isOutdated: isOutdated})
	}
	r.lock()
	defer r.mu.Unlock()
	r.core.advanceBackfill(b, o)
}

// received counts spans that a push or a copy has stored. It must return before a push is acknowledged.
func (r *Reconciler) received(tenantID string, at time.Time, arrivals []recent.Arrival) {
	placed := r.cfg.snapshot()
	r.digests.add(&placed, tenantID, at, arrivals)
	if r.record != nil {
		r.record.NoteArrival()
	}
}
