package distributor

import (
	"context"
	"errors"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/cluster/spanlog"
)

// kafkaMetrics count the writes to Kafka, under the names that Tempo's alert and its autoscaler read.
type kafkaMetrics struct {
	records, bytes prometheus.Counter
	failures       *prometheus.CounterVec // reason
}

// The reasons why records were not written. Tempo's alert leaves out the first one, because Kafka is not at fault.
const (
	reasonCancelled  = "cancelled-before-producing"
	reasonTimeout    = "timeout"
	reasonBufferFull = "buffer-full"
	reasonTooLarge   = "record-too-large"
	reasonOther      = "other"
)

func newKafkaMetrics(reg prometheus.Registerer) kafkaMetrics {
	m := kafkaMetrics{
		records: prometheus.NewCounter(prometheus.CounterOpts{Name: "tempo_distributor_produce_records_total",
			Help: "Records that were to be written to Kafka."}),
		bytes: prometheus.NewCounter(prometheus.CounterOpts{Name: "tempo_distributor_kafka_write_bytes_total",
			Help: "Bytes of the records that Kafka has acknowledged, before compression."}),
		failures: counter("tempo_distributor_produce_failures_total",
			"Records of the exports that Kafka has not acknowledged.", "reason"),
	}
	reg.MustRegister(m.records, m.bytes, m.failures)
	for _, reason := range []string{reasonCancelled, reasonTimeout, reasonBufferFull, reasonTooLarge, reasonOther} {
		m.failures.WithLabelValues(reason) // rate() misses the first failures of a series that begins with them
	}
	return m
}

// count adds the records of one export, with the error of their write.
func (m kafkaMetrics) count(records []spanlog.Record, err error) {
	m.records.Add(float64(len(records)))
	if err != nil {
		m.failures.WithLabelValues(failureReason(err)).Add(float64(len(records)))
		return
	}
	for _, r := range records {
		m.bytes.Add(float64(len(r.Value)))
	}
}

func failureReason(err error) string {
	switch {
	case errors.Is(err, context.Canceled):
		return reasonCancelled
	case errors.Is(err, context.DeadlineExceeded):
		return reasonTimeout
	case errors.Is(err, spanlog.ErrBusy):
		return reasonBufferFull
	case errors.Is(err, spanlog.ErrTooLarge):
		return reasonTooLarge
	}
	return reasonOther
}
