package client

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/gossip"
	"github.com/ringctl/ringctl/engine/partition"
	"github.com/ringctl/ringctl/engine/ring"
)

const (
	// Gossip reaches a node only with some probability, so a joined watch reads a node's whole state at every poll
	// interval. Large states are read less often, at most refreshRate bytes per second. After an error or missed events,
	// it reads after refreshRetry.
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
	client *Client
	guest  eventSource
	yield  func(*model.Snapshot, error) bool
	seeds  []string

	from  string
	nodes map[string]gossip.Node
	pairs map[string]gossip.Pair // without value if it is in values
	// values are the decoded pairs. Snapshots share them, so a change copies a value once per snapshot.
	values   map[string]model.Value
	unshared map[string]bool // rings that no snapshot shares yet
	resized  map[string]bool // rings whose encoded size has changed
	// scratch are copies of partition rings for trial merges. They equal the values until a merge changes something.
	scratch  map[string]*partition.Desc
	previous *ring.Desc // the entries before the last merge
	decoder  ring.ChangeDecoder
	// merged are the latest merged values: full exchanges repeat the same large partition ring many times.
	merged   map[string]model.Fingerprint
	bytes    int       // size of the last whole state
	verified time.Time // of the last whole state
	missed   int       // missed events when the last whole state was read

	// heardAt is the time of the last event or successful read. lost is true from a failed read until the next event:
	// snapshots then stop, because they would look fresh.
	heardAt time.Time
	lost    bool

	// pulling is true while a whole state is being read. replay are the events since then, and the relevant events of the
	// preceding replayWindow: the node may not have received them yet, and they may not be repeated.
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
	next := f.lastAt.Add(f.client.cfg.Poll)
	if f.expires {
		// Heartbeats are dated by the configured clock, which may differ from the machine's.
		if due := time.Now().Add(f.expiresAt.Sub(f.client.cfg.Now())); due.Before(next) {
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
	if f.last == nil || f.dirty || time.Since(f.lastAt) >= f.client.cfg.Poll {
		return true
	}
	f.expiresAt, f.expires = f.expiry()
	return f.expires && !f.client.cfg.Now().Before(f.expiresAt)
}

// expiry is nextExpiry for the last snapshot, with the heartbeats received since.
func (f *follower) expiry() (at time.Time, expires bool) {
	for i := range f.last.Rings {
		r := &f.last.Rings[i]
		d := f.values[r.Key].Ring
		if d == nil || r.HeartbeatTimeout == 0 {
			continue
		}
		for j := range r.Instances {
			if in := &r.Instances[j]; in.Health == model.Healthy {
				t := expiryOf(time.Unix(d.Instances[model.Raw(in.ID)].Timestamp, 0), r)
				if !expires || t.Before(at) {
					at, expires = t, true
				}
			}
		}
	}
	return at, expires
}

func (f *follower) show() bool {
	f.last, f.lastAt, f.dirty = f.snapshot(), time.Now(), false
	f.expiresAt, f.expires = nextExpiry(f.last)
	return f.yield(f.last, nil)
}

// pull starts reading a node's whole state.
func (f *follower) pull(ctx context.Context, views chan<- pullResult) {
	if f.pulling {
		return
	}
	f.pulling, f.pulledAt, f.missed = true, f.client.cfg.Now(), f.guest.Missed()
	addrs, last := f.addresses(), f.last
	go func() { // ends with ctx at the latest
		p, err := f.client.firstView(ctx, addrs)
		if p.err = err; err == nil { // later snapshots use the findings
			f.client.probed(ctx, f.client.build(p.view, model.Join, last), last != nil)
		}
		select {
		case views <- p:
		case <-ctx.Done():
		}
	}()
}

// addresses returns the seeds and, in case they are gone, a few running nodes.
func (f *follower) addresses() []string {
	out := slices.Clone(f.seeds)
	var more []string
	for _, n := range f.nodes {
		if n.State == gossip.NodeAlive && !model.IsGuest(n.Name) && !slices.Contains(out, n.Addr) {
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
	return max(f.client.cfg.Poll, time.Second, pauseFor(f.bytes, refreshRate))
}

// reload replaces the copy by a node's whole state, which also drops forgotten entries. It returns false to stop.
func (f *follower) reload(p pullResult) bool {
	f.pulling = false
	heard := f.replay
	f.replay = nil
	if p.err != nil {
		if f.pairs != nil && time.Since(f.heardAt) < f.client.cfg.Poll {
			return true // events still arrive, so the copy is up to date
		}
		f.lost = true
		return f.yield(nil, p.err)
	}
	defer f.client.buffers.put(p.buffer)
	f.heardAt, f.lost = time.Now(), false
	before := f.values
	f.from, f.bytes, f.verified = p.view.From, p.view.Bytes, f.pulledAt
	f.markChanged()
	f.nodes, f.pairs = map[string]gossip.Node{}, map[string]gossip.Pair{}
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

// replace sets a pair. A value that cannot be decoded is kept as bytes. Later heartbeats of the previous value are kept,
// because the node may lag behind the events.
func (f *follower) replace(p gossip.Pair, before model.Value) {
	v, err := model.Value{Bytes: len(p.Value)}, error(nil)
	switch p.Codec {
	case ring.Codec:
		v.Ring, err = ring.DecodeValueLike(p.Value, before.Ring)
	case partition.Codec:
		v.Partitions, err = partition.DecodeValueLike(p.Value, before.Partitions)
	}
	delete(f.values, p.Key)
	delete(f.unshared, p.Key)
	delete(f.resized, p.Key)
	delete(f.scratch, p.Key)
	delete(f.merged, p.Key)
	if err == nil && (v.Ring != nil || v.Partitions != nil) {
		if v.Ring != nil && before.Ring != nil {
			ring.Merge(v.Ring, laterHeartbeats(before.Ring, v.Ring), false, f.client.cfg.Now())
			f.unshared[p.Key] = true
		}
		f.values[p.Key], p.Value = v, nil
	}
	p.Value = bytes.Clone(p.Value)
	f.pairs[p.Key] = p
}

// laterHeartbeats returns the entries of a that are in b with an older heartbeat.
func laterHeartbeats(a, b *ring.Desc) *ring.Desc {
	out := ring.NewDesc()
	for id, i := range a.Instances {
		if j, ok := b.Instances[id]; ok && i.Timestamp > j.Timestamp {
			out.Instances[id] = i
		}
	}
	return out
}

func (f *follower) handle(e gossip.Event) {
	f.heardAt, f.lost = time.Now(), false
	news := f.pulling
	if f.pairs != nil && e.Node != nil {
		n := *e.Node
		if n.State == gossip.NodeDead && model.IsGuest(n.Name) {
			n.State = gossip.NodeLeft // events do not tell dead from left, and a guest is not missed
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

// merge merges a pair as a node would, and reports whether more than heartbeats changed. A value that cannot be decoded
// changes nothing.
func (f *follower) merge(in gossip.Pair) (news bool) {
	cur, known := f.pairs[in.Key]
	v := f.values[in.Key]
	switch {
	case !known || in.Codec != cur.Codec:
		if news = !in.Deleted; news {
			f.replace(in, model.Value{})
			f.markChanged()
		}
		return news
	case v.Ring != nil:
		news = f.mergeRing(in, v)
	case v.Partitions != nil:
		news = f.mergePartitions(in, v)
	case !bytes.Equal(in.Value, cur.Value):
		news = true
		f.replace(in, model.Value{})
		f.markChanged()
	}
	if in.Deleted && in.UpdateTimeMillis > cur.UpdateTimeMillis {
		cur, news = f.pairs[in.Key], true
		cur.Deleted, cur.UpdateTimeMillis = true, in.UpdateTimeMillis
		f.pairs[in.Key] = cur
		f.markChanged()
	}
	return news
}

func (f *follower) mergeRing(in gossip.Pair, v model.Value) (news bool) {
	entries, err := f.decoder.Decode(in.Value, v.Ring)
	if err != nil || len(entries.Instances) == 0 {
		return false
	}
	if !f.unshared[in.Key] {
		v.Ring, f.unshared[in.Key] = v.Ring.Clone(), true
		f.values[in.Key] = v
	}
	if ring.MergeHeartbeats(v.Ring, entries) {
		if f.recovers(in.Key, entries) {
			f.markChanged()
		}
		return false
	}
	if f.previous == nil {
		f.previous = ring.NewDesc()
	}
	was := f.previous
	clear(was.Instances)
	for id := range entries.Instances {
		if i, ok := v.Ring.Instances[id]; ok {
			was.Instances[id] = i
		}
	}
	change := ring.Merge(v.Ring, entries, false, f.client.cfg.Now())
	switch {
	case change == nil:
	case !ring.EqualExceptHeartbeats(was, change):
		f.resized[in.Key], news = true, true
		f.markChanged()
	case f.recovers(in.Key, change):
		f.markChanged()
	}
	return news
}

// recovers reports whether a heartbeat belongs to an instance that was not healthy.
func (f *follower) recovers(key string, beats *ring.Desc) bool {
	if f.last == nil {
		return false
	}
	r, ok := f.last.Ring(key)
	if !ok || r.HealthyCount == len(r.Instances) {
		return false
	}
	for id := range beats.Instances {
		i, ok := slices.BinarySearchFunc(r.Instances, id, func(in model.Instance, id string) int { return cmp.Compare(in.ID, id) })
		if ok && r.Instances[i].Health != model.Healthy {
			return true
		}
	}
	return false
}

func (f *follower) mergePartitions(in gossip.Pair, v model.Value) (news bool) {
	print := model.FingerprintOf(in.Value)
	if f.merged[in.Key] == print {
		return false
	}
	f.merged[in.Key] = print
	change, err := partition.DecodeValueLike(in.Value, v.Partitions)
	if err != nil || change == v.Partitions {
		return false
	}
	d := f.scratch[in.Key]
	if d == nil {
		d = v.Partitions.Clone()
		f.scratch[in.Key] = d
	}
	if partition.Merge(d, change, false, f.client.cfg.Now()) != nil {
		delete(f.scratch, in.Key)
		f.values[in.Key], f.resized[in.Key] = model.Value{Partitions: d}, true
		f.markChanged()
		return true
	}
	return false
}

func (f *follower) snapshot() *model.Snapshot {
	v := &gossip.View{From: f.from, At: f.client.cfg.Now()}
	for _, n := range f.nodes {
		v.Nodes = append(v.Nodes, n)
	}
	for _, p := range f.pairs {
		v.Pairs = append(v.Pairs, p)
	}
	slices.SortFunc(v.Pairs, func(a, b gossip.Pair) int { return strings.Compare(a.Key, b.Key) })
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
	o := f.client.options(model.Join)
	o.Note = "joined as " + f.guest.Name()
	o.Previous, o.Values = f.last, f.values
	clear(f.unshared)
	s := model.Build(v, o)
	s.Verified = f.verified
	if found := f.client.findings.Load(); len(found.external) > 0 {
		return found.apply(nil, s)[0]
	}
	return s
}
