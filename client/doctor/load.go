package doctor

import (
	"fmt"
	"maps"
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/load"
)

// loadRules returns the rules that report the problems in [Options].Load.
func loadRules() []Rule {
	rule := func(kind load.Kind, title, why, cure string) Rule {
		return Rule{ID: string(kind), Severity: model.Warning, Title: title, Why: why, Cure: cure, views: loadProblems}
	}
	return []Rule{
		rule(load.ShardTooSmall, "A large tenant has too small a shard",
			"All its writes go to the instances of its shuffle shard, so adding instances to the ring does not help.",
			"Raise its shard size. That lowers each instance's part of a global limit; ringctl simulate shows both."),
		rule(load.ShardsOverlap, "The shards of several tenants meet on one instance",
			"Shards are drawn at random, whatever their tenants send. No tenant alone makes the instance hot.",
			"Raise the shard sizes that the finding names."),
		rule(load.UnevenTokens, "An instance is hot because of its tokens",
			"It is a replica of more keys than its peers, and its measured load agrees with that.",
			"On tempod, run ringctl rebalance. Otherwise give all instances the same, larger number of tokens."),
		rule(load.UnevenZones, "The instances of a small zone are hot",
			"Each zone stores one copy of everything, however many instances it has.",
			"Scale the zones to the same size."),
		rule(load.HotKey, "One trace or stream makes its replicas hot",
			"In two measurements, exactly the replicas of one key took more than the ring predicts. A key is never "+
				"divided, so no change of the ring helps.",
			"On Loki, lower the rate at which streams are sharded. For traces, fix the sender that reuses a trace ID."),
		rule(load.Unexplained, "An instance is hot for an unknown reason",
			"It took clearly more than the mean in two measurements. The finding lists the causes that are ruled out.",
			"List its tenants. Look for several hot keys, for a replay after a restart, and for distributors with "+
				"another view of the ring (ringctl views)."),
		rule(load.UnevenDistributors, "Senders prefer some distributors",
			"Long-lived connections stay with one distributor. With a global rate limit, that one refuses a tenant "+
				"whose total is below the limit.",
			"Balance requests instead of connections."),
		rule(load.TenantRefused, "A limit refuses writes of a tenant",
			"At least a hundredth of what it sends is refused. That may be intended, so it blocks no restart. The "+
				"finding is CRITICAL if limits refuse nearly everything of nearly all tenants.",
			"Raise the limit that ringctl tenants names, or make the tenant send less."),
		rule(load.LimitNear, "An instance or a tenant is near a limit",
			"It uses at least 80 % of a limit that refuses writes. Each instance enforces its own part of a global "+
				"limit, and that part shrinks when instances are added.",
			"Even out the load first. Otherwise add instances, or raise the limit."),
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
		p.add(r, nil, Finding{Subject: tenant, Cause: "a limit has refused its latest writes", Fix: "ringctl tenants"})
	}
}

// shardRules returns the rules that check shard sizes by themselves.
func shardRules() []Rule {
	return []Rule{{ID: "shard-below-factor", Severity: model.Warning, Title: "A shard has fewer instances than replicas",
		views: shardBelowFactor,
		Why: "A write still needs a majority of the replication factor. With a shard of two and three replicas, " +
			"neither instance can stop; with a shard of one, every write of the tenant fails.",
		Cure: "Raise the shard size to at least the replication factor."}}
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
