package bucketio

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/support/querycost"
)

// observer travels in the context of an operation from the scheduler to the transport.
type observer struct {
	metrics   *metrics
	operation string   // label of the requests; empty for their HTTP method
	attempt   *attempt // nil unless the operation is a scheduled read
}

type observerKey struct{}

func (s *Scheduler) observe(ctx context.Context, operation string) context.Context {
	return context.WithValue(ctx, observerKey{}, &observer{metrics: s.metrics, operation: operation})
}

// Transport reports each request of a [Scheduler]'s operations to it, including the pages of a
// listing and the parts of an upload. It passes other requests on unchanged.
func Transport(next http.RoundTripper) http.RoundTripper { return transport{next} }

type transport struct{ next http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	o, ok := r.Context().Value(observerKey{}).(*observer)
	if !ok {
		return t.next.RoundTrip(r)
	}
	began := time.Now()
	response, err := t.next.RoundTrip(r)
	latency, operation, cost := time.Since(began), cmp.Or(o.operation, r.Method), querycost.From(r.Context())
	status, outcome := 0, "error"
	switch {
	case err == nil:
		status, outcome = response.StatusCode, strconv.Itoa(response.StatusCode)
		body := &countedBody{ReadCloser: response.Body, bytes: o.metrics.bytes.WithLabelValues(operation), cost: cost}
		if !isTemporary(status) {
			body.attempt = o.attempt
		}
		body.bytes.Add(float64(max(r.ContentLength, 0)))
		response.Body = body
	case r.Context().Err() != nil:
		outcome = "cancel"
	}
	o.metrics.duration.WithLabelValues(operation, outcome).Observe(latency.Seconds())
	cost.Add(querycost.Cost{Requests: 1, Latency: latency})
	if o.attempt != nil {
		o.attempt.responded(status, err)
	}
	return response, err
}

// countedBody counts the bytes of a response.
type countedBody struct {
	io.ReadCloser
	bytes   prometheus.Counter
	cost    *querycost.Counter
	attempt *attempt // for which the bytes are progress; may be nil
}

func (b *countedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.bytes.Add(float64(n))
	b.cost.Add(querycost.Cost{Bytes: int64(n)})
	if n > 0 && b.attempt != nil {
		b.attempt.progressed()
	}
	return n, err
}
