package model

import (
	"slices"
	"strings"
	"time"
)

// Kind is the use of a ring, which determines the effect of failures.
type Kind string

const (
	// KindQuorum rings store replicas: writes and reads of a key need a majority of them.
	KindQuorum Kind = "quorum"
	// KindReads rings serve reads: one healthy replica of a key is enough.
	KindReads Kind = "reads"
	// KindSharded rings divide work. The share of a failed instance waits until it is back or forgotten.
	KindSharded Kind = "sharded"
	// KindBestEffort rings hold data that may be lost.
	KindBestEffort Kind = "best-effort"
	// KindAnyInstance rings work as long as one instance is healthy.
	KindAnyInstance Kind = "any-instance"
	// KindElected rings elect the owners of key 0 to do all the work, until they leave or are forgotten.
	KindElected Kind = "elected"
	// KindStateless rings count instances or find them.
	KindStateless Kind = "stateless"
	// KindMembership rings list processes for display only.
	KindMembership Kind = "membership"
)

// hasReplicas reports whether keys have replicas, so that there are quorums.
func (k Kind) hasReplicas() bool { return k == KindQuorum || k == KindReads }

// Profile holds the settings of a ring. The ring itself does not contain them: they are in the configuration of its
// readers.
type Profile struct {
	// Name is the short name for the command line.
	Name string
	// Kind is the use of the ring; "" means KindQuorum.
	Kind Kind
	// HeartbeatTimeout is the age at which a heartbeat expires; zero means the default of one minute.
	HeartbeatTimeout time.Duration
	// ReplicationFactor is the number of replicas per key; zero means unknown.
	ReplicationFactor int
	// ZoneAware spreads replicas over zones. Nil enables it if every instance has a zone and there are enough zones.
	ZoneAware *bool
	// Stateless overrides Kind with KindStateless.
	Stateless bool
	// Electors is the number of elected instances in a ring of KindElected; zero means one.
	Electors int
}

const (
	defaultHeartbeatTimeout  = time.Minute
	defaultReplicationFactor = 3
	// longestHeartbeatTimeout is the longest default timeout of any product, for decisions about instances that may live.
	longestHeartbeatTimeout = 5 * time.Minute
)

// knownKey describes the ring under a key of the supported products.
type knownKey struct {
	suffix   string   // last parts of the key
	products []string // that use the key; a key of a single product identifies it
	profile  Profile
	kinds    map[string]Kind          // other than the profile's, by product
	timeouts map[string]time.Duration // other than one minute, by product
	replicas map[string]int           // other than the profile's, by product
	// instances is the last part of the key of the instance ring whose instances own partitions.
	instances string
	// config lists where the ring's settings may be in the configuration of a server.
	config []string
}

