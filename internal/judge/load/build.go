package load

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// builder makes a report of two readings of each process, by URL. Those before may be missing.
type builder struct {
	*Report
	before, now map[string]*reading
}

func (b *builder) build(tenants []string) {
	for i, id := range tenants {
		b.Tenants = append(b.Tenants, &Tenant{ID: id, Unit: b.product.Load.Unit, index: i})
	}
	for i := range b.view.Rings {
		of := &b.view.Rings[i]
		if in := b.product.Load.Rings[of.Name]; in != nil && !of.Unused {
			b.addRing(of, in)
		}
	}
	b.addDistributors()
	b.addRates()
	b.addRefusedRequests()
	for _, r := range b.Rings {
		r.fillFlows()
		r.fillLimits()
		r.fillPartitions()
	}
	for _, t := range b.Tenants {
		b.complete(t)
	}
	slices.SortFunc(b.Tenants, func(x, y *Tenant) int {
		return cmp.Or(cmp.Compare(y.sent(), x.sent()), cmp.Compare(x.ID, y.ID))
	})
	slices.Sort(b.Unread)
	b.Unread = slices.Compact(b.Unread)
}

// members returns the rates of a counter on some processes, by their IDs. Those that have not responded are nil.
//
// A counter by tenant has no series until its first tenant. So it counts as zero where it is missing, but only if
// something shows that the process would export it: the series exports, or without one the counter of a peer.
func (b *builder) members(of map[string]*model.Process, counter, exports *product.Series, unit string) (out []*Member) {
	onPeer := slices.ContainsFunc(slices.Collect(maps.Values(b.now)), func(r *reading) bool {
		return len(r.get(counter).tenants) > 0
	})
	for _, id := range slices.Sorted(maps.Keys(of)) {
		m := &Member{ID: id, Unit: unit}
		out = append(out, m)
		if of[id] == nil || b.now[of[id].URL] == nil {
			b.Unread = append(b.Unread, id)
			continue
		}
		before := b.before[of[id].URL]
		m.reading = b.now[of[id].URL]
		m.taken = m.reading.rate(before, columnKey{series: counter})
		empty := m.reading.get(exports).found || (exports.Metric == "" && onPeer && m.reading.get(&startTime).found)
		if m.taken.found || (empty && m.reading.follows(before)) {
			m.Rate = &m.taken.total
		}
	}
	return out
}

// setRatios compares each rate with the mean of the members that take writes.
func setRatios(members []*Member, takesWrites func(id string) bool) {
	sum, n := 0.0, 0.0
	for _, m := range members {
		if m.Rate != nil && takesWrites(m.ID) {
			sum, n = sum+*m.Rate, n+1
		}
	}
	for _, m := range members {
		if m.Rate != nil && sum > 0 {
			m.Ratio = new(*m.Rate * n / sum)
		}
	}
}

func (b *builder) addRing(of *model.Ring, in *product.Intake) {
	r := &Ring{Name: of.Name, Key: of.Key, Unit: cmp.Or(in.Unit, b.product.Load.Unit), report: b.Report, of: of,
		intake: in, shards: b.view.Shards(of), byID: map[string]*Member{}}
	l, processes := layout{down: map[string]bool{}}, map[string]*model.Process{}
	for n := range of.Instances {
		i := &of.Instances[n]
		processes[i.ID] = i.Process()
		if !i.CountsForWrite {
			l.down[i.ID] = true
		}
	}
	owned := slices.IndexFunc(b.view.PartitionRings, func(p model.PartitionRing) bool { return p.InstanceRing == of.Key })
	switch {
	case of.Kind == model.KindQuorum:
		l.instances = b.view.ServingRing(of)
	case owned >= 0:
		partitions := &b.view.PartitionRings[owned]
		r.PartitionKey = partitions.Key
		l.partitions, l.owners = partition.New(b.view.PartitionDesc(partitions.Key)), map[int32][]string{}
		for _, o := range partitions.AllOwners() {
			if _, inRing := processes[o.Instance]; inRing {
				l.owners[o.Partition] = append(l.owners[o.Partition], o.Instance)
			}
		}
	default:
		return
	}
	r.layout, r.Instances = l.prepared(), b.members(processes, &in.Taken, &in.Exports, r.Unit)
	for _, m := range r.Instances {
		r.byID[m.ID] = m
		if c := m.reading.get(&in.Taken); c.found && len(c.tenants) == 0 {
			r.Estimated = true
		}
	}
	setRatios(r.Instances, func(id string) bool { return r.layout.whole[id] > 0 })
	b.Rings = append(b.Rings, r)
}

