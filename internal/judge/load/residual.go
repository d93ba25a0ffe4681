package load

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// residual returns the problem of the busiest instance if the ring does not explain its load.
//
// One key goes to one replica set. So a key is hot if exactly such a set has more than the ring predicts, apart from
// all others by a gap that chance does not make. If a tenant's shard is a single replica set, there are no others to
// compare with, and only the number of its keys can tell. Both findings need the same instances in two windows, because
// one large request looks the same for a moment.
func (r *Ring) residual(hot *Member) (Problem, bool) {
	measured, rates := r.measured(), expected(r.flows)
	own, predicted, suspect := measured, rates, flow{Tenant: &Tenant{index: -1}, shares: r.layout.whole}
	if !r.Estimated && len(r.flows) > 0 {
		suspect = slices.MaxFunc(r.flows, func(a, b flow) int {
			excess := func(f flow) float64 { return hot.taken.of(f.index) - f.volume*r.layout.whole[hot.ID] }
			return cmp.Compare(excess(a), excess(b))
		})
		own, predicted = amounts{}, expected([]flow{suspect})
		for id := range measured {
			own[id] = r.byID[id].taken.of(suspect.index)
		}
	}
	ids, rate := outliers(own, predicted)
	const fewKeys = 3
	if keys := hot.reading.get(&r.intake.Limits[0].Used).of(suspect.index); ids == nil && keys > 0 && keys < fewKeys {
		ids, rate = slices.Sorted(maps.Keys(suspect.shares)), own[hot.ID]
	}
	// If the shards are unknown, a small one looks like a hot key.
	if r.shards.Known && rate > *hot.Rate/5 && slices.Contains(ids, hot.ID) &&
		r.layout.isReplicaSet(suspect.ID, suspect.size, ids) {
		return r.hotKey(hot, suspect.ID, ids, rate), true
	}
	if ids, _ := outliers(measured, rates); !slices.Contains(ids, hot.ID) && *hot.Rate < 1.5*rates[hot.ID] {
		return Problem{}, false
	}
	return r.unexplained(hot, rates), true
}

// outliers returns the instances, sorted, whose ratios of measured to predicted load lie above a clear gap, and what
// each of them has in addition.
func outliers(measured, predicted amounts) (ids []string, excess float64) {
	ids = slices.DeleteFunc(slices.Sorted(maps.Keys(measured)), func(id string) bool { return predicted[id] == 0 })
	if len(ids) < 2 {
		return nil, 0
	}
	ratio := func(id string) float64 { return measured[id] / predicted[id] }
	slices.SortStableFunc(ids, func(a, b string) int { return cmp.Compare(ratio(b), ratio(a)) })
	gap := func(n int) float64 { return ratio(ids[n-1]) - ratio(ids[n]) }
	cut := 1
	for n := 2; n < len(ids); n++ {
		if gap(n) > gap(cut) {
			cut = n
		}
	}
	hot, cold := ids[:cut], ids[cut:]
	if noise := ratio(cold[0]) - ratio(cold[len(cold)-1]); gap(cut) < max(0.3, 1.5*noise) {
		return nil, 0
	}
	usual := 0.0
	for _, id := range cold {
		usual += ratio(id) / float64(len(cold))
	}
	for _, id := range hot {
		excess += (measured[id] - usual*predicted[id]) / float64(len(hot))
	}
	slices.Sort(hot)
	return hot, excess
}

// keyParts is the number of parts into which advice splits a key. Fewer would land unevenly.
const keyParts = 64

// hotKey is the problem of a key with a rate on some instances. tenant is "" if they do not count by tenant.
func (r *Ring) hotKey(hot *Member, tenant string, ids []string, rate float64) Problem {
	key := r.report.product.Load.HotKey
	p := Problem{Kind: HotKey, Ring: r.Name, signature: fmt.Sprint(ids), Evidence: []string{hot.describe(),
		"these instances are the replicas of one key, so more instances or a larger shard would not help"}}
	if tenant == "" {
		var able []string
		for _, f := range r.flows {
			if f.ID != "" && f.volume >= 0.7*rate {
				able = append(able, f.ID)
			}
		}
		if len(able) == 1 {
			tenant = able[0]
		} else if len(able) > 1 {
			p.Evidence = append(p.Evidence, "tenants that send that much: "+model.JoinSome(able))
		}
	}
	p.Subject = tenant
	p.Cause = fmt.Sprintf("one %s puts about %s on %s", key.Noun, perSecond(rate, r.Unit), model.JoinSome(ids))
	if find := strings.ReplaceAll(key.Find, "TENANT", shell.Quote(cmp.Or(tenant, "TENANT"))); find != "" {
		p.Evidence = append(p.Evidence, "to find it: "+find)
	}
	p.Fix = model.Command("tenants --instance", []string{hot.ID})
	after := expected(r.flows) // they include the key, spread like any other load
	for id, share := range r.layout.shares(tenant, r.shards.Size(tenant), true) {
		if key.Split != "" { // the busiest instance gets about a standard deviation more parts than its share
			after[id] += rate * math.Sqrt(max(share*(1-share), 0)/keyParts)
		}
	}
	_, p.Predicted = after.peak()
	p.Action = fmt.Sprintf("Make the sender divide that %s into many. %s", key.Noun, r.outlook(p.Predicted))
	if key.Split != "" {
		p.Action = fmt.Sprintf("Set %s: true and %s: %sB %s. %s Each of its %ss above that rate is split, "+
			"and the parts count against its limit.", key.SplitIf, key.Split, settingValue(rate/keyParts),
			r.report.inOverrides(cmp.Or(tenant, "its tenant")), r.outlook(p.Predicted), key.Noun)
	}
	if key.Cap != "" {
		p.Action += " Until then, a lower " + key.Cap + " discards the excess."
	}
	return p
}

// unexplained is the problem of an instance that is hot for no known cause. rates are what the ring predicts.
func (r *Ring) unexplained(hot *Member, rates amounts) Problem {
	first := find(r.Instances, func(m *Member) bool { return r.IsHot(m) && *m.Rate > 0.8**hot.Rate })
	p := Problem{Kind: Unexplained, Ring: r.Name, Subject: hot.ID, Cause: hot.describe(), signature: first.ID,
		Fix: model.Command("tenants --instance", []string{hot.ID})}
	predicted := ", which predict " + perSecond(rates[hot.ID], r.Unit)
	p.Evidence = []string{"ruled out: tokens, zones and shards" + predicted,
		"ruled out: a single hot key, because the hot instances are not one replica set"}
	if !r.shards.Known {
		p.Evidence = []string{"ruled out: tokens and zones" + predicted,
			"not checked: shards and hot keys, because the overrides cannot be read"}
	}
	if unread := r.report.Unread; len(unread) > 0 {
		p.Evidence = append(p.Evidence[:1], "not checked: hot keys, without the metrics of "+model.JoinSome(unread))
	}
	return p
}
