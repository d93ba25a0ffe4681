package product

import (
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// loki describes Grafana Loki 3. Its sources are in github.com/grafana/loki.
var loki = Product{
	Name: "loki", Title: "Loki", Mark: "schema_config", Load: lokiLoad, Signs: lokiSigns,
	ConfigPage: "/config", HTTPPorts: []int{3100},
	Targets: map[string][]string{
		"all": {
			"distributor", "ingester", "pattern-ingester", "query-frontend", "querier", "query-scheduler", "ruler",
			"compactor", "ui", "ingest-limits", "ingest-limits-frontend",
		},
		"write":   {"distributor", "ingester", "pattern-ingester"},
		"read":    {"query-frontend", "querier"},
		"backend": {"query-scheduler", "ruler", "compactor", "index-gateway", "bloom-gateway"},
	},
	StillServing: append([]string{"Pattern Ingester not ready"}, stillServing...),
	Traffic: Traffic{
		Writes: requests("loki_request_duration_seconds", "loki_api_v1_push|api_prom_push|otlp_v1_logs"),
		Calls:  pushes("loki_ingester_client_request_duration_seconds", "/logproto.Pusher/Push"),

		Queries: requests("loki_request_duration_seconds", "loki_api_v1_(query|series|label).*"),
	},
	Components: []Component{
		{Name: "querier", Serves: Queries, Gossips: true, Source: "pkg/loki/loki.go"},
		frontend("frontend_worker.frontend_address", "pkg/loki/loki.go, pkg/querier/worker/worker.go"),
		scheduler("pkg/querier/worker/worker.go"),
		{Name: "index-gateway", Serves: Queries, Optional: true, Source: "pkg/indexgateway/client.go"},
	},
	Rings: []Ring{
		{
			Name: "ingester", Key: "collectors/ring", Kind: Quorum, TakesWrites: true,
			Config: []string{"ingester.lifecycler.ring"}, Pages: []string{"/ring"},
			Storage: storage("ingester.wal.dir", "ingester.wal.flush_on_shutdown",
				Condition{Path: "ingester.wal.enabled", Is: false}).
				withHook(`/ingester/shutdown([?&](flush=true|(delete_ring_tokens|terminate)=\w+))*`),
			Ingesters: &Ingesters{
				Strategies: []ring.Strategy{ring.Unextended}, StallsQueries: true,
				RecentData: Wait{Plus: []Term{
					{Path: "ingester.max_chunk_age", Default: 2 * time.Hour},
					{Default: 15 * time.Minute}, // until the index is uploaded
					{Path: "storage_config.tsdb_shipper.resync_interval", Default: 5 * time.Minute},
				}},
			},
			Exit: &Exit{
				Shutdown: "POST /ingester/shutdown?terminate=false", Finished: serviceEnded, Evidence: lokiUploads,
				Prepare: "POST /ingester/prepare_shutdown", Cancel: "DELETE /ingester/prepare_shutdown",
				Needs: "ingester.shutdown_marker_path", Instead: "POST /ingester/shutdown?terminate=false",
				Visible: Wait{Plus: []Term{
					{Path: "storage_config.tsdb_shipper.resync_interval", Default: 5 * time.Minute},
					{Default: time.Minute}, // the cache of the bucket's listing
				}},
				Source: "pkg/ingester/ingester.go, pkg/storage/stores/shipper/indexshipper/storage/cached_client.go",
			},
			ListsOnly: []Condition{
				{Path: "distributor.ingester_writes_enabled", Is: false, Of: "distributor"},
				{Path: "querier.query_partition_ingesters", Is: true, Of: "querier"},
			},
			Costs:  []Cost{unregistering("ingester.lifecycler", "lines", "")},
			Source: "pkg/ingester/ingester.go, pkg/distributor/distributor.go, pkg/querier/ingester_querier.go",
		},
		{
			Name: "ingester-partitions", Key: "collectors/ingester-partitions-key", Kind: Quorum, Component: "ingester",
			Config: []string{"ingester.kafka_ingestion.partition_ring"}, Pages: []string{"/partition-ring"},
			Partitions: &Partitions{Owners: "ring", SkipsInactive: true, Lookback: Wait{Longest: []Term{
				{Path: "querier.query_ingesters_within", Default: 3 * time.Hour},
			}}},
			Unused: []Condition{
				{Path: "distributor.kafka_writes_enabled", Is: false, Of: "distributor"},
				{Path: "querier.query_partition_ingesters", Is: false, Of: "querier"},
			},
			Source: "pkg/ingester/ingester.go, pkg/querier/ingester_querier.go",
		},
		{
			Name: "distributor", Key: "collectors/distributor", Kind: Stateless, Serves: Writes,
			Config: []string{"distributor.ring"}, Pages: []string{"/distributor/ring"},
			Source: "pkg/distributor/distributor.go",
		},
		{
			Name: "scheduler", Key: "collectors/scheduler", Kind: Elected, Electors: 2, Component: "query-scheduler",
			Serves: Queries,
			Config: []string{"query_scheduler.scheduler_ring"}, Pages: []string{"/scheduler/ring"},
			Costs: []Cost{{
				Effect: "queries that wait in a scheduler can time out when it hangs, stops or loses the election",
				Remedy: "repeat them",
			}},
			Source: "pkg/scheduler/scheduler.go, pkg/util/ring_watcher.go",
		},
		{
			Name: "compactor", Key: "collectors/compactor", Kind: Elected, Background: "compaction and retention stop",
			Config: []string{"compactor.compactor_ring"}, Pages: []string{"/compactor/ring"},
			Source: "pkg/compactor/compactor.go",
		},
		{
			Name: "ruler", Key: "rulers/rulers", Kind: Sharded,
			Config: []string{"ruler.ring"}, Pages: []string{"/ruler/ring"},
			Source: "pkg/ruler/base/ruler.go",
		},
		{
			Name: "index-gateway", Key: "collectors/index-gateway", Kind: AnyReplica, Serves: Queries,
			Config: []string{"index_gateway.ring"}, Pages: []string{"/indexgateway/ring"},
			ReadsWholeRing: true, Unread: []ring.State{ring.Pending, ring.Leaving},
			ListsOnly: []Condition{{Path: "index_gateway.mode", Is: "simple", Of: "querier"}},
			Costs:     []Cost{unhedged},
			Source:    "pkg/indexgateway/client.go",
		},
		{
			Name: "bloom-gateway", Key: "collectors/bloom-gateway", Kind: BestEffort,
			Background: "queries read more chunks",
			Config:     []string{"bloom_gateway.ring"},
			Source:     "pkg/bloomgateway/config.go (until 3.0)",
		},
		{
			Name: "pattern-ingester", Key: "collectors/pattern-ring", Kind: BestEffort, Background: "patterns are lost",
			Config: []string{"pattern_ingester.lifecycler.ring"}, Pages: []string{"/pattern/ring"},
			Source: "pkg/pattern/ingester.go",
		},
		{
			Name: "ui", Key: "collectors/ui", Kind: Membership, Background: "the UI lists no process",
			Config: []string{"ui.ring"}, Pages: []string{"/ui/ring"},
			Source: "pkg/loki/modules.go",
		},
		{
			Name: "ingest-limits", Key: "collectors/ingest-limits", Kind: Stateless,
			Background: "stream limits are not enforced", Pages: []string{"/ingest-limits/ring"},
			Config: []string{"ingest_limits.lifecycler.ring"},
			Source: "pkg/limits/service.go",
		},
		{
			Name: "ingest-limits-frontend", Key: "collectors/ingest-limits-frontend", Kind: Stateless,
			Background: "stream limits are not enforced", Pages: []string{"/ingest-limits-frontend/ring"},
			Config: []string{"ingest_limits_frontend.lifecycler.ring"},
			Source: "pkg/limits/frontend/frontend.go",
		},
		{
			Name: "dataobj-consumer", Key: "collectors/dataobj-consumer", Kind: Stateless,
			Background: "no data objects are built", Pages: []string{"/dataobj-consumer/ring"},
			Config: []string{"dataobj.consumer.lifecycler.ring"},
			Source: "pkg/dataobj/consumer/service.go",
		},
		{
			Name: "dataobj-consumer-partitions", Key: "collectors/dataobj-consumer-partitions-key", Kind: Sharded,
			Pages:     []string{"/dataobj-consumer/partition-ring"},
			Component: "dataobj-consumer", Partitions: &Partitions{Owners: "dataobj-consumer"},
			Source: "pkg/dataobj/consumer/service.go",
		},
	},
}

// lokiUploads describes the evidence of a Loki ingester. Its shutdown retries each chunk until the bucket has it, but
// queries find a chunk only through the index. A process that ends tries once to upload its index, and ignores a
// failure. A process that keeps running builds an index file at every quarter of an hour, and tries each minute to
// upload all files that the bucket lacks. No request makes it do so earlier.
var lokiUploads = Evidence{
	Shown: Series{Metric: lokiIndexUploads.Metric}, Per: "component",
	Goals: []Goal{{
		// Each rotation of the head leads to one build. So this build has a head that was closed after the last chunk.
		Counter: Series{Metric: "loki_tsdb_build_index_attempts_total",
			Labels: map[string]string{"status": "success", "source": "head"}},
		From: Series{Metric: "loki_tsdb_head_rotation_attempts_total", Labels: map[string]string{"status": "success"}},
		More: 1, Waits: "its chunks are uploaded, and it builds their index at the next quarter of an hour",
	}, {
		// The first round of uploads may have begun before the file existed.
		Counter: lokiIndexUploads, From: lokiIndexUploads, More: 2, Waits: "it is uploading its index",
	}},
	Period: 15 * time.Minute, Lag: 3 * time.Minute,
	Source: "pkg/ingester/flush.go, pkg/storage/stores/shipper/indexshipper/tsdb/head_manager.go, " +
		"pkg/storage/stores/shipper/indexshipper/uploads/table_manager.go",
}

var lokiIndexUploads = Series{Metric: "loki_tsdb_shipper_tables_upload_operation_total",
	Labels: map[string]string{"status": "success"}}
