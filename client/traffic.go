package client

import (
	"context"
	"errors"
	"time"
)

// Traffic counts what tempod or Tempo distributors have received since their start.
type Traffic struct {
	At time.Time
	// Spans were accepted, Refused were not.
	Spans, Refused float64
	// Writes took Seconds in total.
	Writes, Seconds float64
}

// Traffic adds up the metrics of distributors at their base URLs.
func (c *Client) Traffic(ctx context.Context, urls []string) (Traffic, error) {
	t := Traffic{At: c.cfg.Now()}
	all, failed := c.net.Metrics(ctx, urls)
	if err := unreachable(failed); err != nil {
		return t, err // a partial sum would look like a drop of the traffic
	}
	for _, m := range all {
		t.Spans += m.Sum(acceptedSpans)
		t.Refused += refusedSpansIn(m)
		for _, s := range m.Series("tempo_distributor_push_duration_seconds") {
			t.Writes += s.Count
			t.Seconds += s.Sum
		}
	}
	if t.Writes == 0 && t.Spans == 0 && t.Refused == 0 {
		return t, errNoTraffic
	}
	return t, nil
}

// errNoTraffic is returned if no process has the metrics of a distributor.
var errNoTraffic = errors.New("no distributor metrics found")
