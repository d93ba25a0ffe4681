package spanlog

import (
	"errors"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/support/metric"
)

// Lag reports how far consumer groups are behind, under the names of Tempo's metrics. All consumers of a process share the
// two metrics. Safe for concurrent use.
type Lag struct{ records, seconds *prometheus.GaugeVec }

// NewLag registers the metrics, unless another consumer of this process did.
func NewLag(reg prometheus.Registerer) *Lag {
	labels := []string{"group", "partition"}
	gauge := func(name, help string) *prometheus.GaugeVec {
		g := metric.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, labels)
		err := reg.Register(g)
		var have prometheus.AlreadyRegisteredError
		if errors.As(err, &have) {
			return have.ExistingCollector.(*prometheus.GaugeVec)
		}
		if err != nil {
			panic(err) // another metric has this name
		}
		return g
	}
	return &Lag{gauge("tempo_ingest_group_partition_lag", "Records of a partition that a consumer group has not processed."),
		gauge("tempo_ingest_group_partition_lag_seconds",
			"Age of the records that a consumer group processes now, 0 if it has processed all. "+
				"The wait of a block-builder for a long section does not count.")}
}

// Set reports the lag of a group in records, and the timestamp of the record that it processes now. Zero: unknown.
func (l *Lag) Set(group string, partition int32, records int64, current time.Time) {
	p, age := strconv.Itoa(int(partition)), 0.0
	if records > 0 && current.Unix() > 0 {
		age = max(0, time.Since(current).Seconds())
	}
	l.records.WithLabelValues(group, p).Set(float64(max(0, records)))
	l.seconds.WithLabelValues(group, p).Set(age)
}

// Forget removes a partition that this process no longer reads.
func (l *Lag) Forget(group string, partition int32) {
	p := strconv.Itoa(int(partition))
	l.records.DeleteLabelValues(group, p)
	l.seconds.DeleteLabelValues(group, p)
}
