package helm

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"
)

// spansPerTrace is the size of each trace that load sends.
const spansPerTrace = 3

// load sends traces of one tenant at a steady rate, as an OpenTelemetry SDK does, and remembers those that were acknowledged.
// Meanwhile it reads acknowledged traces back.
type load struct {
	tenant        string // empty: none
	receiver, api string // base URLs
	http          *http.Client
	cancel        context.CancelFunc
	running       sync.WaitGroup

	mu      sync.Mutex
	acked   []string // trace IDs in order of their acknowledgement
	ackedAt []time.Time
	errs    []error // exports that failed after all retries, and complete responses without acknowledged spans
	step    stepCounts
}

// stepCounts describes what a sender notices of one operation.
type stepCounts struct {
	acked, retried, failed int
	longest                time.Duration // of an export with its retries
	read, partial, wrong   int
	missing                error // why the last partial read was partial
	refused                error // why the last attempt that failed did not export its trace
}

// startLoad sends until stop is called. Each sender exports about five traces per second.
func startLoad(t *testing.T, client *http.Client, tenant, receiver, api string, senders int) *load {
	ctx, cancel := context.WithCancel(t.Context())
	l := &load{tenant: tenant, receiver: receiver, api: api, cancel: cancel, http: client}
	for range senders {
		l.running.Go(func() { l.every(ctx, 200*time.Millisecond, l.send) })
	}
	l.running.Go(func() { l.every(ctx, 300*time.Millisecond, l.readRandom) })
	t.Cleanup(l.stop)
	return l
}

func (l *load) stop() {
	l.cancel()
	l.running.Wait()
}

func (l *load) every(ctx context.Context, interval time.Duration, f func(context.Context)) {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			f(context.WithoutCancel(ctx))
		}
	}
}

// retryFor is the time for which an SDK repeats an export.
const retryFor = time.Minute

// send exports one trace. Like an SDK it repeats an export that got no response or was asked to come back.
func (l *load) send(ctx context.Context) {
	id := make([]byte, 16)
	for i := range id {
		id[i] = byte(rand.Uint32())
	}
	body := export(hex.EncodeToString(id), time.Now())
	began := time.Now()
	var refused error
	ctx, cancel := context.WithTimeout(ctx, retryFor)
	defer cancel()
	err := retry(ctx, 100*time.Millisecond, func() error {
		_, err := l.do(ctx, http.MethodPost, l.receiver+"/v1/traces", body)
		refused = cmp.Or(err, refused)
		return err
	})
	l.mu.Lock()
	defer l.mu.Unlock()
	l.step.longest = max(l.step.longest, time.Since(began))
	if refused != nil {
		l.step.retried++
		l.step.refused = refused
	}
	if err != nil {
		l.step.failed++
		l.errs = append(l.errs, fmt.Errorf("export: %w", err))
		return
	}
	l.step.acked++
	l.acked, l.ackedAt = append(l.acked, hex.EncodeToString(id)), append(l.ackedAt, time.Now())
}

// retry repeats f with growing pauses until it returns nil or ctx ends, and returns its last error.
func retry(ctx context.Context, pause time.Duration, f func() error) error {
	for {
		err := f()
		if err == nil {
			return nil
		}
		timer := time.NewTimer(pause)
		select {
		case <-ctx.Done():
			timer.Stop()
			return err
		case <-timer.C:
			pause = min(2*pause, 5*time.Second)
		}
	}
}

// statusError is a response with another status than 200.
type statusError struct {
	code int
	text string
}

func (e *statusError) Error() string { return fmt.Sprintf("status %d: %s", e.code, e.text) }

func (l *load) do(ctx context.Context, method, url string, body []byte) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	if l.tenant != "" {
		r.Header.Set("X-Scope-OrgID", l.tenant)
	}
	resp, err := l.http.Do(r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = &statusError{resp.StatusCode, string(text)}
	}
	return text, err
}

