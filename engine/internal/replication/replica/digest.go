package replica

import (
	"encoding/binary"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

const (
	// period is the time of reception, by the clock of the distributor, that one cell sums up.
	period = peer.DigestPeriod
	// retention drops a cell so long after its last change.
	retention = time.Minute
	// maxFormer bounds the placements that are kept for the next survey, which never comes in a small ring.
	maxFormer = 32
)

// digests sums up the spans that a replica received, so that the others notice what they lack. The sums are kept per other
// replica that should hold the same spans, tenant and period. Safe for concurrent use.
type digests struct {
	self    string
	started int64

	mu       sync.Mutex
	clock    forwardClock
	from     int64         // the sums are complete since then, because the owners have not changed
	added    int64         // when a span last arrived
	replicas []counterpart // the number of a replica is its index
	numbers  map[string]int32
	tenants  map[string]*tenantDigest

	placed snapshot   // the last one in use
	former []snapshot // that were in use since the last survey
	// moves has the time when each replica was last found to be a new owner of spans here. It is complete since movesFrom.
	moves     map[string]int64
	movesFrom int64
	scan      chan struct{} // is closed when the search for the moves of former placements ends; nil if none runs
}

// counterpart is another replica. Both replicas of a pair have the same pairSeed for each other.
type counterpart struct {
	id       string
	pairSeed uint64
}

type tenantDigest struct {
	seed  uint64
	cells []*cell // by period, ascending
}

type cell struct {
	period         int64
	first, changed int64
	lag            int64 // the longest that one of its spans was in the store before it was counted here
	// sums is ascending by replica. It has only the replicas that share a span, which are few for a small tenant.
	sums []replicaSum
}

type replicaSum struct {
	replica int32
	sum     uint64 // of the keys
}

func newDigests(self string, now func() time.Time) *digests {
	clock := forwardClock{wall: now}
	started := clock.now()
	return &digests{
		self: self, clock: clock, started: started, from: started, movesFrom: started - 1,
		numbers: map[string]int32{}, tenants: map[string]*tenantDigest{}, moves: map[string]int64{},
	}
}

// add counts the arrivals of a push that a distributor received at a time.
func (d *digests) add(placed *snapshot, tenantID string, received time.Time, arrivals []recent.Arrival) {
	r := placed.of(tenantID)
	d.mu.Lock()
	defer d.mu.Unlock()
	now := d.clock.now()
	d.follow(placed, now)
	d.added = now
	t := d.tenants[tenantID]
	if t == nil {
		t = &tenantDigest{seed: xxhash.Sum64String(tenantID)}
		d.tenants[tenantID] = t
	}
	c := t.cell(received.UnixNano()/int64(period), now)
	instances := r.Instances()
	var room [8]uint32
	for _, a := range arrivals {
		c.lag = max(c.lag, now-a.At)
		for _, o := range r.OwnerIndexes(trace.Token(tenantID, a.Trace), ring.Write, room[:]) {
			if id := instances[o].ID; id != d.self {
				c.add(d.number(id), a.Keys)
			}
		}
	}
}

func (c *cell) add(replica int32, keys uint64) {
	at, found := c.find(replica)
	if !found {
		c.sums = slices.Insert(c.sums, at, replicaSum{replica: replica})
	}
	c.sums[at].sum += keys
}

func (c *cell) find(replica int32) (at int, found bool) {
	return slices.BinarySearchFunc(c.sums, replica, func(s replicaSum, n int32) int { return int(s.replica - n) })
}

func (c *cell) sum(replica int32) uint64 {
	if at, found := c.find(replica); found {
		return c.sums[at].sum
	}
	return 0
}

// changedWithin reports whether a span has arrived lately.
func (d *digests) changedWithin(age time.Duration) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.clock.now()-d.added < int64(age)
}

// storedSince returns the time from which the store must list spans to include all that were counted since a time.
// Other replicas know only the times of the digests, and those are later, because a push is stored first and counted
// afterwards. If the cells of that time are gone, it assumes that the two steps were less than retention apart.
func (d *digests) storedSince(tenantID string, counted int64) time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := d.clock.now()
	lag := int64(0)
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

