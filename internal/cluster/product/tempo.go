package product

import (
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// tempoPoll is the time until queries read a new block: one poll writes the tenant index, and another one reads it.
var tempoPoll = Term{Path: "storage.trace.blocklist_poll", Times: 2}

// tempoLookback is the time for which Tempo's queries read only recent data.
var tempoLookback = Wait{Longest: []Term{
	{Path: "query_frontend.search.query_backend_after"}, {Path: "query_frontend.metrics.query_backend_after"},
}}

// tempoUnregistering returns the cost of an ingester that leaves the ring. Tempo's distributor cancels the third write
// when two have succeeded (modules/distributor/distributor.go), so some traces always have only two copies.
func tempoUnregistering() Cost {
	cost := unregistering("ingester.lifecycler", "traces", andNoExtension)
	cost.NeedsDrain = true
	return cost
}

// tempo describes Grafana Tempo 2 and 3. Its sources are in github.com/grafana/tempo.
var tempo = Product{
	Name: "tempo", Title: "Tempo", Mark: "metrics_generator", Load: tempoLoad, Signs: tempoSigns,
	ConfigPage: "/status/config", HTTPPorts: []int{3200, 3100}, ServesTraces: true,
	Targets:      map[string][]string{"all": {Everything}, "scalable-single-binary": {Everything}},
	BareRings:    []string{"ingester", "compactor"},
	StillServing: stillServing,
	Index: &Index{
		Age:  "tempodb_blocklist_tenant_index_age_seconds",
		Poll: Wait{Plus: []Term{{Path: tempoPoll.Path, Default: 5 * time.Minute}}},
		// A working index is at most one poll old, plus the time that its builder needs to list the bucket.
		Stale: Wait{Longest: []Term{
			{Path: tempoPoll.Path, Times: 3, Default: 5 * time.Minute}, {Default: 20 * time.Second},
		}},
		Fallback: "storage.trace.blocklist_poll_stale_tenant_index", Source: "tempodb/blocklist/poller.go",
		Builders: []string{"compactor", "backend-worker"},
	},
	Traffic: Traffic{
		Writes: Counters{
			All:       Series{Metric: "tempo_distributor_spans_received_total"},
			Failed:    Series{Metric: "tempo_receiver_refused_spans"},
			Succeeded: Series{Metric: "tempo_receiver_accepted_spans"},
			Excused:   Series{"tempo_discarded_spans_total", map[string]string{"reason": "rate_limited|invalid_.*"}},
		},
		// Its counter of failed calls is no evidence: it includes those that are cancelled after the quorum.
		Queries: requests("tempo_request_duration_seconds", ".*api_(v2_)?(traces|search|metrics).*"),
	},
	Components: []Component{
		{Name: "distributor", Serves: Writes, Gossips: true, Source: "cmd/tempo/app/modules.go"},
		{Name: "querier", Serves: Queries, Gossips: true, Source: "cmd/tempo/app/modules.go"},
		frontend("querier.frontend_worker.frontend_address", "cmd/tempo/app/app.go, modules/querier/worker/worker.go"),
	},
	Rings: []Ring{
		{
			Name: "ingester", Key: "collectors/ring", Kind: Quorum, TakesWrites: true, Timeout: 5 * time.Minute,
			Config: []string{"ingester.lifecycler.ring"}, Pages: []string{"/ingester/ring"},
			Storage: storage("storage.trace.wal.path", "ingester.flush_all_on_shutdown"),
			Ingesters: &Ingesters{
				Strategies: []ring.Strategy{ring.Quorum, ring.Unextended}, ExtendWrites: extendWrites, OneOfTwo: true,
				StaysInactive: staysInactive("ingester.lifecycler"),
				WrittenTo:     "tempo_distributor_ingester_appends_total",
				RecentData: Wait{Plus: []Term{
					{Path: "ingester.max_block_duration", Default: 30 * time.Minute},
					{Path: tempoPoll.Path, Times: 2, Default: 5 * time.Minute},
				}},
				TokenDrain: &TokenDrain{
					Flush: "POST /flush", Queue: series("tempo_ingester_flush_queue_length"),
					Attempts: []Series{
						series("tempo_ingester_blocks_flushed_total"), series("tempo_ingester_failed_flushes_total"),
					},
					Unless: []Condition{
						{Path: "querier.query_relevant_ingesters", Is: true},
						{Path: "querier.shuffle_sharding_ingesters_enabled", Is: true},
					},
					Source: "modules/ingester/flush.go, modules/querier/querier.go, and ring/lifecycler.go of dskit",
				},
			},
			Exit: &Exit{
				Shutdown: "POST /shutdown", Finished: serviceEnded,
				// It retries each block until the bucket has it, and a block contains its own index.
				Evidence: Evidence{ExitCode: true, Source: "modules/ingester/flush.go, modules/ingester/ingester.go"},
				Visible: Wait{Longest: []Term{
					{Path: "query_frontend.search.query_backend_after", Default: 15 * time.Minute},
					{Path: tempoPoll.Path, Times: 2, Default: 5 * time.Minute},
				}},
				Source: "modules/ingester/flush.go, cmd/tempo/app/app.go",
			},
			Costs: []Cost{
				tempoUnregistering(),
				{
					Effect: "a killed ingester returns without the traces that it received in its last seconds, " +
						"and lookups can miss them",
					Remedy: "stop it with SIGTERM",
				},
			},
			Source: "modules/ingester/config.go, pkg/ring/ring.go",
		},
		{
			Name: "distributor", Key: "collectors/distributor", Kind: Stateless, Timeout: 5 * time.Minute,
			Serves: Writes,
			Config: []string{"distributor.ring"}, Pages: []string{"/distributor/ring"},
			Source: "modules/distributor/distributor_ring.go",
		},
		{
			Name: "compactor", Key: "collectors/compactor", Kind: Sharded, Background: "compaction and retention stop",
			Config: []string{"compactor.ring"}, Pages: []string{"/compactor/ring"},
			Source: "modules/compactor/compactor.go",
		},
		{
			Name: "backend-worker", Key: "collectors/backend-worker", Kind: Sharded,
			Background: "compaction and retention stop",
			Config:     []string{"backend_worker.ring"}, Pages: []string{"/backend-worker/ring"},
			Source: "modules/backendworker/backendworker.go",
		},
		{
			Name: "metrics-generator", Key: "collectors/metrics-generator", Kind: Sharded,
			Background: "no metrics are generated",
			Config:     []string{"metrics_generator.ring"}, Pages: []string{"/metrics-generator/ring"},
			Costs: []Cost{{
				Effect: "TraceQL metrics of recent spans need every metrics-generator, and fail or lack data while one is down",
				Remedy: "Tempo 3 reads them from live-stores",
			}},
			Source: "modules/generator/generator.go, modules/querier/querier.go",
		},
		{
			Name: "metrics-generator-partitions", Key: "collectors/metrics-generator-partitions", Kind: Sharded,
			Component: "metrics-generator", Partitions: &Partitions{Owners: "metrics-generator"},
			Source: "cmd/tempo/app/modules.go",
		},
		{
			Name: "live-store", Key: "collectors/live-store", Kind: Stateless, TakesWrites: true,
			Config: []string{"live_store.ring"}, Pages: []string{"/live-store/ring"},
			Costs: []Cost{{
				Effect: "queries can miss traces on a live-store that has restarted: the newest traces until it has caught up, " +
					"and, if it was killed, the traces that it received in its last seconds",
				Remedy: "stop it with SIGTERM, and set live_store.readiness_target_lag",
			}},
			// Its request to prepare a downscale fails once the partition is removed, which must come first.
			Exit:   &Exit{Source: "modules/livestore/downscale.go"},
			Source: "modules/livestore/live_store.go, partition_reader.go",
		},
		{
			Name: "livestore-partitions", Key: "collectors/livestore-partitions", Kind: Quorum, Component: "live-store",
			Config: []string{"live_store.partition_ring"}, Pages: []string{"/partition-ring"},
			Partitions: &Partitions{
				Owners: "live-store", Lookback: tempoLookback, NewBlock: Wait{Plus: []Term{tempoPoll}},
				BlockBuilders: true, OwnersAreGroups: true,
			},
			Source: "modules/livestore/live_store.go, modules/querier/querier.go",
		},
		{
			Name: "ingester-partitions", Key: "collectors/ingester-partitions", Kind: Quorum, Component: "ingester",
			Partitions: &Partitions{
				Owners: "ring", Lookback: tempoLookback, NewBlock: Wait{Plus: []Term{tempoPoll}}, BlockBuilders: true,
			},
			Source: "modules/ingester/ingester.go",
		},
	},
}
