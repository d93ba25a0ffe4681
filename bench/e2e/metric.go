//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// sample is one series of a counter or a gauge.
type sample struct {
	labels map[string]string
	value  float64
}

// metric returns the series of a metric of one process.
func (s *server) metric(ctx context.Context, name string) (samples []sample, err error) {
	status, body, err := s.get(ctx, "/metrics", "")
	if err != nil || status != http.StatusOK {
		return nil, errors.Join(err, fmt.Errorf("the metrics have the status %d", status))
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(body))
	for _, m := range families[name].GetMetric() {
		labels := map[string]string{}
		for _, l := range m.GetLabel() {
			labels[l.GetName()] = l.GetValue()
		}
		samples = append(samples, sample{labels, m.GetCounter().GetValue() + m.GetGauge().GetValue()})
	}
	return samples, err
}

// blocksDueForMerges returns the number of blocks that wait for a merge or are in one.
func (s *server) blocksDueForMerges(ctx context.Context) (blocks int, err error) {
	for _, worker := range s.running("all", "backend-worker") {
		samples, err := worker.metric(ctx, "tempodb_compaction_outstanding_blocks")
		if err != nil {
			return 0, err
		}
		for _, tenant := range samples {
			blocks += int(tenant.value)
		}
	}
	return blocks, nil
}
