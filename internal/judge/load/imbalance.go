package load

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// notable is the factor from which a cause counts.
const notable = 1.12

// imbalances explains why instances are hot.
//
// The ratio of an instance to the mean is a product of four factors: that of its zone to all, of its tokens to its
// zone, of the shards to a ring without any, and of the measured rate to what these three predict. The first three
// follow from the ring, so the noise of a short window cannot invent them, and each has its own remedy. The last one is
// what the ring does not explain; see [Ring.residual]. It is examined first, because no change of the ring spreads it.
func (r *Ring) imbalances() []Problem {
	id, _ := r.measured().peak()
	if !r.IsHot(r.byID[id]) {
		return nil
	}
	switch p, ok := r.residual(r.byID[id]); {
	case !ok:
		return r.ringCauses(id)
	case p.Kind == HotKey:
		return []Problem{p}
	default: // it may be the noise of this window, which must not hide a known cause
		return append([]Problem{p}, r.ringCauses(id)...)
	}
}

// ringCauses returns what makes an instance hot by the arithmetic of the ring.
func (r *Ring) ringCauses(id string) (out []Problem) {
	rates, flat := expected(r.flows), expected(r.moved(r.layout, func(string) int { return 0 }))
	mean, zoneMean, zone := flat.sum()/float64(len(flat)), 0.0, r.layout.zone(id)
	for other, v := range flat {
		if r.layout.zone(other) == zone {
			zoneMean += v / float64(r.layout.zoneSizes[zone])
		}
	}
	if rates[id] < 1.2*mean {
		return nil
	}
	if rates[id] >= notable*flat[id] {
		out = append(out, r.smallShards(id, flat)...)
	}
	// While instances are down, others stand in for them. That passes, and the findings about them say what to do.
	settled := r.layout.instances != nil && len(r.layout.down) == 0
	if settled && zoneMean >= notable*mean && r.layout.size() > len(r.Instances) {
		out = append(out, r.unevenZones(zone))
	}
	if settled && flat[id] >= notable*zoneMean {
		out = append(out, r.unevenTokens(id, flat[id]/zoneMean))
	}
	if len(out) == 0 {
		return []Problem{r.spillOver(r.byID[id])}
	}
	for i := range out {
		out[i].Ring, out[i].Evidence = r.Name, slices.Insert(out[i].Evidence, 0, r.byID[id].describe())
	}
	return out
}

// spillOver is the problem of an instance whose load follows the ring, although no setting is to blame.
func (r *Ring) spillOver(m *Member) Problem {
	p := Problem{Kind: Unexplained, Ring: r.Name, Subject: m.ID, Cause: m.describe(), signature: m.ID,
		Evidence: []string{"ruled out: a hot key, because the ring predicts this load; no single shard, zone or share of " +
			"tokens stands out"},
		Fix: model.Command("tenants --instance", []string{m.ID})}
	if down := slices.Sorted(maps.Keys(r.layout.down)); len(down) > 0 {
		p.Evidence = []string{"it may be receiving the writes meant for " + model.JoinSome(down)}
		p.Action = "Check again when all instances take writes."
	}
	return p
}

// advise completes a problem with a change, its predicted result, and what makes it unsafe.
func (r *Ring) advise(p Problem, change string, l *layout, shards model.Shards) Problem {
	prediction, peak := r.predict(l, shards)
	p.Predicted, p.Action = peak, change+". "+r.outlook(peak)
	if len(prediction.Warnings) > 0 {
		p.Action += " Raise the limit first, or " + prediction.Warnings[0] + "."
	}
	return p
}

func (r *Ring) outlook(peak float64) string {
	return "The busiest instance then takes about " + perSecond(peak, r.Unit) + "."
}

// shardedOn returns the flows whose shards put more on an instance than the whole ring would, the largest excess first.
func (r *Ring) shardedOn(id string, flows []flow) []flow {
	excess := func(f flow) float64 { return f.volume * (f.shares[id] - r.layout.whole[id]) }
	out := slices.DeleteFunc(slices.Clone(flows), func(f flow) bool { return excess(f) <= 1e-6 })
	slices.SortStableFunc(out, func(a, b flow) int { return cmp.Compare(excess(b), excess(a)) })
	return out
}

// mostGrown bounds the tenants in one advice.
const mostGrown = 5

// growShards finds few tenants, and for each a small shard, with which the busiest instance comes near a goal. Shards
// keep tenants apart, so it grows no more than that takes: first it gives the whole ring to the largest tenant of the
// busiest instance, again and again, and then it takes back what each of them does not need.
func (r *Ring) growShards(goal float64) (grown []string, shards model.Shards) {
	shards = r.shards
	resize := func(tenant string, size int) (flows []flow, id string, peak float64) {
		shards = model.WhatIf{Tenants: []string{tenant}, ShardSize: &size}.Resize(shards)
		flows = r.moved(r.layout, shards.Size)
		id, peak = expected(flows).peak()
		return flows, id, peak
	}
	flows, whole := r.flows, r.layout.size()
	id, peak := expected(flows).peak()
	for len(grown) < mostGrown && (peak > goal || len(grown) == 0) {
		candidates := r.shardedOn(id, flows)
		if len(candidates) == 0 {
			break
		}
		grown = append(grown, candidates[0].ID)
		flows, id, peak = resize(candidates[0].ID, 0)
	}
	goal = max(goal, 1.02*peak)
	for _, tenant := range slices.Backward(grown) {
		for size := 2 * r.shards.Size(tenant); ; size *= 2 {
			if _, _, peak := resize(tenant, min(size, whole)); peak <= goal || size >= whole {
				break
			}
		}
	}
	return grown, shards
}

