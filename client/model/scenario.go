package model

import (
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// scenario is one state in which a ring may be, with nothing left unknown. Its methods are the only rules for which
// requests fail: a verdict applies them to the present, and [Snapshot.Judge] to every state that a change may lead to.
//
// All rules are monotonic: a further instance that is down never repairs a failure. So a state in which every doubtful
// instance is down stands for all states in which only some are.
type scenario struct {
	view *Snapshot
	ring *Ring
	// placed has the entries and the settings. Its heartbeats are ignored, because down decides. It is nil in a ring
	// whose tokens decide nothing.
	placed *ring.Ring
	// down serve no request. refusing serve queries, but no writes. removed are not in the ring; they are also in down.
	down, refusing, removed set
	// added is the number of new instances, which all serve.
	added int
	// cautious is true for the time of a stop, in which partitions may change by themselves: a PENDING one may become
	// ACTIVE, and an owner that is not ACTIVE may end. It also counts the write paths that are possible.
	cautious bool

	quorums map[ring.Operation]*Quorum // computed so far
}

// set holds IDs of instances.
type set map[string]bool

// with returns a set that also has the IDs. It does not modify s.
func (s set) with(ids ...string) set {
	out := make(set, len(s)+len(ids))
	maps.Copy(out, s)
	for _, id := range ids {
		out[id] = true
	}
	return out
}

// failure is a way in which requests fail in a scenario.
type failure struct {
	code ReasonCode
	// instances are those whose failure causes it.
	instances []string
	// quorum is the lost one.
	quorum *Quorum
	// partition is set for the failures of a partition, which has fewer owners for the operation than it needs.
	partitions *PartitionRing
	partition  *Partition
	have, need int
}

// same reports whether two scenarios of a ring fail in the same way, if not for the same keys.
func (f *failure) same(other failure) bool {
	ofAllTenants := f.quorum != nil && f.quorum.Tenant == ""
	otherIsOfShard := other.quorum != nil && other.quorum.Tenant != ""
	if ofAllTenants && otherIsOfShard {
		return false // the failure of one shard does not excuse that of all tenants
	}
	return f.code == other.code && f.partition == other.partition
}

// present returns the scenario of a ring as it is shown. Instances of unknown health are down.
func (s *Snapshot) present(r *Ring, placed *ring.Ring) *scenario {
	refusing := r.idsWhere(func(i *Instance) bool { return i.refuses })
	return &scenario{view: s, ring: r, placed: placed, down: set{}.with(r.down()...), refusing: set{}.with(refusing...)}
}

// changed returns a copy of the scenario with a change.
func (c scenario) changed(change func(*scenario)) *scenario {
	c.quorums = nil
	change(&c)
	return &c
}

// without returns the scenario in which further instances are down.
func (c *scenario) without(ids ...string) *scenario {
	if len(ids) == 0 {
		return c
	}
	return c.changed(func(c *scenario) { c.down = c.down.with(ids...) })
}

// quorum returns the quorum for ring.Write or ring.Read; nil if the ring has none.
func (c *scenario) quorum(op ring.Operation) *Quorum {
	if q, known := c.quorums[op]; known || c.placed == nil {
		return q
	}
	kind := c.ring.Kind
	failed := slices.Collect(maps.Keys(c.down))
	if op == ring.Write {
		failed = slices.AppendSeq(failed, maps.Keys(c.refusing))
	} else {
		failed = append(failed, c.ring.idsWhere(func(i *Instance) bool { return !c.ring.readsIn(i.State) })...)
		if kind == KindReads && c.ring.spec().ReadsWholeRing {
			kind = KindQuorum
		}
	}
	placed := c.placed
	if len(failed) > 0 {
		placed = placed.Down(failed...)
	}
	if c.quorums == nil {
		c.quorums = map[ring.Operation]*Quorum{}
	}
	c.quorums[op] = QuorumOf(kind, placed, op, c.view.At)
	if q := c.quorums[op]; op == ring.Write && q != nil && q.OK {
		c.quorums[op] = c.withShards(q, failed)
	}
	return c.quorums[op]
}

// readsIn reports whether the product's queries use an instance in a state, as far as that differs from [ring.Read].
func (r *Ring) readsIn(state string) bool {
	return !slices.ContainsFunc(r.spec().Unread, func(s ring.State) bool { return s.String() == state })
}

// ringFailures returns the failures that the instance ring has by itself.
func (c *scenario) ringFailures() (out []failure) {
	r := c.ring
	works := func(i Instance) bool {
		if r.Kind == KindAnyInstance { // its requests are writes
			return !c.down[i.ID] && !c.refusing[i.ID] && i.State == "ACTIVE"
		}
		return !c.down[i.ID]
	}
	if c.added == 0 && !slices.ContainsFunc(r.Instances, works) {
		out = append(out, failure{code: ReasonNoInstance, instances: r.idsWhere(func(*Instance) bool { return true })})
	}
	elected := c.elected()
	if len(elected) > 0 && !slices.ContainsFunc(elected, func(id string) bool { return !c.down[id] }) {
		out = append(out, failure{code: ReasonElected, instances: elected})
	}
	if q := c.quorum(ring.Write); q != nil && !q.OK {
		out = append(out, failure{code: ReasonWriteQuorum, instances: q.Blocking, quorum: q})
	}
	if q := c.quorum(ring.Read); q != nil && !q.OK {
		out = append(out, failure{code: ReasonReadQuorum, instances: q.Blocking, quorum: q})
	}
	return out
}

// elected returns the owners of key 0 in a ring of KindElected, sorted. An instance that is not ACTIVE is replaced by
// the next one, but one that has merely failed keeps its role.
func (c *scenario) elected() []string {
	if c.ring.Kind != KindElected {
		return nil
	}
	ids := replicasOf(allHealthy(c.placed.WithReplicationFactor(c.ring.electors)), 0, ring.Write)
	slices.Sort(ids)
	return ids
}

// partitionFailures returns the failures of a partition ring whose owners are the instances of the scenario.
func (c *scenario) partitionFailures(r *PartitionRing) (out []failure) {
	if r.sharded || r.Unused {
		return nil
	}
	for i := range r.Partitions {
		p := &r.Partitions[i]
		writes, reads := c.owners(r, p)
		add := func(code ReasonCode, o ownerCount) {
			lost := slices.DeleteFunc(p.instances(), func(id string) bool { return slices.Contains(o.serving, id) })
			out = append(out, failure{code, lost, nil, r, p, len(o.serving), o.need})
		}
		switch {
		case reads.margin() < 0 && !slices.ContainsFunc(p.Owners, c.readable):
			add(ReasonUnowned, reads)
		case writes.margin() < 0:
			add(ReasonPartitionWrites, writes)
		case reads.margin() < 0:
			add(ReasonPartitionReads, reads)
		}
	}
	return out
}

// ownerCount has the owners of a partition that serve an operation, and the number that it needs.
type ownerCount struct {
	serving []string
	need    int
}

func (o ownerCount) margin() int { return len(o.serving) - o.need }

// owners counts the owners of a partition for its writes and for queries.
func (c *scenario) owners(r *PartitionRing, p *Partition) (writes, reads ownerCount) {
	for _, o := range p.Owners {
		if !c.readable(o) {
			continue
		}
		if o.State == "ACTIVE" && !c.refusing[o.Instance] {
			writes.serving = append(writes.serving, o.Instance)
		}
		if !r.readsByZone || !slices.ContainsFunc(p.Owners, func(other Owner) bool { return c.spoils(other, o.Zone) }) {
			reads.serving = append(reads.serving, o.Instance)
		}
	}
	if (p.State == "PENDING" && !c.cautious) || c.skips(r, p) {
		return writes, reads
	}
	// A majority acknowledges each write, so any half of the owners has all of them together.
	n := len(p.Owners)
	writesToOwners := r.writesToOwners || (c.cautious && r.mayWriteToOwners)
	if p.State != "INACTIVE" && writesToOwners {
		writes.need = ring.Quorum.Need(n, n, false)
	}
	reads.need = 1
	if r.needs.ReadsHalf {
		reads.need = max(n-n/2, 1)
	}
	return writes, reads
}

// readable reports whether an owner serves queries.
func (c *scenario) readable(o Owner) bool {
	state, known := ring.ParseState(o.State)
	if !known || o.Health == NoInstance || c.down[o.Instance] {
		return false
	}
	if c.cautious && state != ring.Active {
		return false
	}
	return ring.Read.Accepts(state) && c.ring.readsIn(o.State)
}

// spoils reports whether an owner fails the queries of a zone: it is down, but queriers still call it, because its
// heartbeat is fresh.
func (c *scenario) spoils(o Owner, zone string) bool {
	if o.Zone != zone || !c.down[o.Instance] || c.removed[o.Instance] {
		return false
	}
	i, ok := c.ring.Instance(o.Instance)
	return ok && c.ring.looksHealthy(i)
}

// skips reports whether nothing needs the owners of a partition: queries skip it, and blocks have all its data.
func (c *scenario) skips(r *PartitionRing, p *Partition) bool {
	if p.State != "INACTIVE" || !r.needs.SkipsInactive {
		return false
	}
	if r.lookback == 0 { // it is unknown
		return !c.cautious
	}
	mayHaveData := func(o Owner) bool {
		i, ok := c.ring.Instance(o.Instance)
		if !ok || !i.serves {
			return false
		}
		return i.process == nil || i.process.Report == nil || i.process.Report.NotUploaded > 0
	}
	if time.Duration(p.Age) < r.Window() {
		return false
	}
	awaitsUploads := c.cautious && r.native && slices.ContainsFunc(p.Owners, mayHaveData)
	return !awaitsUploads
}

// missingCopies returns the failure of queries that keep their quorum but miss data, because too many ingesters with a
// copy are down or outside of the ring. The quorum of the smaller ring does not allow for those outside.
func (c *scenario) missingCopies(absent []absence) []failure {
	if len(absent) == 0 || c.placed == nil {
		return nil
	}
	cfg := c.placed.Config()
	domains := set{}
	count := func(id, zone string) {
		if cfg.ZoneAwareness && zone != "" {
			id = "zone " + zone
		}
		domains[id] = true
	}
	var ids []string
	for _, a := range absent {
		count(a.id, a.zone)
		ids = append(ids, a.id)
	}
	for n := range c.ring.Instances {
		if i := &c.ring.Instances[n]; c.down[i.ID] {
			count(i.ID, i.Zone)
		}
	}
	if len(domains) <= cfg.ReplicationFactor/2 {
		return nil
	}
	return []failure{{code: ReasonMissingCopies, instances: ids}}
}
