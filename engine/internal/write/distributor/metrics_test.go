package distributor

import (
	"context"
	"fmt"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/ringctl/ringctl/internal/cluster/spanlog"
)

func TestAnIdleDistributorHasTheSignalOfItsAutoscaler(t *testing.T) {
	if got := testutil.CollectAndCount(newMetrics(prometheus.NewRegistry()).bytes); got != 1 {
		t.Errorf("got %d series of received bytes, want 1", got)
	}
}

func TestWritesToKafkaAreCounted(t *testing.T) {
	m := newKafkaMetrics(prometheus.NewRegistry())
	records := []spanlog.Record{{Value: []byte("one")}, {Value: []byte("three")}}
	m.count(records, nil)
	m.count(records, fmt.Errorf("no acknowledgement: %w", context.DeadlineExceeded))
	got := fmt.Sprint(testutil.ToFloat64(m.records), testutil.ToFloat64(m.bytes),
		testutil.ToFloat64(m.failures.WithLabelValues(reasonTimeout)))
	if got != "4 8 2" {
		t.Errorf("got records, bytes and failures %s, want 4 8 2", got)
	}
}
