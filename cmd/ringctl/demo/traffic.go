package demo

import (
	"context"
	"encoding/binary"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/trace"
)

// calls lists the services that each service of the traced shop calls.
var calls = map[string][]string{
	"gateway":   {"frontend"},
	"frontend":  {"catalogue", "cart", "checkout", "search"},
	"checkout":  {"cart", "payment", "shipping", "mail"},
	"catalogue": {"catalogue-db"},
	"search":    {"catalogue-db"},
	"cart":      {"cart-cache"},
	"payment":   {"bank"},
	"shipping":  {"quote"},
}

// traffic sends traces to a distributor.
type traffic struct {
	url    string
	second string // tenant beside tenantReplicated
	random *rand.Rand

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

// maxAcknowledged limits the number of traces that are remembered.
const maxAcknowledged = 2000

func newTraffic(endpoint, secondTenant string, seed uint64) *traffic {
	return &traffic{url: "http://" + endpoint + "/v1/traces", second: secondTenant, random: rand.New(rand.NewPCG(seed, 1))}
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

// newTrace generates the trace of one request to the shop.
func (t *traffic) newTrace(tenant string) (sentTrace, []byte) {
	s := sentTrace{tenant: tenant}
	binary.BigEndian.PutUint64(s.id[:8], t.random.Uint64())
	binary.BigEndian.PutUint64(s.id[8:], t.random.Uint64()|1)
	var b trace.Builder
	duration := 40*time.Millisecond + time.Duration(min(t.random.ExpFloat64(), 8)*float64(200*time.Millisecond))
	s.spans = t.addCall(&b, s.id, trace.SpanID{}, "gateway", time.Now().Add(-duration), duration)
	return s, b.Append(nil)
}

// addCall adds the spans of a call to a service, and returns their number.
func (t *traffic) addCall(b *trace.Builder, id trace.ID, parent trace.SpanID, service string, start time.Time, duration time.Duration) int {
	s := trace.Span{TraceID: id, ParentID: parent, Start: uint64(start.UnixNano()), End: uint64(start.Add(duration).UnixNano())}
	binary.BigEndian.PutUint64(s.SpanID[:], t.random.Uint64()|1)
	t.describe(&s, service)
	addSpan(b, service, &s)
	spans := 1
	for i, called := range calls[service] {
		if t.random.IntN(4) == 0 {
			continue
		}
		turn := duration / time.Duration(len(calls[service])) // the calls follow each other
		part := time.Duration(float64(turn) * (0.6 + 0.35*t.random.Float64()))
		spans += t.addCall(b, id, s.SpanID, called, start.Add(time.Duration(i)*turn+(turn-part)/2), part)
	}
	return spans
}
