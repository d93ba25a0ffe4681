package product

import (
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// nativeExit needs no request over HTTP, because a call on the gossip port prepares it. It needs no wait either,
// because the other replicas copy the spans from each other.
var nativeExit = Exit{Source: "internal/cluster/ringapi/node.go, engine/internal/replication/replica/replica.go",
	Evidence: Evidence{ExitCode: true,
		Source: "engine/internal/replication/replica/replica.go, engine/internal/app/lifecycle/process.go"}}

// tempod reports its waits, its unused rings and its traffic itself. Its rings are in the table RingTable of its
// package config.
var tempod = Product{
	Name: "tempod", Title: "tempod", KeysOf: "tempo", Mark: "tls.nodes_authenticated", Load: tempodLoad,
	StillServing: []string{"the replicas are still copying the spans of"}, // it only holds up a rollout
	ConfigPage:   "/status/config", HTTPPorts: []int{3200, 3100},
	Native: true, ServesTraces: true, DefaultLabel: "tempod",
	Targets: map[string][]string{"all": {Everything}, "scalable-single-binary": {Everything}},
	Components: []Component{
		{Name: "query-frontend", Serves: Queries, Gossips: true, Source: "engine/internal/read/frontend"},
	},
	Rings: []Ring{
		{
			Name: "ingester", Key: "collectors/ring", Kind: Quorum, TakesWrites: true,
			Config: []string{"ingester.lifecycler.ring"}, Pages: []string{"/ingester/ring"},
			Storage: storage("storage.trace.wal.path", "ingester.flush_all_on_shutdown"),
			Exit:    &nativeExit,
			Ingesters: &Ingesters{
				Strategies:    []ring.Strategy{ring.Quorum}, // until a process responds; then ring.ZoneMajority
				StaysInactive: []Condition{{}},              // it uploads while it is LEAVING
			},
			Source: "engine/internal/write/distributor/placement.go, engine/internal/read/querier/plan.go",
		},
		{
			Name: "distributor", Key: "collectors/distributor", Kind: Stateless, Serves: Writes,
			Config: []string{"distributor.ring"}, Pages: []string{"/distributor/ring"},
			Source: "engine/internal/write/distributor/limits.go",
		},
		{
			Name: "querier", Key: "collectors/querier", Kind: Stateless, Serves: Queries,
			Config: []string{"querier.ring"}, Pages: []string{"/querier/ring"},
			Source: "docs/decisions/0001-queriers-in-a-ring.md",
		},
		{
			Name: "live-store", Key: "collectors/live-store", Kind: Stateless, TakesWrites: true,
			Config: []string{"live_store.ring"}, Pages: []string{"/live-store/ring"},
			Storage: storage("storage.trace.wal.path", "live_store.flush_all_on_shutdown"),
			Exit:    &nativeExit,
			Source:  "engine/internal/read/querier/plan.go",
		},
		{
			Name: "livestore-partitions", Key: "collectors/livestore-partitions", Kind: Quorum, Component: "live-store",
			Config: []string{"live_store.partition_ring"}, Pages: []string{"/partition-ring"},
			Partitions: &Partitions{
				Owners: "live-store", WritePath: "partitions", ReadsHalf: true, SkipsInactive: true, BlockBuilders: true,
			},
			Source: "internal/cluster/partition/sets.go, engine/internal/read/querier/plan.go",
		},
		{
			Name: "backend-worker", Key: "collectors/backend-worker", Kind: Sharded,
			Background: "compaction and retention stop",
			Config:     []string{"backend_worker.ring"}, Pages: []string{"/backend-worker/ring"},
			Source: "engine/internal/upkeep/backendworker",
		},
		{
			Name: "block-builder", Key: "collectors/block-builder", Kind: Sharded, Config: []string{"block_builder.ring"},
			Source: "engine/internal/write/blockbuilder",
		},
		{
			Name: "metrics-generator", Key: "collectors/metrics-generator", Kind: Sharded,
			Background: "no metrics are generated", Config: []string{"metrics_generator.ring"},
			Source: "engine/internal/generator/forwarder",
		},
		{
			Name: "metrics-generator-partitions", Key: "collectors/metrics-generator-partitions", Kind: Sharded,
			Component: "metrics-generator", Partitions: &Partitions{Owners: "metrics-generator"},
			Source: "engine/internal/generator",
		},
	},
}
