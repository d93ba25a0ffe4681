package product

import (
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// mimir describes Grafana Mimir, with classic and with ingest storage. Its sources are in github.com/grafana/mimir.
var mimir = Product{
	Name: "mimir", Title: "Mimir", Mark: "activity_tracker", Load: mimirLoad, Signs: blockSigns,
	ConfigPage: "/config", HTTPPorts: []int{8080, 9009, 80},
	Targets: map[string][]string{
		"all": {
			"distributor", "ingester", "querier", "query-frontend", "query-scheduler", "ruler", "store-gateway",
			"compactor",
		},
		"write":   {"distributor", "ingester"},
		"read":    {"query-frontend", "querier"},
		"backend": {"query-scheduler", "ruler", "store-gateway", "compactor", "alertmanager", "overrides-exporter"},
	},
	ChartPrefixes: []string{"multi-zone/", "partition-ingesters/"},
	OtherKeys:     []string{"ha-tracker/"},
	StillServing:  stillServing,
	Traffic: Traffic{
		Writes: requests("cortex_request_duration_seconds", "api_v1_push|otlp_v1_metrics"),
		Calls:  pushes("cortex_ingester_client_request_duration_seconds", "/cortex.Ingester/Push"),

		Queries: requests("cortex_request_duration_seconds", prometheusQueries),
	},
	Components: []Component{
		{Name: "querier", Serves: Queries, Source: "pkg/mimir/modules.go"},
		frontend("frontend_worker.frontend_address", "pkg/mimir/mimir.go, pkg/querier/worker/worker.go"),
		scheduler("pkg/querier/worker/worker.go"),
	},
	Rings: []Ring{
		{
			Name: "ingester", Key: "collectors/ring", Kind: Quorum, TakesWrites: true, ChartTimeout: 10 * time.Minute,
			Config: []string{"ingester.ring"}, Pages: []string{"/ingester/ring"},
			Unread:    []ring.State{ring.Leaving},
			ListsOnly: []Condition{{Path: "ingest_storage.enabled", Is: true}},
			Costs:     []Cost{unregistering("ingester.ring", "samples", "")},
			Storage:   storage("blocks_storage.tsdb.dir", "blocks_storage.tsdb.flush_blocks_on_shutdown"),
			Ingesters: &Ingesters{
				Strategies: []ring.Strategy{ring.Unextended},
				RecentData: blocksQueried(12 * time.Hour),
				ReadOnly:   "POST /ingester/prepare-instance-ring-downscale",
				Writable:   "DELETE /ingester/prepare-instance-ring-downscale",
			},
			Exit: &Exit{
				Prepare: "POST /ingester/prepare-shutdown", Cancel: "DELETE /ingester/prepare-shutdown",
				Visible: blocksQueried(12 * time.Hour),
				// Its shutdown makes one attempt, and its counters miss a failure to reach the bucket. So only a drained
				// ingester has evidence: an empty head, and no block that waits for its upload.
				Evidence: Evidence{Flush: "POST /ingester/flush", Idle: []Series{{Metric: "cortex_ingester_memory_series"},
					{Metric: "cortex_ingester_oldest_unshipped_block_timestamp_seconds"}},
					Source: "pkg/ingester/ingester.go, pkg/ingester/shipper.go"},
				Source: "pkg/api/api.go, pkg/ingester/downscale.go",
			},
			Source: "pkg/ingester/ingester_ring.go, docs/sources/mimir/manage/run-production-environment/scaling-out.md",
		},
		{
			Name: "ingester-partitions", Key: "collectors/ingester-partitions", Kind: Quorum, Component: "ingester",
			Config: []string{"ingester.partition_ring"}, Pages: []string{"/ingester/partition-ring"},
			Partitions: &Partitions{Owners: "ring", SkipsInactive: true, Lookback: Wait{Longest: []Term{
				{Path: "limits.query_ingesters_within", Default: 13 * time.Hour},
				{Path: "querier.query_ingesters_within"},       // until 2.8
				{Path: "blocks_storage.tsdb.retention_period"}, // the lookback of versions before pull request 15721
			}}},
			Source: "pkg/ingester/ingester_partition_ring.go, pkg/distributor/query.go",
		},
		{
			Name: "distributor", Key: "collectors/distributor", Kind: Stateless, ChartTimeout: 4 * time.Minute,
			Serves: Writes,
			Config: []string{"distributor.ring"}, Pages: []string{"/distributor/ring"},
			Source: "pkg/distributor/distributor_ring.go",
		},
		{
			Name: "store-gateway", Key: "collectors/store-gateway", Kind: AnyReplica, ChartTimeout: 10 * time.Minute,
			Serves: Queries,
			Config: []string{"store_gateway.sharding_ring"}, Pages: []string{"/store-gateway/ring"},
			Exit: &Exit{
				Prepare: "POST /store-gateway/prepare-shutdown", Cancel: "DELETE /store-gateway/prepare-shutdown",
				Visible: storeGatewaySync, Source: "pkg/storegateway/gateway_prepare_shutdown_http.go",
			},
			Source: "pkg/storegateway/gateway_ring.go",
		},
		{
			Name: "compactor", Key: "collectors/compactor", Kind: Sharded, ChartTimeout: 4 * time.Minute,
			Background: "compaction stops",
			Config:     []string{"compactor.sharding_ring"}, Pages: []string{"/compactor/ring"},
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
			Name: "query-scheduler", Key: "collectors/query-scheduler", Kind: Stateless, Serves: Queries,
			Config: []string{"query_scheduler.ring"}, Pages: []string{"/query-scheduler/ring"},
			Source: "pkg/scheduler/schedulerdiscovery/ring.go",
		},
		{
			Name: "querier", Key: "collectors/querier", Kind: Stateless, Serves: Queries,
			Config: []string{"querier.ring"}, Pages: []string{"/querier/ring"},
			Source: "pkg/querier/querier_ring.go",
		},
		{
			Name: "overrides-exporter", Key: "collectors/overrides-exporter", Kind: Elected,
			Background: "limits are not exported",
			Config:     []string{"overrides_exporter.ring"}, Pages: []string{"/overrides-exporter/ring"},
			Source: "pkg/util/validation/exporter/ring.go",
		},
		{
			Name: "usage-tracker", Key: "collectors/usage-tracker-instances", Kind: Stateless,
			Config: []string{"usage_tracker.instance_ring"},
			Source: "pkg/usagetracker/tracker_instance_ring.go",
		},
		{
			Name: "usage-tracker-partitions", Key: "collectors/usage-tracker-partitions", Kind: Quorum,
			Component: "usage-tracker", Partitions: &Partitions{Owners: "usage-tracker-instances"},
			Source: "pkg/usagetracker/tracker_partition_ring.go",
		},
	},
}
