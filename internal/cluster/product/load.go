package product

// Load names the metrics and settings that mean load, limit and refusal. A series without a metric is unknown.
// Settings of a tenant are paths within its entry in the overrides.
type Load struct {
	// Unit names what Received, Discarded and [Intake].Taken count. Below Idle of them per second on the busiest
	// instance, differences are chance.
	Unit string
	Idle float64
	// TenantLabel is the label with the tenant in all series.
	TenantLabel string
	// Received is counted by distributors. Discarded has the label "reason".
	Received, Discarded Series
	// Refusals describes the known reasons, and Unlisted all others. Use [Load.Refusal] to look one up.
	Refusals map[string]Refusal
	Unlisted Refusal
	Requests RequestLimit
	// MaxTenants is the setting that limits the number of tenants on a distributor.
	MaxTenants string
	Rate       RateLimit
	// Stored is the size of a tenant's blocks, on query-frontends.
	Stored    Series
	Overrides Overrides
	// Rings describes the instances that take writes, by the name of their ring.
	Rings  map[string]*Intake
	HotKey HotKey
	// Source cites the files of the product.
	Source string
}

// Refusal describes a reason for which data is discarded.
type Refusal struct {
	// Setting is the limit to change; "" for bad input.
	Setting string
	// Unreceived is true if [Load].Received omits that data, and ByReplicas if each replica counts it.
	Unreceived, ByReplicas bool
	// Fault is true if the cluster has failed, which the findings about traffic report. Unrelated is true if no write was
	// refused, as when the operator's own rules drop the data.
	Fault, Unrelated bool
}

// Refusal describes what one process has discarded for a reason. runs tells the roles of that process.
//
// Who counts decides whether data is counted once or by each replica: Tempo 2 counts live_traces_exceeded on the
// distributor, and Tempo 3 on every live-store. The reason decides only in a process that has both roles.
func (l *Load) Refusal(reason string, runs func(roles ...string) bool) Refusal {
	r, listed := l.Refusals[reason]
	if !listed {
		r = l.Unlisted
	}
	stores := false
	for role := range l.Rings {
		stores = stores || runs(role)
	}
	if stores != runs("distributor") {
		r.ByReplicas = stores
	}
	r.Unreceived = r.Unreceived && !r.ByReplicas
	return r
}

// RequestLimit describes a limit that refuses whole requests before their data is counted.
type RequestLimit struct {
	Passed, Refused Series
	Setting         string
}

// RateLimit describes the limit on what a tenant sends per second.
type RateLimit struct {
	// Offered adds up to what it limits, in Unit, including what it refuses. Passed lacks what it refuses, and stands in
	// for versions without Offered.
	Offered []Series
	Passed  Series
	Unit    string
	// Setting and Burst are in multiples of Scale.
	Setting, Burst string
	Scale          float64
	// BurstFactor is a setting that, unless it is zero, replaces Burst with a multiple of the rate.
	BurstFactor string
	// Strategy is the setting that is "global" if distributors divide the limit. Without one, they always do.
	Strategy string
}

// Overrides describes where the limits of tenants can be read.
type Overrides struct {
	// Page is the path of a distributor's YAML page with the section "overrides"; "" if there is none.
	Page string
	// Defaults is the section of the configuration with the defaults; "" if Page has them, as "defaults".
	Defaults string
	// Files are the settings that name a file with overrides. If all are empty, the defaults hold for every tenant.
	Files []string
	// Replaces is true if a setting that an entry lacks is zero, and not the default.
	Replaces bool
}

// Intake describes the load of the instances in one ring.
type Intake struct {
	// Taken counts what an instance receives, by tenant if the product can. Unit is set if it is not [Load].Unit.
	Taken Series
	Unit  string
	// Exports is a series that shows that Taken is missing only because the instance has no tenant.
	Exports Series
	// Limits begin with the one on the keys of a tenant, such as traces or series.
	Limits []Limit
	// Shard and PartitionShard are the settings for the instances or the partitions of a tenant; "" if there are no
	// such shards. They count only if ShardsIf holds.
	Shard, PartitionShard string
	ShardsIf              Condition
	// Tokens is the setting with the number of tokens of an instance.
	Tokens string
	// Lowering describes how a smaller shard hides data; "" if it does not.
	Lowering string
	// Lingers is true if keys count against limits for a long time after they have moved to another instance.
	Lingers bool
}

// Limit is a bound on something that an instance has.
type Limit struct {
	// What names the things that Used counts.
	What string
	Used Series
	// Freed is subtracted from Used. Instead replaces both on an instance where InsteadIf holds.
	Freed, Instead Series
	InsteadIf      Condition
	// OfTenant is true if it applies to each tenant.
	OfTenant bool
	// Max is the gauge with the value of Setting. Without one, Setting is in the overrides.
	Max     Series
	Setting string
	// Global is the setting of a tenant that the instances of its shard divide among them, each zone for itself if
	// ByZone is true. The smaller of both limits applies.
	Global string
	ByZone bool
	// Soft is true if reaching it refuses nothing.
	Soft bool
}

// HotKey describes what to do if one key has much of the load.
type HotKey struct {
	// Noun names a key, and Find says how to find it, with TENANT for its tenant.
	Noun, Find string
	// Split is the setting with the rate above which a key is divided, if SplitIf is true.
	Split, SplitIf string
	// Cap is the setting that discards the excess.
	Cap string
}

// TenantSettings returns the paths of the settings of a tenant that the description reads. Some may be "".
func (l *Load) TenantSettings() []string {
	paths := []string{l.Rate.Setting, l.Rate.Burst, l.Rate.BurstFactor, l.Rate.Strategy}
	for _, r := range l.Refusals {
		paths = append(paths, r.Setting)
	}
	for _, in := range l.Rings {
		paths = append(paths, in.Shard, in.PartitionShard)
		for _, limit := range in.Limits {
			if limit.Max.Metric == "" {
				paths = append(paths, limit.Setting, limit.Global)
			}
		}
	}
	return paths
}

// settings returns the paths that the description reads in the configuration of a process.
func (l *Load) settings() (paths []string) {
	for _, path := range l.TenantSettings() {
		if path != "" && l.Overrides.Defaults != "" {
			paths = append(paths, l.Overrides.Defaults+"."+path)
		}
	}
	for _, in := range l.Rings {
		paths = append(paths, in.ShardsIf.Path)
		for i := range in.Limits {
			paths = append(paths, in.Limits[i].InsteadIf.Path)
		}
	}
	return append(paths, l.Overrides.Files...)
}