// knownKeys adds names and defaults only. The state itself tells which keys are rings and of which type, because prefixes are
// configurable and keys have changed their type between versions.
var knownKeys = []knownKey{
	{suffix: "rulers/ring", products: []string{"mimir", "cortex"}, profile: Profile{Name: "ruler", Kind: KindSharded}, config: []string{"ruler.ring"}},
	{suffix: "rulers", products: []string{"loki"}, profile: Profile{Name: "ruler", Kind: KindSharded}, config: []string{"ruler.ring"}},
	{suffix: "alertmanagers/alertmanager", products: []string{"mimir", "cortex"}, profile: Profile{Name: "alertmanager"}, config: []string{"alertmanager.sharding_ring"}},
	{suffix: "ring", profile: Profile{Name: "ingester"}, timeouts: map[string]time.Duration{"tempo": 5 * time.Minute},
		replicas: map[string]int{"pyroscope": 1}, config: []string{"ingester.lifecycler.ring", "ingester.ring"}},
	{suffix: "distributor", profile: Profile{Name: "distributor", Kind: KindStateless},
		timeouts: map[string]time.Duration{"tempo": 5 * time.Minute}, config: []string{"distributor.ring"}},
	{suffix: "compactor", profile: Profile{Name: "compactor", Kind: KindSharded}, kinds: map[string]Kind{"loki": KindElected},
		config: []string{"compactor.ring", "compactor.sharding_ring", "compactor.compactor_ring"}},
	{suffix: "store-gateway", profile: Profile{Name: "store-gateway", Kind: KindReads}, replicas: map[string]int{"pyroscope": 1}, config: []string{"store_gateway.sharding_ring"}},
	{suffix: "query-scheduler", profile: Profile{Name: "query-scheduler", Kind: KindStateless}, config: []string{"query_scheduler.ring"}},
	{suffix: "overrides-exporter", profile: Profile{Name: "overrides-exporter", Kind: KindElected}, config: []string{"overrides_exporter.ring"}},
	{suffix: "usage-tracker-instances", products: []string{"mimir"}, profile: Profile{Name: "usage-tracker", Kind: KindStateless}},
	{suffix: "usage-tracker-partitions", products: []string{"mimir"}, profile: Profile{Name: "usage-tracker-partitions"}, instances: "usage-tracker-instances"},
	{suffix: "ingester-partitions", profile: Profile{Name: "ingester-partitions"}, instances: "ring"},
	{suffix: "ingester-partitions-key", products: []string{"loki"}, profile: Profile{Name: "ingester-partitions"}, instances: "ring"},
	{suffix: "dataobj-consumer-partitions-key", products: []string{"loki"}, profile: Profile{Name: "dataobj-consumer-partitions"}, instances: "dataobj-consumer"},
	{suffix: "dataobj-consumer", products: []string{"loki"}, profile: Profile{Name: "dataobj-consumer", Kind: KindStateless}},
	{suffix: "scheduler", products: []string{"loki"}, profile: Profile{Name: "scheduler", Kind: KindElected, Electors: 2}, config: []string{"query_scheduler.scheduler_ring"}},
	{suffix: "index-gateway", products: []string{"loki"}, profile: Profile{Name: "index-gateway", Kind: KindReads}, config: []string{"index_gateway.ring"}},
	{suffix: "bloom-gateway", products: []string{"loki"}, profile: Profile{Name: "bloom-gateway", Kind: KindReads}, config: []string{"bloom_gateway.ring"}},
	{suffix: "pattern-ring", products: []string{"loki"}, profile: Profile{Name: "pattern-ingester", Kind: KindBestEffort}, config: []string{"pattern_ingester.lifecycler.ring"}},
	{suffix: "ui", products: []string{"loki"}, profile: Profile{Name: "ui", Kind: KindMembership}, config: []string{"ui.ring"}},
	{suffix: "ingest-limits", products: []string{"loki"}, profile: Profile{Name: "ingest-limits", Kind: KindStateless}},
	{suffix: "ingest-limits-frontend", products: []string{"loki"}, profile: Profile{Name: "ingest-limits-frontend", Kind: KindStateless}},
	{suffix: "live-store", products: []string{"tempo"}, profile: Profile{Name: "live-store", Kind: KindStateless}, config: []string{"live_store.ring"}},
	{suffix: "livestore-partitions", products: []string{"tempo"}, profile: Profile{Name: "livestore-partitions"}, instances: "live-store",
		config: []string{"live_store.partition_ring"}},
	{suffix: "querier", products: []string{"tempo"}, profile: Profile{Name: "querier", Kind: KindStateless}, config: []string{"querier.ring"}},
	{suffix: "backend-worker", products: []string{"tempo"}, profile: Profile{Name: "backend-worker", Kind: KindSharded}, config: []string{"backend_worker.ring"}},
	{suffix: "block-builder", products: []string{"tempo"}, profile: Profile{Name: "block-builder", Kind: KindSharded}, config: []string{"block_builder.ring"}},
	{suffix: "metrics-generator", products: []string{"tempo"}, profile: Profile{Name: "metrics-generator", Kind: KindSharded},
		instances: "metrics-generator", config: []string{"metrics_generator.ring"}},
	{suffix: "metrics-generator-partitions", products: []string{"tempo"}, profile: Profile{Name: "metrics-generator-partitions", Kind: KindSharded}, instances: "metrics-generator"},
	{suffix: "segment-writer-ring", products: []string{"pyroscope"}, profile: Profile{Name: "segment-writer", Kind: KindAnyInstance}, config: []string{"segment_writer.lifecycler.ring"}},
}

