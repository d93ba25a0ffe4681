package demo

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// traffic sends traces to a distributor.
type traffic struct {
	url    string
	second string // tenant beside tenantReplicated
	random *rand.Rand
	// The slow version serves requests from this time on.
	release time.Time
	noisy   atomic.Bool // see [Cluster.ToggleNoise]

	mu      sync.Mutex // held while a trace is sent
	stopped bool
	result  sendResult
}

// sendResult lists what became of the traffic.
type sendResult struct {
	acknowledged []sentTrace
	failed       int
}

type sentTrace struct {
	tenant string
	id     trace.ID
	spans  int
}

// The demo starts with this much past traffic.
const history = 30 * time.Minute

// maxAcknowledged limits the number of traces that are remembered.
const maxAcknowledged = 2000

func newTraffic(endpoint, secondTenant string, seed uint64) *traffic {
	return &traffic{url: "http://" + endpoint + "/v1/traces", second: secondTenant, random: rand.New(rand.NewPCG(seed, 1)),
		release: time.Now().Add(-history / 2)}
}

// run sends traces for both tenants until the context ends or stop is called.
func (t *traffic) run(ctx context.Context, interval time.Duration) {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for tenant, next := tenantReplicated, t.second; t.sendNext(ctx, tenant); tenant, next = next, tenant {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// sendNext sends one trace. It returns false after stop.
func (t *traffic) sendNext(ctx context.Context, tenant string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stopped {
		return false
	}
	next, otlp := t.newTrace(tenant)
	switch err := t.send(ctx, next, otlp); {
	case err != nil:
		t.result.failed++
	case len(t.result.acknowledged) < maxAcknowledged:
		t.result.acknowledged = append(t.result.acknowledged, next)
	}
	return true
}

// stop ends the traffic and returns its result.
func (t *traffic) stop() sendResult {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.stopped = true
	return t.result
}

// send exports a trace. It returns nil if the trace was acknowledged.
func (t *traffic) send(ctx context.Context, s sentTrace, otlp []byte) error {
	_, err := do(ctx, http.MethodPost, t.url, s.tenant, otlp)
	return err
}

// sendHistory sends the traces of the time before the start, so that charts and comparisons have data at once.
func (t *traffic) sendHistory(ctx context.Context, now time.Time) error {
	for minute := now.Add(-history); minute.Before(now); minute = minute.Add(time.Minute) {
		var b trace.Builder
		for second := range time.Duration(60) {
			t.addTrace(&b, minute.Add(second*time.Second))
		}
		otlp := b.Append(nil)
		if err := retryTemporary(ctx, func() error { return t.send(ctx, sentTrace{tenant: Tenant}, otlp) }); err != nil {
			return fmt.Errorf("send earlier traces: %w", err)
		}
	}
	return nil
}

// newTrace generates the trace of a request to the shop that ends about now.
func (t *traffic) newTrace(tenant string) (sentTrace, []byte) {
	var b trace.Builder
	r := t.addTrace(&b, time.Now().Add(-2*time.Second))
	return sentTrace{tenant: tenant, id: r.id, spans: r.spans}, b.Append(nil)
}
