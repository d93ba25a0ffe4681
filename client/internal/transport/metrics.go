package transport

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	prommodel "github.com/prometheus/common/model"

	"github.com/ringctl/ringctl/internal/support/secret"
)

// Metrics are the Prometheus metrics of the process at a base URL.
type Metrics struct {
	URL      string
	families map[string]*dto.MetricFamily
}

// Series is the current value of one series.
type Series struct {
	Labels map[string]string
	// Value is that of a counter or a gauge. A histogram has Count and Sum instead.
	Value, Count, Sum float64
	// Buckets are the counts of a histogram up to each bound.
	Buckets map[float64]float64
}

// Metrics reads the metrics of processes at their base URLs.
func (n *Network) Metrics(ctx context.Context, urls []string) ([]Metrics, Failures) {
	return Each(urls, func(base string) (Metrics, error) {
		body, err := n.Get(ctx, base+"/metrics")
		if err != nil {
			return Metrics{}, err
		}
		return parseMetrics(base, body)
	})
}

// SomeMetrics reads the metrics of one process whose names start with one of the prefixes, and its build information.
// Parsing a whole page takes ten times as long, which matters with a thousand processes.
func (n *Network) SomeMetrics(ctx context.Context, base string, prefixes []string) (Metrics, error) {
	body, err := n.Get(ctx, base+"/metrics")
	if err != nil {
		return Metrics{}, err
	}
	var wanted []byte
	for line := range bytes.Lines(body) {
		name := bytes.TrimPrefix(line, []byte("# TYPE "))
		name = name[:max(bytes.IndexAny(name, "{ "), 0)]
		isWanted := bytes.HasSuffix(name, []byte(buildInfo)) || slices.ContainsFunc(prefixes, func(prefix string) bool {
			return prefix != "" && len(name) >= len(prefix) && string(name[:len(prefix)]) == prefix
		})
		if isWanted {
			wanted = append(wanted, line...)
		}
	}
	return parseMetrics(base, wanted)
}

func parseMetrics(base string, page []byte) (Metrics, error) {
	parser := expfmt.NewTextParser(prommodel.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(page))
	if err != nil {
		return Metrics{}, fmt.Errorf("read %s/metrics: %w", base, err)
	}
	return Metrics{secret.HideInURLs(base), families}, nil
}

// Series returns all series of a metric.
func (m Metrics) Series(name string) []Series {
	var all []Series
	for _, metric := range m.families[name].GetMetric() {
		histogram := metric.GetHistogram()
		s := Series{Labels: map[string]string{}, Value: metric.GetGauge().GetValue(),
			Count: float64(histogram.GetSampleCount()), Sum: histogram.GetSampleSum()}
		if counter := metric.GetCounter(); counter != nil {
			s.Value = counter.GetValue()
		}
		if untyped := metric.GetUntyped(); untyped != nil {
			s.Value = untyped.GetValue()
		}
		if histogram != nil {
			s.Buckets = map[float64]float64{}
		}
		for _, bucket := range histogram.GetBucket() {
			s.Buckets[bucket.GetUpperBound()] = float64(bucket.GetCumulativeCount())
		}
		for _, l := range metric.GetLabel() {
			s.Labels[l.GetName()] = l.GetValue()
		}
		all = append(all, s)
	}
	return all
}

// Sum adds up all series of a counter or a gauge.
func (m Metrics) Sum(name string) (total float64) {
	for _, s := range m.Series(name) {
		total += s.Value
	}
	return total
}

// CounterStarts returns when each series of a counter was created, by the value of a label. Only the protobuf format
// has these times, so the result is empty for a process that does not offer it, or that cannot be read.
func (n *Network) CounterStarts(ctx context.Context, base, name, label string) map[string]time.Time {
	format := expfmt.NewFormat(expfmt.TypeProtoDelim)
	resp, err := n.Do(ctx, http.MethodGet, base+"/metrics", http.Header{"Accept": {string(format)}})
	if err != nil {
		return nil
	}
	defer resp.Body.Close()
	decoder := expfmt.NewDecoder(io.LimitReader(resp.Body, maxPage), expfmt.ResponseFormat(resp.Header))
	var family dto.MetricFamily
	for family.GetName() != name {
		if decoder.Decode(&family) != nil {
			return nil
		}
	}
	starts := map[string]time.Time{}
	for _, metric := range family.GetMetric() {
		created := metric.GetCounter().GetCreatedTimestamp()
		for _, l := range metric.GetLabel() {
			if l.GetName() == label && created != nil {
				starts[l.GetValue()] = created.AsTime()
			}
		}
	}
	return starts
}

// buildInfo ends the name of the metric that has the version of a program.
const buildInfo = "_build_info"

// Release returns the version in the build information of a process; "" if it shows none.
func (m Metrics) Release() string {
	for _, name := range slices.Sorted(maps.Keys(m.families)) {
		isOfProgram := strings.HasSuffix(name, buildInfo) && name != "go_build_info"
		if series := m.Series(name); isOfProgram && len(series) > 0 {
			return OneLine(series[0].Labels["version"])
		}
	}
	return ""
}
