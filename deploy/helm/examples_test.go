package helm

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// An autoscaler whose metric no rule offers, or whose series tempod does not export, silently stays as it is.
func TestAutoscalersUseTheSignalsOfTheRecipe(t *testing.T) {
	read := func(path string) string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	seriesOf := map[string]string{}
	rules := regexp.MustCompile(`seriesQuery: (\w+)\{.*\n.*\n +name: \{as: (\w+)\}`)
	for _, rule := range rules.FindAllStringSubmatch(read("examples/prometheus-adapter.yaml"), -1) {
		seriesOf[rule[2]] = rule[1]
	}
	used := regexp.MustCompile(`metric: \{name: (\w+)\}`).FindAllStringSubmatch(read("examples/autoscaling.yaml"), -1)
	if len(used) == 0 || len(used) != len(seriesOf) {
		t.Fatalf("the autoscalers use %d metrics, and the adapter offers %d", len(used), len(seriesOf))
	}
	for _, metric := range used {
		series := seriesOf[metric[1]]
		for _, page := range []string{"../../docs/reference/metrics.md", "../../docs/recipes/scale.md"} {
			if series == "" || !strings.Contains(read(page), "`"+series+"`") {
				t.Errorf("%s lacks the series %q of the metric %s", page, series, metric[1])
			}
		}
	}
}
