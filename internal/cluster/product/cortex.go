package product

import (
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// ReadOnlyState is Cortex's state READONLY. Such an instance is read, and replaced in writes, like an ACTIVE one with
// the read-only flag in the other products.
const (
	ReadOnlyState     ring.State = 5
	ReadOnlyStateName            = "READONLY"
)

// cortex describes Cortex. Its sources are in github.com/cortexproject/cortex.
var cortex = Product{
	Name: "cortex", Title: "Cortex", KeysOf: "mimir", Mark: "blocks_storage", Load: cortexLoad, Signs: blockSigns,
	ConfigPage: "/config", HTTPPorts: []int{8080, 9009, 80}, NoLabel: true, NoCodecs: true,
	Targets: map[string][]string{"all": {
		"distributor", "ingester", "querier", "query-frontend", "ruler", "store-gateway", "compactor", "alertmanager",
	}},
	OtherKeys:    []string{"ha-tracker/"},
	StillServing: stillServing,
	Traffic: Traffic{
		Writes: requests("cortex_request_duration_seconds", "api_v1_push|api_prom_push|api_v1_otlp_v1_metrics"),
		Calls: Counters{
			All:      Series{Metric: "cortex_distributor_ingester_appends_total"},
			Failed:   Series{"cortex_distributor_ingester_append_failures_total", map[string]string{"status": "5xx"}},
			Instance: "ingester",
		},
		Queries: requests("cortex_request_duration_seconds", prometheusQueries),
	},
	Components: []Component{
		{Name: "querier", Serves: Queries, Source: "pkg/cortex/modules.go"},
		frontend("frontend_worker.frontend_address", "pkg/cortex/cortex.go, pkg/querier/worker/worker.go"),
		scheduler("pkg/querier/worker/worker.go"),
	},
	Rings: []Ring{
		{
			Name: "ingester", Key: "collectors/ring", Kind: Quorum, TakesWrites: true,
			Config: []string{"ingester.lifecycler.ring"}, Pages: []string{"/ingester/ring", "/ring"},
			Storage: storage("blocks_storage.tsdb.dir", "blocks_storage.tsdb.flush_blocks_on_shutdown").
				withHook("/shutdown"),
			Ingesters: &Ingesters{
				Strategies: []ring.Strategy{ring.FactorMajority, ring.Unextended}, ExtendWrites: extendWrites,
				RecentData: Wait{
					// A block of two hours is cut after three.
					Longest: []Term{{Path: "querier.query_store_after"}, {Default: 3 * time.Hour}},
					Plus: []Term{
						{Path: "blocks_storage.bucket_store.sync_interval", Default: 15 * time.Minute},
						{Path: "compactor.cleanup_interval", Default: 15 * time.Minute},
					},
				},
				ReadOnly: "POST /ingester/mode?mode=READONLY", Writable: "POST /ingester/mode?mode=ACTIVE",
			},
			Exit: &Exit{
				Shutdown: "POST /ingester/shutdown", Finished: serviceEnded, Visible: blocksQueried(0),
				Evidence: cortexUploads, Source: "pkg/ingester/ingester.go, pkg/cortex/cortex.go",
			},
			Costs:  []Cost{unregistering("ingester.lifecycler", "samples", andNoExtension)},
			Source: "pkg/ring/replication_strategy.go, pkg/ring/lifecycler.go",
		},
		{
			Name: "distributor", Key: "collectors/distributor", Kind: Stateless, Serves: Writes,
			Config: []string{"distributor.ring"}, Pages: []string{"/distributor/ring"},
			Source: "pkg/distributor/distributor_ring.go",
		},
		{
			Name: "store-gateway", Key: "collectors/store-gateway", Kind: AnyReplica, Serves: Queries,
			Config: []string{"store_gateway.sharding_ring"}, Pages: []string{"/store-gateway/ring"},
			Costs:  []Cost{unhedged},
			Exit:   &Exit{Visible: storeGatewaySync, Source: "pkg/api/api.go"}, // it has no request for this
			Source: "pkg/storegateway/gateway_ring.go, pkg/querier/blocks_store_queryable.go",
		},
		{
			Name: "compactor", Key: "collectors/compactor", Kind: Sharded, Background: "compaction stops",
			Config: []string{"compactor.sharding_ring"}, Pages: []string{"/compactor/ring"},
			Source: "pkg/compactor/compactor_ring.go",
		},
		{
			Name: "ruler", Key: "rulers/ring", Suffix: "rulers/ring", Kind: Sharded,
			Config: []string{"ruler.ring"}, Pages: []string{"/ruler/ring"},
			Source: "pkg/ruler/ruler_ring.go",
		},
		{
			Name: "alertmanager", Key: "alertmanagers/alertmanager", Kind: AnyReplica,
			Config: []string{"alertmanager.sharding_ring"}, Pages: []string{"/multitenant_alertmanager/ring"},
			Source: "pkg/alertmanager/alertmanager_ring.go, multitenant.go",
		},
		{
			Name: "parquet-converter", Key: "collectors/parquet-converter", Kind: Sharded,
			Background: "blocks are not converted",
			Config:     []string{"parquet_converter.ring"},
			Source:     "pkg/parquetconverter/converter_ring.go",
		},
	},
}

// cortexUploads describes the evidence of a Cortex ingester. Its shutdown turns the head of each tenant into blocks,
// which contain their index, and makes one attempt to upload them. A failure shows only in the counters.
var cortexUploads = Evidence{
	Shown: cortexFailedCompactions,
	Goals: []Goal{{Counter: cortexSyncs, From: cortexSyncs, MoreOf: Series{Metric: "cortex_ingester_memory_users"}}},
	Failures: []Series{cortexFailedCompactions, {Metric: "cortex_ingester_shipper_dir_sync_failures_total"},
		{Metric: "cortex_ingester_shipper_upload_failures_total"}},
	Source: "pkg/ingester/ingester.go, pkg/ingester/metrics.go, and pkg/shipper/shipper.go of Thanos",
}

var (
	cortexFailedCompactions = Series{Metric: "cortex_ingester_tsdb_compactions_failed_total"}
	cortexSyncs             = Series{Metric: "cortex_ingester_shipper_dir_syncs_total"}
)