// follow notes the placement in use. Spans that came before their owners changed are not in the sums of the new ones.
func (d *digests) follow(placed *snapshot, now int64) {
	before := d.placed
	d.placed = *placed
	if before.ring == nil || before.hasOwnersOf(placed) {
		return
	}
	if len(d.tenants) > 0 {
		d.from = now
	}
	d.former = append(d.former, before)
	if len(d.former) > maxFormer {
		d.former = nil
		d.movesFrom = now
	}
}

func (d *digests) number(replica string) int32 {
	n, known := d.numbers[replica]
	if !known {
		n = int32(len(d.replicas))
		d.numbers[replica] = n
		d.replicas = append(d.replicas, counterpart{replica, xxhash.Sum64String(replica) + xxhash.Sum64String(d.self)})
	}
	return n
}

// hashOf returns a hash of a few numbers, the same on every replica.
func hashOf(values ...uint64) uint64 {
	buf := make([]byte, 0, 64)
	for _, v := range values {
		buf = binary.LittleEndian.AppendUint64(buf, v)
	}
	return xxhash.Sum64(buf)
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

// reply sums up for another replica what changed since a time.
func (d *digests) reply(
	placed *snapshot, replica string, since int64, out *peerpb.DigestResponse, recentTenants func() []string,
) {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := d.clock.now()
	d.follow(placed, now)
	out.Now = now
	out.From = max(d.from, now-int64(retention))
	out.Started = d.started
	if since > now { // an earlier process gave it, which a caller that ignores Started cannot tell
		out.From = since + 1
	}
	if since < out.From {
		for _, id := range recentTenants() {
			out.Tenants = append(out.Tenants, &peerpb.TenantDigest{Tenant: id})
		}
		return
	}
	n, known := d.numbers[replica]
	if !known {
		return // it owns nothing that came
	}
	for id, t := range d.tenants {
		reply := &peerpb.TenantDigest{Tenant: id}
		for _, c := range t.cells {
			if c.changed >= since && c.sum(n) != 0 {
				reply.Period = append(reply.Period, c.period)
				reply.First = append(reply.First, c.first)
				reply.Sum = append(reply.Sum, c.sum(n))
			}
		}
		if len(reply.Period) > 0 {
			out.Tenants = append(out.Tenants, reply)
		}
	}
}

// differences returns the result of compare for each tenant of a response, which may be nil.
func (d *digests) differences(
	replica string, theirs *peerpb.DigestResponse, flightTime time.Duration,
) map[string]peerTime {
	out := make(map[string]peerTime, len(theirs.GetTenants()))
	for _, t := range theirs.GetTenants() {
		out[t.GetTenant()] = peerTime(d.compare(replica, t, theirs.GetNow()-int64(flightTime)))
	}
	return out
}

// compare finds the cells in which another replica has other spans than this one. It leaves out those that the other one
// began after landed. lacks is the earliest time from which spans may be missing here, 0 for none.
func (d *digests) compare(replica string, theirs *peerpb.TenantDigest, landed int64) (lacks int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	n := d.number(replica)
	t := d.tenants[theirs.GetTenant()]
	for i, first := range theirs.GetFirst() {
		isMalformed := i >= len(theirs.GetPeriod()) || i >= len(theirs.GetSum())
		lacksEarlier := lacks != 0 && lacks <= first
		if isMalformed || first > landed || lacksEarlier {
			continue
		}
		if t == nil || t.sum(theirs.GetPeriod()[i], n) != theirs.GetSum()[i] {
			lacks = first
		}
	}
	return lacks
}

func (t *tenantDigest) sum(number int64, replica int32) uint64 {
	at, found := slices.BinarySearchFunc(t.cells, number, func(c *cell, n int64) int { return int(c.period - n) })
	if !found {
		return 0
	}
	return t.cells[at].sum(replica)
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
