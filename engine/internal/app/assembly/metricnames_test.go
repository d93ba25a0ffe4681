package assembly

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// metricName matches the metrics of tempod in expressions.
var metricName = regexp.MustCompile(`\btempo(d|db)?_[a-z0-9_]+`)

// TestChartUsesKnownMetrics finds metrics in alerts, dashboards and examples of the Helm chart that tempod does not have.
func TestChartUsesKnownMetrics(t *testing.T) {
	known := describeMetrics(t, runEveryFeature(t))
	files, err := filepath.Glob("../../../../deploy/helm/examples/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no examples: %v", err)
	}
	const chart = "../../../../deploy/helm/tempod/files/"
	for _, file := range append(files, chart+"alerts.yaml", chart+"dashboard.json") {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range metricName.FindAllString(string(text), -1) {
			base := strings.TrimSuffix(strings.TrimSuffix(strings.TrimSuffix(name, "_bucket"), "_count"), "_sum")
			if known[name].help == "" && known[base].help == "" {
				t.Errorf("%s uses the metric %s, which does not exist", file, name)
			}
		}
	}
}