// export returns an OTLP request with one trace in JSON.
func export(traceID string, at time.Time) []byte {
	var spans []string
	for i := range spansPerTrace {
		spans = append(spans, fmt.Sprintf(`{"traceId":%q,"spanId":"%s%02x","name":"step %d","kind":1,"startTimeUnixNano":"%d","endTimeUnixNano":"%d"}`,
			traceID, traceID[:14], i+1, i, at.UnixNano(), at.Add(time.Millisecond).UnixNano()))
	}
	return fmt.Appendf(nil, `{"resourceSpans":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"load"}}]},"scopeSpans":[{"spans":[%s]}]}]}`,
		strings.Join(spans, ","))
}

// readRandom checks a random trace that was acknowledged at least a second ago.
func (l *load) readRandom(ctx context.Context) {
	l.mu.Lock()
	n := len(l.acked)
	for n > 0 && time.Since(l.ackedAt[n-1]) < time.Second {
		n--
	}
	if n == 0 {
		l.mu.Unlock()
		return
	}
	id := l.acked[rand.IntN(n)]
	l.mu.Unlock()
	err := l.find(ctx, id)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.step.read++
	var wrong wrongResult
	switch {
	case errors.As(err, &wrong):
		l.step.wrong++
		l.errs = append(l.errs, err)
	case err != nil:
		l.step.partial++
		l.step.missing = err
	}
}

// wrongResult is a complete response that lacks acknowledged spans.
type wrongResult string

func (w wrongResult) Error() string { return string(w) }

// find returns nil if the trace has all its spans, and a wrongResult if a response that claims to be complete does not.
func (l *load) find(ctx context.Context, id string) error {
	text, err := l.do(ctx, http.MethodGet, l.api+"/api/v2/traces/"+id, nil)
	var status *statusError
	if errors.As(err, &status) && status.code == http.StatusNotFound {
		return wrongResult(fmt.Sprintf("trace %s of tenant %q was not found", id, l.tenant))
	}
	if err != nil {
		return fmt.Errorf("find %s: %w", id, err)
	}
	var found struct {
		Status  string `json:"status"`
		Message string `json:"message"`
	}
	if err := json.Unmarshal(text, &found); err != nil {
		return err
	}
	if spans := strings.Count(string(text), `"startTimeUnixNano"`); spans != spansPerTrace {
		err := fmt.Errorf("trace %s of tenant %q has %d of %d spans %s", id, l.tenant, spans, spansPerTrace, found.Message)
		if found.Status != "PARTIAL" {
			return wrongResult(err.Error())
		}
		return err
	}
	return nil
}

// next returns the counts since the last call.
func (l *load) next() stepCounts {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := l.step
	l.step = stepCounts{}
	return c
}

// awaitAcks waits until so many traces were acknowledged since the last call of next.
func (l *load) awaitAcks(t *testing.T, n int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	err := retry(ctx, 50*time.Millisecond, func() error {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.step.acked < n {
			return fmt.Errorf("%d of %d traces of tenant %q are acknowledged: %w", l.step.acked, n, l.tenant, errors.Join(l.errs...))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// verify stops the load and fails the test unless every export succeeded, every response was right, and every acknowledged
// span is found.
func (l *load) verify(t *testing.T) {
	t.Helper()
	l.stop()
	var mu sync.Mutex
	var checks sync.WaitGroup
	missing, ids := 0, make(chan string)
	for range 8 {
		checks.Go(func() {
			for id := range ids {
				ctx, cancel := context.WithTimeout(t.Context(), patience)
				if err := retry(ctx, 200*time.Millisecond, func() error { return l.find(ctx, id) }); err != nil {
					mu.Lock()
					if missing++; missing <= 5 {
						t.Error(err)
					}
					mu.Unlock()
				}
				cancel()
			}
		})
	}
	for _, id := range l.acked {
		ids <- id
	}
	close(ids)
	checks.Wait()
	t.Logf("tenant %q: %d traces acknowledged, %d of them missing at the end", l.tenant, len(l.acked), missing)
	if len(l.acked) == 0 {
		t.Error("no export was acknowledged")
	}
	for i, err := range l.errs {
		if i == 10 {
			t.Errorf("and %d more", len(l.errs)-i)
			break
		}
		t.Error(err)
	}
}
