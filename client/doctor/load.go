package doctor

import (
	"fmt"
	"maps"
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/load"
)

// loadRules returns the rules that report the problems in [Options].Load.
func loadRules() []Rule {
	rule := func(kind load.Kind, title string) Rule {
		return Rule{ID: string(kind), Severity: model.Warning, Title: title, views: loadProblems}
	}
	return []Rule{
		rule(load.ShardTooSmall, "A large tenant has too small a shard"),
		rule(load.ShardsOverlap, "The shards of several tenants overlap on one instance"),
		rule(load.UnevenTokens, "An instance is hot because of its tokens"),
		rule(load.UnevenZones, "The instances of a small zone are hot"),
		rule(load.HotKey, "One trace or stream makes its replicas hot"),
		rule(load.Unexplained, "An instance is hot for an unknown reason"),
		rule(load.UnevenDistributors, "Senders prefer some distributors"),
		rule(load.TenantRefused, "A limit refuses writes of a tenant"),
		rule(load.LimitNear, "An instance or a tenant is near a limit"),
	}
}

// NeedsLoad reports whether the rule with an ID reads [Options].Load.
func NeedsLoad(id string) bool {
	return slices.ContainsFunc(loadRules(), func(r Rule) bool { return r.ID == id })
}

func loadProblems(p *diagnosis, r Rule) {
	var limited []string
	if r.ID == string(load.TenantRefused) && p.shown != nil {
		var blocked bool
		if limited, blocked = p.shown.Probes().LimitedTenants(); blocked {
			r.Severity = model.Critical
		}
	}
	for i := 0; p.options.Load != nil && i < len(p.options.Load.Problems); i++ {
		if x := p.options.Load.Problems[i]; string(x.Kind) == r.ID {
			p.add(r, nil, Finding{Ring: x.Ring, Subject: x.Subject, Cause: x.Cause, Evidence: slices.Clone(x.Evidence),
				Action: x.Action, Fix: x.Fix})
		}
	}
	for _, tenant := range limited { // the headline counts them, also without a measurement
		f := Finding{Subject: tenant, Cause: "a limit has refused its latest writes", Fix: "ringctl tenants"}
		if setting := p.shown.Probes().TenantCap(tenant); setting != "" {
			f.Cause = setting + " refuses all its writes, because distributors have too many tenants"
			f.Action = "Raise " + setting + " and restart the distributors, or stop the senders of unwanted tenants."
		}
		p.add(r, nil, f)
	}
}

// shardRules returns the rules that check shard sizes by themselves.
func shardRules() []Rule {
	return []Rule{{ID: "shard-below-factor", Severity: model.Warning, Title: "A shard has fewer instances than replicas",
		views: shardBelowFactor}}
}

func shardBelowFactor(p *diagnosis, r Rule) {
	for i := 0; p.shown != nil && i < len(p.shown.Rings); i++ {
		of := &p.shown.Rings[i]
		if of.Kind != model.KindQuorum || of.Unused || of.ZoneAware { // with zones, a shard has an instance in each
			continue
		}
		shards := p.shown.Shards(of)
		for _, tenant := range append(slices.Sorted(maps.Keys(shards.ByTenant)), model.OtherTenants) {
			size := shards.Size(tenant)
			if size <= 0 || size >= of.ReplicationFactor || (size == shards.Default && tenant != model.OtherTenants) {
				continue
			}
			effect := "its instances cannot stop"
			if size <= of.ReplicationFactor/2 {
				effect = "its writes have no majority"
			}
			p.add(r, nil, Finding{Ring: of.Name, Subject: tenant,
				Cause:  fmt.Sprintf("the shard size is %d for %d replicas, so %s", size, of.ReplicationFactor, effect),
				Action: fmt.Sprintf("Set %s to at least %d.", shards.Setting, of.ReplicationFactor)})
		}
	}
}