// fillFlows finds what each tenant writes to the ring.
//
// If instances count by tenant, a tenant's volume is its sum over them, divided by the shares that they have. Otherwise
// it is what distributors accept, scaled so that the total is that of the instances, whose unit may differ. Either way
// only instances with metrics count on both sides, so one that cannot be read does not make the others look hot. After
// a single reading, the number of a tenant's keys stands in for its rate: predicted limits need only proportions.
func (r *Ring) fillFlows() {
	var keys, taken column
	for _, m := range r.Instances {
		for t, v := range m.reading.get(&r.intake.Limits[0].Used).tenants {
			keys.add(t, v)
		}
		for t, v := range m.taken.tenants {
			taken.add(t, v)
		}
	}
	hasRates := r.report.Window > 0
	if !hasRates {
		taken = keys
	}
	covered := func(shares amounts) (sum float64) {
		for id, share := range shares {
			if m := r.byID[id]; m.Rate != nil || (!hasRates && m.reading != nil) {
				sum += share
			}
		}
		return max(sum, 1e-9)
	}
	estimate := r.Estimated && hasRates
	for i := 0; estimate && i < len(r.report.Tenants); i++ {
		taken.add(i, valueOr(r.report.Tenants[i].Rate, 0))
	}
	explained := 0.0
	for _, t := range r.report.Tenants {
		f := flow{Tenant: t, volume: taken.of(t.index), size: r.shards.Size(t.ID)}
		if f.volume == 0 && keys.of(t.index) == 0 && len(r.report.Rings) > 1 {
			continue // it may use another write path
		}
		f.exact = f.volume*200 > taken.total
		f.shares = r.layout.shares(t.ID, f.size, f.exact)
		seen := covered(f.shares)
		if !estimate {
			f.volume /= seen
		}
		if t.Ring == "" || f.volume > 0 {
			t.setShard(r, f)
		}
		explained, r.flows = explained+f.volume*seen, append(r.flows, f)
	}
	total := r.measured().sum()
	if explained == 0 && total > 0 { // nothing is known about tenants
		whole := r.layout.whole
		r.flows = []flow{{Tenant: &Tenant{index: -1}, volume: total / covered(whole), shares: whole, exact: true}}
	}
	for i := 0; estimate && explained > 0 && i < len(r.flows); i++ {
		r.flows[i].volume *= total / explained
	}
	slices.SortFunc(r.flows, func(a, b flow) int {
		return cmp.Or(cmp.Compare(b.volume, a.volume), cmp.Compare(a.ID, b.ID))
	})
}

func (t *Tenant) setShard(r *Ring, f flow) {
	t.Ring = r.Name
	if r.shards.Known {
		t.ShardSize = new(f.size)
	}
	if r.shards.Known && f.size > 0 {
		t.Shard = slices.Sorted(maps.Keys(f.shares))
	}
}

// measured returns the known rates of the instances that take writes.
func (r *Ring) measured() amounts {
	out := amounts{}
	for id := range r.layout.whole {
		if m := r.byID[id]; m.Rate != nil {
			out[id] = *m.Rate
		}
	}
	return out
}

// fillPartitions gives each partition the load of its busiest owner. All owners get the same, unless one lags.
func (r *Ring) fillPartitions() {
	if r.layout.partitions == nil {
		return
	}
	active := map[string]bool{}
	for _, p := range r.layout.partitions.Partitions() {
		m := &Member{ID: strconv.Itoa(int(p.ID)), Unit: r.Unit}
		for _, id := range r.layout.owners[p.ID] {
			owner := r.byID[id]
			if Descending(owner.Rate, m.Rate) < 0 {
				m.Rate = owner.Rate
			}
			if owner.Limit != nil {
				keepNearest(&m.Limit, *owner.Limit)
			}
		}
		active[m.ID], r.Partitions = p.State == partition.Active, append(r.Partitions, m)
	}
	setRatios(r.Partitions, func(id string) bool { return active[id] })
}
