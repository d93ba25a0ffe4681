// Package metric makes Prometheus metrics whose labels may hold text from outside the process: ids, zones, keys, tenants.
// Prometheus panics on a label value that is not valid UTF-8, so every labelled metric of the engine is made here.
// The functions have the signatures of package prometheus.
package metric

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/support/naming"
)

func variable(names []string) prometheus.ConstrainedLabels {
	labels := make(prometheus.ConstrainedLabels, len(names))
	for i, name := range names {
		labels[i] = prometheus.ConstrainedLabel{Name: name, Constraint: naming.Printable}
	}
	return labels
}

// NewCounterVec returns counters that accept any text as label values.
func NewCounterVec(opts prometheus.CounterOpts, labels []string) *prometheus.CounterVec {
	return prometheus.V2.NewCounterVec(prometheus.CounterVecOpts{CounterOpts: opts, VariableLabels: variable(labels)})
}

// NewGaugeVec returns gauges that accept any text as label values.
func NewGaugeVec(opts prometheus.GaugeOpts, labels []string) *prometheus.GaugeVec {
	return prometheus.V2.NewGaugeVec(prometheus.GaugeVecOpts{GaugeOpts: opts, VariableLabels: variable(labels)})
}

// NewHistogramVec returns histograms that accept any text as label values.
func NewHistogramVec(opts prometheus.HistogramOpts, labels []string) *prometheus.HistogramVec {
	return prometheus.V2.NewHistogramVec(prometheus.HistogramVecOpts{HistogramOpts: opts, VariableLabels: variable(labels)})
}

// NewConst returns a metric with a fixed value, for collectors. It accepts any text as label values.
func NewConst(desc *prometheus.Desc, kind prometheus.ValueType, value float64, labels ...string) prometheus.Metric {
	printable := make([]string, len(labels))
	for i, l := range labels {
		printable[i] = naming.Printable(l)
	}
	return prometheus.MustNewConstMetric(desc, kind, value, printable...)
}
