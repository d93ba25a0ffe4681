package enginetest

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// tempoConfigs are configurations of a single Tempo 2 and 3. DIR is a folder.
var tempoConfigs = map[string]string{
	"2": `
stream_over_http_enabled: true
distributor: {receivers: {otlp: {protocols: {http: , grpc: }}}, log_received_spans: {enabled: false}}
ingester: {max_block_duration: 5m, trace_idle_period: 10s, max_block_bytes: 1_000_000, lifecycler: {ring: {replication_factor: 1, kvstore: {store: inmemory}}}}
compactor: {ring: {kvstore: {store: inmemory}}, compaction: {block_retention: 48h, compacted_block_retention: 10m}}
querier: {frontend_worker: {frontend_address: "127.0.0.1:9095"}}
storage: {trace: {backend: local, block: {version: vParquet4}, wal: {path: DIR/wal}, local: {path: DIR/blocks}, pool: {max_workers: 100}}}
metrics_generator: {storage: {path: DIR/generator}}
overrides: {metrics_generator_processors: [span-metrics]}
`,
	"3": `
stream_over_http_enabled: true
partition_ring_live_store: true
backend_scheduler: {provider: {compaction: {compaction: {block_retention: 1h}}}}
backend_worker: {backend_scheduler_addr: "127.0.0.1:9095", compaction: {block_retention: 1h}, ring: {kvstore: {store: memberlist}}}
querier: {query_live_store: true}
metrics_generator: {registry: {external_labels: {source: tempo}}, storage: {path: DIR/generator}}
query_frontend: {mcp_server: {enabled: true}}
storage: {trace: {backend: local, blocklist_poll: 5m, wal: {path: DIR/wal}, local: {path: DIR/blocks}}}
overrides: {defaults: {metrics_generator: {processors: [span-metrics, service-graphs], generate_native_histograms: both}}}
usage_report: {reporting_enabled: false}
`}

// TestTempoConfigurations starts tempod with the configurations and arguments of Tempo, and stores and finds a trace.
func TestTempoConfigurations(t *testing.T) {
	t.Parallel()
	for version, text := range tempoConfigs {
		t.Run(version, func(t *testing.T) {
			n := single(t, t.TempDir(), strings.ReplaceAll(text, "DIR", t.TempDir()))
			n.args = append(n.args, "-target=all", "-mem-ballast-size-mbs=1024")
			n.launch()
			n.ready()
			tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "single-tenant", "tempo")
			if err := tr.send(t.Context(), rand.New(rand.NewPCG(3, 4)), 3, 5); err != nil {
				t.Fatal(err)
			}
			a := api{n.http, "single-tenant"}
			for _, trace := range tr.acknowledged() {
				if err := a.isWhole(trace); err != nil {
					t.Error(fmt.Errorf("trace %v: %w", trace, err))
				}
			}
		})
	}
}
