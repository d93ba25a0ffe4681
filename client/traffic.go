package client

import (
	"context"
	"errors"
	"time"

	dto "github.com/prometheus/client_model/go"
)

// Traffic counts what tempod or Tempo distributors have received since their start.
type Traffic struct {
	At time.Time
	// Spans were accepted, Refused were not.
	Spans, Refused float64
	// Writes took Seconds in total.
	Writes, Seconds float64
}

// errNoTraffic is returned if no process has the metrics of a distributor.
var errNoTraffic = errors.New("no distributor metrics found")

// Traffic adds up the metrics of distributors at their base URLs.
func (c *Client) Traffic(ctx context.Context, urls []string) (Traffic, error) {
	t := Traffic{At: c.cfg.Now()}
	all, err := queryServers(urls, func(base string) ([]map[string]*dto.MetricFamily, error) {
		families, err := c.metrics(ctx, base)
		return []map[string]*dto.MetricFamily{families}, err
	})
	if err != nil {
		return t, err // a partial sum would look like a drop of the traffic
	}
	for _, families := range all {
		t.Spans += sum(families["tempo_receiver_accepted_spans"])
		t.Refused += sum(families["tempo_receiver_refused_spans"])
		for _, m := range families["tempo_distributor_push_duration_seconds"].GetMetric() {
			t.Writes += float64(m.GetHistogram().GetSampleCount())
			t.Seconds += m.GetHistogram().GetSampleSum()
		}
	}
	if t.Writes == 0 && t.Spans == 0 && t.Refused == 0 {
		return t, errNoTraffic
	}
	return t, nil
}

// sum adds up all series of a metric.
func sum(f *dto.MetricFamily) (total float64) {
	for _, m := range f.GetMetric() {
		total += value(m)
	}
	return total
}