// smallShards is the problem of an instance that shards make hot. flat are the rates without any.
func (r *Ring) smallShards(id string, flat amounts) []Problem {
	_, even := flat.peak()
	on, total, sharded := r.shardedOn(id, r.flows), expected(r.flows)[id], 0.0
	grown, shards := r.growShards(1.1 * even)
	if len(on) == 0 || len(grown) == 0 {
		return nil
	}
	for _, f := range on {
		sharded += f.volume * f.shares[id]
	}
	top := on[0]
	p := Problem{Kind: ShardTooSmall, Subject: top.ID, Cause: fmt.Sprintf("its shard size of %d puts all its load on %s",
		top.size, model.JoinSome(slices.Sorted(maps.Keys(top.shares))))}
	named := on[:1]
	if top.volume*top.shares[id] < 0.7*sharded {
		var names []string
		for _, f := range on {
			names = append(names, f.ID)
		}
		named = on[:min(len(on), mostGrown)]
		p = Problem{Kind: ShardsOverlap, Subject: id, Cause: "the shards of " + model.JoinSome(names) + " overlap on it"}
	}
	for _, f := range named {
		p.Evidence = append(p.Evidence, fmt.Sprintf("%s, with shard size %d, causes %.0f%% of that",
			f.ID, f.size, 100*f.volume*f.shares[id]/total))
	}
	var changes, alike []string
	for _, tenant := range grown {
		changes = append(changes, fmt.Sprintf("%s: %d %s", shards.Setting, shards.Size(tenant), r.report.inOverrides(tenant)))
		if shards.Size(tenant) == shards.Size(grown[0]) {
			alike = append(alike, tenant)
		}
	}
	p.Fix = model.Command("simulate", []string{r.Name}, "--tenant", shell.Quote(strings.Join(alike, ",")),
		"--shard-size", strconv.Itoa(shards.Size(grown[0])))
	p = r.advise(p, "Set "+strings.Join(changes, ", and "), r.layout, shards)
	if r.intake.Lowering != "" {
		p.Action += " Lowering the size again would hide recent data from queries."
	}
	return []Problem{p}
}

func (r *Ring) unevenZones(zone string) Problem {
	sizes := r.layout.zoneSizes
	most, added := slices.Max(slices.Collect(maps.Values(sizes))), 0
	var changes []string
	for _, name := range slices.Sorted(maps.Keys(sizes)) {
		if n := most - sizes[name]; n > 0 {
			added, changes = added+n, append(changes, model.Plural(n, "instance")+" to zone "+name)
		}
	}
	p := Problem{Kind: UnevenZones, Subject: zone,
		Cause: fmt.Sprintf("the zone stores its copy on %s, and the largest zone on %d",
			model.Plural(sizes[zone], "instance"), most),
		Fix: model.Command("simulate", []string{r.Name}, "--add", strconv.Itoa(added))}
	return r.advise(p, "Add "+strings.Join(changes, " and "), r.changed(model.Hypothesis{Add: added}), r.shards)
}

// manyTokens is the number of random tokens with which shares differ by less than a tenth.
const manyTokens = 512

func (r *Ring) unevenTokens(id string, factor float64) Problem {
	p := Problem{Kind: UnevenTokens, Subject: id,
		Cause: fmt.Sprintf("its tokens give it %.2f times the keys of its peers' mean", factor)}
	if placed := r.layout.instances; r.report.product.Native {
		moved := slices.Clone(placed.Instances()) // later entries replace earlier ones
		for _, move := range placed.Rebalance(0.02, 0.02, 10_000) {
			i, _ := placed.InstanceByID(move.ID)
			moved = append(moved, *i)
			moved[len(moved)-1].Tokens = move.Tokens
		}
		// It evens out the first replicas of keys. Without zones, the others may remain uneven.
		l := r.layout.withInstances(placed.With(moved...))
		_, before := r.layout.whole.peak()
		if _, after := l.whole.peak(); after*factor < 1.2*before {
			p.Fix = "ringctl rebalance --dry-run"
			return r.advise(p, "Run ringctl rebalance", l, r.shards)
		}
	}
	p.Fix = model.Command("simulate", []string{r.Name}, "--tokens", strconv.Itoa(manyTokens))
	return r.advise(p, fmt.Sprintf("Set %s: %d on all instances, and replace them one by one, "+
		"each without its ring entry and its tokens file", r.intake.Tokens, manyTokens),
		r.changed(model.Hypothesis{Tokens: manyTokens}), r.shards)
}
