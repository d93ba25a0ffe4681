package assembly

import (
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/ringctl/ringctl/engine/internal/config"
)

// metricName matches the metrics of tempod in expressions.
var metricName = regexp.MustCompile(`\btempo(d|db)?_[a-z0-9_]+`)

// TestChartUsesKnownMetrics finds metrics in alerts, dashboards and examples of the Helm chart that tempod does not have.
func TestChartUsesKnownMetrics(t *testing.T) {
	kafka, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	defer kafka.Close()
	cfg := config.Default(config.TargetAll, t.TempDir())
	cfg.Server.HTTPPort, cfg.Server.GRPCPort, cfg.Memberlist.BindPort = 0, 0, 0
	cfg.Distributor.Receivers.OTLP.Protocols.GRPC.Endpoint, cfg.Distributor.Receivers.OTLP.Protocols.HTTP.Endpoint = "127.0.0.1:0", "127.0.0.1:0"
	cfg.Ingest.Kafka.Address = kafka.ListenAddrs()[0]
	e, err := Open(t.Context(), cfg, slog.New(slog.NewTextHandler(io.Discard, nil)), Process{})
	if err != nil {
		t.Fatal(err)
	}
	defer e.close() //nolint:errcheck // reported by other tests
	known, descs := map[string]bool{}, make(chan *prometheus.Desc)
	go func() {
		e.reg.Describe(descs)
		close(descs)
	}()
	for d := range descs {
		known[metricName.FindString(d.String())] = true
	}
	files, err := filepath.Glob("../../../deploy/helm/examples/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no examples: %v", err)
	}
	for _, file := range append(files, "../../../deploy/helm/tempod/files/alerts.yaml", "../../../deploy/helm/tempod/files/dashboard.json") {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range metricName.FindAllString(string(text), -1) {
			base := strings.TrimSuffix(strings.TrimSuffix(strings.TrimSuffix(name, "_bucket"), "_count"), "_sum")
			if !known[name] && !known[base] {
				t.Errorf("%s uses the metric %s, which does not exist", file, name)
			}
		}
	}
}
