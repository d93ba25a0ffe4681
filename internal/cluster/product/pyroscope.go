package product

import (
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// pyroscope describes Grafana Pyroscope, with both versions of its storage. Its sources are in
// github.com/grafana/pyroscope.
var pyroscope = Product{
	Name: "pyroscope", Title: "Pyroscope", Mark: "pyroscopedb", Load: pyroscopeLoad,
	ConfigPage: "/api/v1/status/config", HTTPPorts: []int{4040},
	Targets:      map[string][]string{"all": {Everything}, "query-frontend": {"overrides-exporter"}},
	StillServing: stillServing,
	Traffic: Traffic{
		Writes: requests("pyroscope_request_duration_seconds", "ingest|pyroscope_ingest|.*push_v1_pusherservice.*"),
	},
	Components: []Component{
		{Name: "querier", Serves: Queries, Optional: true, Source: "pkg/pyroscope/pyroscope.go"},
		{Name: "query-backend", Serves: Queries, Optional: true, Source: "pkg/pyroscope/pyroscope.go"},
	},
	Rings: []Ring{
		{
			Name: "ingester", Key: "collectors/ring", Kind: Quorum, TakesWrites: true, Factor: 1,
			Config: []string{"ingester.lifecycler.ring"}, Pages: []string{"/ring"},
			RegistersHTTPPort: true, Unread: []ring.State{ring.Pending, ring.Leaving},
			Ingesters: &Ingesters{
				Strategies:    []ring.Strategy{ring.Quorum},
				StaysInactive: staysInactive("ingester.lifecycler"),
				RecentData:    Wait{Plus: []Term{{Path: "querier.query_store_after", Default: 4 * time.Hour}}},
			},
			Costs: []Cost{unregistering("ingester.lifecycler", "profiles", ""), unhedged, {
				Effect: "a killed ingester returns without the profiles in its memory, and queries can miss them",
				Remedy: "stop it with SIGTERM",
			}},
			Source: "pkg/pyroscope/modules.go, pkg/distributor/distributor.go",
		},
		{
			Name: "segment-writer", Key: "collectors/segment-writer-ring", Kind: AnyInstance, TakesWrites: true,
			Config: []string{"segment_writer.lifecycler.ring"}, Pages: []string{"/ring-segment-writer"},
			Costs: []Cost{{
				Runs:   "metastore",
				Effect: "the process also runs a metastore, whose Raft quorum no ring shows",
				Remedy: "keep a majority of the metastores running",
			}},
			Source: "pkg/segmentwriter/service.go, pkg/segmentwriter/client/distributor/distributor.go",
		},
		{
			Name: "store-gateway", Key: "collectors/store-gateway", Kind: AnyReplica, Factor: 1, IgnoresZones: true,
			Serves: Queries,
			Config: []string{"store_gateway.sharding_ring"}, Pages: []string{"/store-gateway/ring"},
			RegistersHTTPPort: true, ReadsWholeRing: true, Unread: []ring.State{ring.Pending, ring.Leaving},
			Costs:  []Cost{unhedged},
			Source: "pkg/storegateway/gateway_ring.go, pkg/querier/store_gateway_querier.go",
		},
		{
			Name: "compactor", Key: "collectors/compactor", Kind: Sharded, Background: "compaction stops",
			Config: []string{"compactor.sharding_ring"}, Pages: []string{"/compactor/ring"}, RegistersHTTPPort: true,
			Source: "pkg/compactor/compactor.go",
		},
		{
			Name: "distributor", Key: "collectors/distributor", Kind: Stateless, Serves: Writes,
			Config: []string{"distributor.ring"}, Pages: []string{"/distributor/ring"}, RegistersHTTPPort: true,
			Source: "pkg/distributor/distributor.go",
		},
		{
			Name: "query-scheduler", Key: "collectors/query-scheduler", Kind: Stateless, Serves: Queries,
			Config: []string{"query_scheduler.ring"}, RegistersHTTPPort: true,
			Costs:  []Cost{unhedged},
			Source: "pkg/scheduler/schedulerdiscovery/ring.go",
		},
		{
			// It elects one exporter, but its instances are the query-frontends, so queries need one of them.
			Name: "overrides-exporter", Key: "collectors/overrides-exporter", Kind: Stateless, Serves: Queries,
			Config: []string{"overrides_exporter.ring"}, Pages: []string{"/overrides-exporter/ring"},
			Source: "pkg/validation/exporter/ring.go, pkg/pyroscope/pyroscope.go",
		},
	},
}
