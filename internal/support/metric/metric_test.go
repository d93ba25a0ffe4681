package metric

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func TestAnyTextIsALabel(t *testing.T) {
	reg := prometheus.NewRegistry()
	counter := NewCounterVec(prometheus.CounterOpts{Name: "c"}, []string{"id"})
	gauge := NewGaugeVec(prometheus.GaugeOpts{Name: "g"}, []string{"id"})
	histogram := NewHistogramVec(prometheus.HistogramOpts{Name: "h"}, []string{"id"})
	reg.MustRegister(counter, gauge, histogram)
	for _, id := range []string{"", "x\xff", "\x1b[2J", strings.Repeat("é", 1<<20)} {
		counter.WithLabelValues(id).Inc()
		gauge.With(prometheus.Labels{"id": id}).Set(1)
		histogram.WithLabelValues(id).Observe(1)
		NewConst(prometheus.NewDesc("d", "", []string{"id"}, nil), prometheus.GaugeValue, 1, id)
	}
	if _, err := reg.Gather(); err != nil {
		t.Fatal(err)
	}
}

// Every labelled metric of the engine is made by this package.
func TestNobodyElseMakesLabels(t *testing.T) {
	testsize.NotShort(t)
	direct := regexp.MustCompile(`(prometheus|promauto|f)\.(New(Counter|Gauge|Histogram|Summary)Vec|(Must)?NewConstMetric)\(`)
	check := func(path string, d fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := os.ReadFile(path)
		if found := direct.Find(text); found != nil {
			t.Errorf("%s calls %s: use package metric", path, found)
		}
		return err
	}
	for _, root := range []string{"../../../engine", "../../cluster", "../../spans"} {
		if err := filepath.WalkDir(root, check); err != nil {
			t.Fatal(err)
		}
	}
}
