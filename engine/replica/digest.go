package replica

import (
	"maps"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/peer"
	"github.com/ringctl/ringctl/engine/peer/peerpb"
	"github.com/ringctl/ringctl/engine/recent"
	"github.com/ringctl/ringctl/engine/ring"
	"github.com/ringctl/ringctl/engine/trace"
)

const (
	// period is the time of reception, by the clock of the distributor, that one cell sums up.
	period = peer.DigestPeriod
	// retention drops a cell so long after its last change.
	retention = time.Minute
)

// digests sums up the spans that a replica received, so that the others notice what they lack. The sums are kept per other
// replica that should hold the same spans, tenant and period. Safe for concurrent use.
type digests struct {
	self    string
	started int64

	mu       sync.Mutex
	clock    forwardClock
	from     int64    // complete since then
	replicas []string // the number of a replica is its index
	tenants  map[string]*tenantDigest
	shared   *owners // of the tenants that use all replicas; a copy for each would grow with tenants times tokens
}

type tenantDigest struct {
	cells  []*cell // by period, ascending
	owners *owners
}

type cell struct {
	period         int64
	first, changed int64
	lag            int64     // the longest that one of its spans was in the store before it was counted here
	sums           []keySums // by replica
}

// owners maps tokens to the numbers of the other replicas that hold them.
type owners struct {
	ring *ring.Ring
	last []uint32 // the last token of each range
	sets [][]int32
}

func newDigests(self string, now func() time.Time) *digests {
	clock := forwardClock{wall: now}
	started := clock.now()
	return &digests{self: self, clock: clock, started: started, from: started,
		tenants: map[string]*tenantDigest{}}
}

// add counts the arrivals of a push that a distributor received at a time.
func (d *digests) add(placed *snapshot, tenantID string, received time.Time, arrivals []recent.Arrival) {
	r := placed.of(tenantID)
	d.mu.Lock()
	defer d.mu.Unlock()
	now := d.clock.now()
	t := d.tenant(tenantID, r, placed.shardSize(tenantID) > 0, now)
	c := t.cell(received.UnixNano()/int64(period), now)
	for _, a := range arrivals {
		c.lag = max(c.lag, now-a.At)
		for _, n := range t.owners.of(trace.Token(tenantID, a.Trace)) {
			for int(n) >= len(c.sums) {
				c.sums = append(c.sums, keySums{})
			}
			c.sums[n].ids += a.Keys
			c.sums[n].contents += a.ContentKeys
		}
	}
}

// storedSince returns the time from which the store must list spans to include all that were counted since a time.
// Other replicas know only the times of the digests, and those are later, because a push is stored first and counted
// afterwards. If the cells of that time are gone, it assumes that the two steps were less than retention apart.
func (d *digests) storedSince(tenantID string, counted int64) time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	now, lag := d.clock.now(), int64(0)
	switch {
	case counted > now: // a time of an earlier process, whose clock was ahead
		return time.Unix(0, 0)
	case counted < max(d.started, now-int64(retention)):
		lag = int64(retention) + d.clock.maxAhead
	}
	if t := d.tenants[tenantID]; t != nil {
		for _, c := range t.cells {
			if c.changed >= counted {
				lag = max(lag, c.lag)
			}
		}
	}
	return time.Unix(0, max(counted, lag)-lag)
}

// tenant returns the digest of a tenant with its owners brought up to date. Spans that came before their owners changed are
// not in the sums of the new ones.
func (d *digests) tenant(id string, r *ring.Ring, sharded bool, now int64) *tenantDigest {
	t := d.tenants[id]
	if t == nil {
		t = &tenantDigest{}
		d.tenants[id] = t
	}
	if !t.owners.follow(r) {
		if t.owners != nil {
			d.from = now
		}
		t.owners = d.ownersOf(r, sharded)
	}
	return t
}

// ownersOf returns the owners of the tokens of a tenant in its ring.
func (d *digests) ownersOf(r *ring.Ring, sharded bool) *owners {
	if d.shared.follow(r) {
		return d.shared
	}
	o := &owners{ring: r}
	for keys, replicas := range r.Ranges(ring.Write) {
		var set []int32
		for _, i := range replicas {
			if i.ID != d.self {
				set = append(set, d.number(i.ID))
			}
		}
		o.last, o.sets = append(o.last, keys.Last), append(o.sets, set)
	}
	if !sharded {
		d.shared = o
	}
	return o
}

