package transport

import (
	"bytes"
	"context"
	"fmt"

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
}

// Metrics reads the metrics of processes at their base URLs.
func (n *Network) Metrics(ctx context.Context, urls []string) ([]Metrics, Failures) {
	return Each(urls, func(base string) (Metrics, error) {
		body, err := n.Get(ctx, base+"/metrics")
		if err != nil {
			return Metrics{}, err
		}
		parser := expfmt.NewTextParser(prommodel.UTF8Validation)
		families, err := parser.TextToMetricFamilies(bytes.NewReader(body))
		if err != nil {
			return Metrics{}, fmt.Errorf("read %s/metrics: %w", base, err)
		}
		return Metrics{secret.HideInURLs(base), families}, nil
	})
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