// Products lists the products that have a profile.
func Products() []string {
	return []string{"tempod", "tempo", "mimir", "loki", "pyroscope", "cortex"}
}

// keyFamily returns the product whose keys a product uses: tempod writes Tempo's.
func keyFamily(product string) string {
	if product == "tempod" {
		return "tempo"
	}
	return product
}

func lookupKey(key string) (knownKey, bool) {
	for _, k := range knownKeys {
		if rest, ok := strings.CutSuffix(key, k.suffix); ok && (rest == "" || strings.HasSuffix(rest, "/")) {
			return k, true
		}
	}
	return knownKey{}, false
}

// ProfileOf returns the defaults of a product for a key; "" is an unknown product.
func ProfileOf(product, key string) Profile {
	k, ok := lookupKey(key)
	if !ok {
		return Profile{Name: lastPart(key), Kind: KindQuorum, HeartbeatTimeout: defaultHeartbeatTimeout}
	}
	p := k.profile
	if p.Kind == "" {
		p.Kind = KindQuorum
	}
	if kind, ok := k.kinds[product]; ok {
		p.Kind = kind
	}
	p.HeartbeatTimeout = defaultHeartbeatTimeout
	if t, ok := k.timeouts[product]; ok {
		p.HeartbeatTimeout = t
	}
	if rf, ok := k.replicas[product]; ok {
		p.ReplicationFactor = rf
	}
	return p
}

func lastPart(key string) string {
	return key[strings.LastIndexByte(key, '/')+1:]
}

// DetectProducts returns the products whose own keys are in use, sorted.
func DetectProducts(keys []string) []string {
	var found []string
	last := map[string]bool{}
	for _, key := range keys {
		if k, ok := lookupKey(key); ok {
			last[k.suffix] = true
			if len(k.products) == 1 && !slices.Contains(found, k.products[0]) {
				found = append(found, k.products[0])
			}
		}
		if strings.HasPrefix(key, "ha-tracker/") && !slices.Contains(found, "mimir") {
			found = append(found, "mimir")
		}
	}
	// Mimir and Cortex share their keys. Tempo 2 without a metrics-generator has no key of its own, but no other product gets
	// by with these two.
	switch {
	case len(found) > 0:
	case last["rulers/ring"] || last["alertmanagers/alertmanager"]:
		found = append(found, "mimir")
	case last["ring"] && last["compactor"] && !last["store-gateway"] && !last["distributor"]:
		found = append(found, "tempo")
	}
	// Only tempod has a ring of queriers.
	if i := slices.Index(found, "tempo"); i >= 0 && last["querier"] {
		found[i] = "tempod"
	}
	slices.Sort(found)
	return found
}

// instanceKeyFor finds the instance ring of the owners of a partition ring: the usual key beside it, or else the ring with
// most of its owners. The id lists are sorted.
func instanceKeyFor(key string, owners []string, rings map[string][]string) string {
	if k, ok := lookupKey(key); ok {
		beside := strings.TrimSuffix(key, lastPart(key)) + k.instances
		if _, ok := rings[beside]; ok && beside != key {
			return beside
		}
	}
	best, most := "", 0
	for name, ids := range rings {
		n := 0
		for _, o := range owners {
			if _, found := slices.BinarySearch(ids, o); found {
				n++
			}
		}
		if n > most || n == most && n > 0 && name < best {
			best, most = name, n
		}
	}
	return best
}

// shortNames returns the short name of each key. Keys with the same short name keep their full name.
func shortNames(keys []string, product string) map[string]string {
	count := map[string]int{}
	out := map[string]string{}
	for _, k := range keys {
		out[k] = ProfileOf(product, k).Name
		count[out[k]]++
	}
	for k, n := range out {
		if count[n] > 1 {
			out[k] = k
		}
	}
	return out
}