// follow moves on to another snapshot of the ring and returns true, if the owners are the same in it. o may be nil.
func (o *owners) follow(r *ring.Ring) bool {
	if o == nil || o.ring != r && !r.SameRanges(o.ring) {
		return false
	}
	o.ring = r
	return true
}

func (d *digests) number(replica string) int32 {
	n := slices.Index(d.replicas, replica)
	if n < 0 {
		n = len(d.replicas)
		d.replicas = append(d.replicas, replica)
	}
	return int32(n)
}

func (o *owners) of(token uint32) []int32 {
	if len(o.sets) == 0 {
		return nil
	}
	return o.sets[sort.Search(len(o.last)-1, func(i int) bool { return o.last[i] >= token })]
}

// cell returns the cell of a period, as changed now. It drops cells that have not changed for long.
func (t *tenantDigest) cell(number, now int64) *cell {
	at, found := slices.BinarySearchFunc(t.cells, number, func(c *cell, n int64) int { return int(c.period - n) })
	if !found {
		t.cells = slices.Insert(t.cells, at, &cell{period: number, first: now})
	}
	c := t.cells[at]
	c.changed = now
	if !found {
		t.cells = slices.DeleteFunc(t.cells, func(c *cell) bool { return c.changed < now-int64(retention) })
	}
	return c
}

// reply sums up for another replica what changed since a time, by the kind of keys that out names.
func (d *digests) reply(
	placed *snapshot, replica string, since int64, out *peerpb.DigestResponse, recentTenants func() []string,
) {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := d.clock.now()
	for id := range d.tenants {
		d.tenant(id, placed.of(id), placed.shardSize(id) > 0, now)
	}
	byContent := out.GetByContent()
	out.Now, out.From, out.Started = now, max(d.from, now-int64(retention)), d.started
	if since > now { // an earlier process gave it, which a caller that ignores Started cannot tell
		out.From = since + 1
	}
	if since < out.From {
		for _, id := range recentTenants() {
			out.Tenants = append(out.Tenants, &peerpb.TenantDigest{Tenant: id})
		}
		return
	}
	n := slices.Index(d.replicas, replica)
	if n < 0 {
		return // it owns nothing that came
	}
	for id, t := range d.tenants {
		reply := &peerpb.TenantDigest{Tenant: id}
		for _, c := range t.cells {
			if c.changed >= since && n < len(c.sums) && c.sums[n] != (keySums{}) {
				reply.Period, reply.First, reply.Sum = append(reply.Period, c.period), append(reply.First, c.first), append(reply.Sum, c.sums[n].of(byContent))
			}
		}
		if len(reply.Period) > 0 {
			out.Tenants = append(out.Tenants, reply)
		}
	}
}

// differences returns the result of compare for each tenant of a response, which may be nil.
func (d *digests) differences(replica string, theirs *peerpb.DigestResponse, settle time.Duration) map[string]int64 {
	out := make(map[string]int64, len(theirs.GetTenants()))
	for _, t := range theirs.GetTenants() {
		out[t.GetTenant()] = d.compare(replica, t, theirs.GetByContent(), theirs.GetNow()-int64(settle))
	}
	return out
}

// compare finds the cells in which another replica has other spans than this one. It leaves out those that the other one
// began after settled. lacks is the earliest time from which spans may be missing here, 0 for none.
func (d *digests) compare(replica string, theirs *peerpb.TenantDigest, byContent bool, settled int64) (lacks int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	n, t := int(d.number(replica)), d.tenants[theirs.GetTenant()]
	for i, first := range theirs.GetFirst() {
		if i >= len(theirs.GetPeriod()) || i >= len(theirs.GetSum()) || first > settled || lacks != 0 && lacks <= first {
			continue
		}
		if t == nil || t.sum(theirs.GetPeriod()[i], n).of(byContent) != theirs.GetSum()[i] {
			lacks = first
		}
	}
	return lacks
}

func (t *tenantDigest) sum(number int64, replica int) keySums {
	at, found := slices.BinarySearchFunc(t.cells, number, func(c *cell, n int64) int { return int(c.period - n) })
	if !found || replica >= len(t.cells[at].sums) {
		return keySums{}
	}
	return t.cells[at].sums[replica]
}

// expire drops the tenants that received nothing for long.
func (d *digests) expire() {
	d.mu.Lock()
	defer d.mu.Unlock()
	oldest := d.clock.now() - int64(2*retention)
	maps.DeleteFunc(d.tenants, func(_ string, t *tenantDigest) bool {
		return !slices.ContainsFunc(t.cells, func(c *cell) bool { return c.changed > oldest })
	})
}
