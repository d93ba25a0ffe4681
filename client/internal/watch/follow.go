package watch

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

const (
	// Gossip reaches a node only with some probability, so a joined watch reads a node's whole state at every poll
	// interval. Large states are read less often, at most refreshRate bytes per second. After an error or missed
	// events, it reads after refreshRetry.
	refreshRate  = 64 << 10
	refreshRetry = 5 * time.Second
	replayWindow = 15 * time.Second
	// silenceLimit is the time without events after which a node is read to check that the cluster is still there, and
	// extraAddresses the number of nodes tried when no seed responds.
	silenceLimit   = 15 * time.Second
	extraAddresses = 3
	// gatherDelay collects changes before a snapshot, because they rarely come alone.
	gatherDelay = 50 * time.Millisecond
)

// eventSource is the part of gossip.Guest that a follower uses.
type eventSource interface {
	Events() <-chan gossip.Event
	Missed() int
	Name() string
}

// follower keeps a copy of the state from the events that the guest receives. It sends nothing.
type follower struct {
	*Watcher
	guest eventSource
	yield func(*model.Snapshot, error) bool
	seeds []string

	from  string
	nodes map[string]wire.Node
	pairs map[string]wire.Pair // without value if it is in values
	// values are the decoded pairs. Snapshots share them, so a change copies a value once per snapshot.
	values   map[string]model.Value
	unshared map[string]bool // rings that no snapshot shares yet
	resized  map[string]bool // rings whose encoded size has changed
	// scratch are copies of partition rings for trial merges. They equal the values until a merge changes something.
	scratch  map[string]*partition.Desc
	previous *ring.Desc // the entries before the last merge
	// merged are the latest merged values: full exchanges repeat the same large partition ring many times.
	merged   map[string]model.Fingerprint
	bytes    int       // size of the last whole state
	verified time.Time // of the last whole state
	missed   int       // missed events when the last whole state was read

	// heardAt is the time of the last event or successful read. lost is true from a failed read until the next event:
	// snapshots then stop, because they would look fresh.
	heardAt time.Time
	lost    bool
	// listedAt is the last time at which a node listed the guest or sent it news. isForgotten becomes true after
	// silenceLimit without either.
	listedAt    time.Time
	isForgotten bool

	// pulling is true while a whole state is being read. replay are the events since then, and the relevant events of
	// the preceding replayWindow: the node may not have received them yet, and they may not be repeated.
	pulling  bool
	pulledAt time.Time
	replay   []gossip.Event

	last   *model.Snapshot
	lastAt time.Time
	// dirty is true after a change other than heartbeats, which is shown at showAt.
	dirty  bool
	showAt time.Time
	// expiresAt is the time of the next heartbeat timeout, if expires is true.
	expiresAt time.Time
	expires   bool
}

// pullResult is the whole state of a node, or why none could be read.
type pullResult struct {
	view *source.View
	err  error
}

// run follows the cluster until ctx ends, the guest has left, or yield returns false.
func (f *follower) run(ctx context.Context) {
	views := make(chan pullResult)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	again, emit := time.NewTimer(0), time.NewTimer(refreshRetry)
	defer again.Stop()
	defer emit.Stop()
	var at time.Time // when emit fires, if armed
	armed := false
	for {
		select {
		case <-ctx.Done():
			return
		case e, ok := <-f.guest.Events():
			if !ok {
				return
			}
			f.handle(e)
			for range len(f.guest.Events()) { // events arrive in batches
				if e, ok = <-f.guest.Events(); !ok {
					return
				}
				f.handle(e)
			}
		case <-again.C:
			f.pull(ctx, views)
		case p := <-views:
			if !f.reload(p) {
				return
			}
			again.Reset(f.refreshDelay(p.err))
		case <-emit.C:
			if armed = false; !f.shouldShow() {
				break
			}
			if !f.show() {
				return
			}
			if f.guest.Missed() > f.missed || time.Since(f.heardAt) >= silenceLimit {
				again.Reset(0)
			}
		}
		if next, ok := f.next(); ok && (!armed || !next.Equal(at)) {
			at, armed = next, true
			emit.Reset(time.Until(at))
		}
	}
}

// next returns when the next snapshot may be due; false before the first state and while the cluster is lost.
func (f *follower) next() (time.Time, bool) {
	switch {
	case f.pairs == nil || f.lost:
		return time.Time{}, false
	case f.last == nil:
		return f.showAt, true
	}
	next := f.lastAt.Add(f.Poll)
	if f.expires {
		// Heartbeats are dated by the configured clock, which may differ from the machine's.
		if due := time.Now().Add(f.expiresAt.Sub(f.Cluster.Net.Now())); due.Before(next) {
			next = due.Add(time.Millisecond).Truncate(time.Millisecond)
		}
	}
	if f.dirty && f.showAt.Before(next) {
		next = f.showAt
	}
	return next, true
}

// shouldShow reports whether a snapshot is due: after a change, when a heartbeat has timed out, or to update ages.
func (f *follower) shouldShow() bool {
	if f.lost {
		return false
	}
	if f.last == nil || f.dirty || time.Since(f.lastAt) >= f.Poll {
		return true
	}
	f.expiresAt, f.expires = nextExpiry(f.last, f.heartbeat)
	return f.expires && !f.Cluster.Net.Now().Before(f.expiresAt)
}

// heartbeat returns the latest heartbeat of an instance of the last snapshot; false if its ring is not gossiped.
func (f *follower) heartbeat(r *model.Ring, in *model.Instance) (time.Time, bool) {
	d := f.values[r.Key].Ring
	if d == nil {
		return time.Time{}, false
	}
	return time.Unix(d.Instances[model.Raw(in.ID)].Timestamp, 0), true
}

func (f *follower) show() bool {
	f.last, f.lastAt, f.dirty = f.snapshot(), time.Now(), false
	f.expiresAt, f.expires = nextExpiry(f.last, shownHeartbeat)
	return f.yield(f.last, nil)
}

// pull starts reading a node's whole state.
func (f *follower) pull(ctx context.Context, views chan<- pullResult) {
	if f.pulling {
		return
	}
	f.pulling, f.pulledAt, f.missed = true, f.Cluster.Net.Now(), f.guest.Missed()
	addrs, last := f.addresses(), f.last
	go func() { // ends with ctx at the latest
		view, err := f.Join.FirstOf(ctx, addrs)
		if err == nil { // later snapshots use the findings of its probes
			view.Mode = model.Join
			view, _ = f.Cluster.JudgeFreshest(ctx, view, last)
		}
		select {
		case views <- pullResult{view, err}:
		case <-ctx.Done():
		}
	}()
}

// addresses returns the seeds and, in case they are gone, a few running nodes.
func (f *follower) addresses() []string {
	out := slices.Clone(f.seeds)
	var more []string
	for _, n := range f.nodes {
		if n.State == wire.NodeAlive && !model.IsGuest(n.Name) && !slices.Contains(out, n.Addr) {
			more = append(more, n.Addr)
		}
	}
	slices.Sort(more)
	return append(out, more[:min(len(more), extraAddresses)]...)
}

// refreshDelay returns the time until the next whole state is read.
func (f *follower) refreshDelay(err error) time.Duration {
	if err != nil || f.guest.Missed() > f.missed {
		return refreshRetry
	}
	return max(f.Poll, time.Second, pauseFor(f.bytes, refreshRate))
}

// reload replaces the copy by a node's whole state, which also drops forgotten entries. It returns false to stop.
func (f *follower) reload(p pullResult) bool {
	f.pulling = false
	heard := f.replay
	f.replay = nil
	if p.err != nil {
		if f.pairs != nil && time.Since(f.heardAt) < f.Poll {
			return true // events still arrive, so the copy is up to date
		}
		f.lost, f.listedAt = true, time.Time{}
		return f.yield(nil, p.err)
	}
	defer p.view.Release()
	isGuest := func(n wire.Node) bool { return n.Name == f.guest.Name() && n.State == wire.NodeAlive }
	if f.listedAt.IsZero() || slices.ContainsFunc(p.view.Nodes, isGuest) {
		f.listedAt = time.Now()
	} else if time.Since(f.listedAt) > silenceLimit {
		f.isForgotten = true
		return false
	}
	f.heardAt, f.lost = time.Now(), false
	before := f.values
	f.from, f.bytes, f.verified = p.view.From, p.view.Bytes, f.pulledAt
	f.markChanged()
	f.nodes, f.pairs = map[string]wire.Node{}, map[string]wire.Pair{}
	f.values, f.unshared, f.resized = map[string]model.Value{}, map[string]bool{}, map[string]bool{}
	f.scratch, f.merged = map[string]*partition.Desc{}, map[string]model.Fingerprint{}
	for _, n := range p.view.Nodes {
		f.nodes[n.Name] = n
	}
	for _, pair := range p.view.Pairs {
		f.replace(pair, before[pair.Key])
	}
	for _, e := range heard {
		f.handle(e)
	}
	return true
}

func (f *follower) handle(e gossip.Event) {
	f.heardAt, f.listedAt, f.lost = time.Now(), time.Now(), false
	news := f.pulling
	if f.pairs != nil && e.Node != nil {
		n := *e.Node
		if n.State == wire.NodeDead && model.IsGuest(n.Name) {
			n.State = wire.NodeLeft // events do not tell dead from left, and a guest is not missed
		}
		f.nodes[n.Name], news = n, true
		f.markChanged()
	}
	if f.pairs != nil && e.Pair != nil && f.merge(*e.Pair) {
		news = true
	}
	if news {
		for !f.pulling && len(f.replay) > 0 && e.At.Sub(f.replay[0].At) > replayWindow {
			f.replay = f.replay[1:]
		}
		f.replay = append(f.replay, e)
	}
}

// markChanged schedules a snapshot. It waits briefly for changes that belong together.
func (f *follower) markChanged() {
	if f.dirty {
		return
	}
	f.dirty, f.showAt = true, time.Now().Add(gatherDelay)
	if calmed := f.lastAt.Add(minShowInterval); f.showAt.Before(calmed) {
		f.showAt = calmed
	}
}

func (f *follower) snapshot() *model.Snapshot {
	v := &gossip.View{From: f.from, At: f.Cluster.Net.Now()}
	for _, n := range f.nodes {
		v.Nodes = append(v.Nodes, n)
	}
	for _, p := range f.pairs {
		v.Pairs = append(v.Pairs, p)
	}
	slices.SortFunc(v.Pairs, func(a, b wire.Pair) int { return strings.Compare(a.Key, b.Key) })
	for key := range f.resized {
		v := f.values[key]
		if v.Ring != nil {
			v.Bytes = len(ring.EncodeValue(v.Ring))
		} else {
			v.Bytes = len(partition.EncodeValue(v.Partitions))
		}
		f.values[key] = v
	}
	clear(f.resized)
	o := f.Cluster.Options(model.Join)
	o.Note = "joined as " + f.guest.Name()
	o.Previous, o.Values = f.last, f.values
	clear(f.unshared)
	s := model.Build(v, o)
	s.Verified = f.verified
	if found := f.Cluster.Prober.Last(); len(found.External) > 0 {
		return found.Apply(nil, s)[0]
	}
	return s
}
