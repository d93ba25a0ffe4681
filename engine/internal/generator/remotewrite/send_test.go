package remotewrite

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	dto "github.com/prometheus/client_model/go"

	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// manySeries returns collection n with a number of series.
func manySeries(n, series int) *Samples {
	s := collection(n)
	family, counter := s.Families[0], s.Families[0].Metric[0].Counter
	family.Metric = nil
	s.Labels = map[string]string{"service": "checkout", "span_kind": "SPAN_KIND_SERVER", "status_code": "STATUS_CODE_OK"}
	for i := range series {
		label := &dto.LabelPair{Name: new("span_name"), Value: new(strconv.Itoa(i))}
		family.Metric = append(family.Metric, &dto.Metric{Counter: counter, Label: []*dto.LabelPair{label}})
	}
	return s
}

// slowNetwork passes requests to a handler after a second.
type slowNetwork struct{ http.Handler }

func (n slowNetwork) RoundTrip(r *http.Request) (*http.Response, error) {
	time.Sleep(time.Second)
	w := httptest.NewRecorder()
	n.ServeHTTP(w, r)
	return w.Result(), nil
}

// drain sends collections of 20 requests each in virtual time, and returns how long that took.
func drain(t *testing.T, to *receiver, collections int, change func(*QueueConfig)) (*Writer, time.Duration) {
	t.Helper()
	w := open(t, t.TempDir(), "http://127.0.0.1/", func(c *Config) {
		c.FlushDeadline, c.Endpoints[0].Queue.MaxSamplesPerSend = time.Minute, 1
		change(&c.Endpoints[0].Queue)
	})
	w.clients[0].Transport = slowNetwork{to}
	for n := range collections {
		if err := w.Append("team-a", manySeries(n, 20)); err != nil {
			t.Fatal(err)
		}
	}
	began := time.Now()
	run(t, w, func() {})
	return w, time.Since(began)
}

func TestShardsKeepCollectionsInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var r receiver
		_, took := drain(t, &r, 3, func(q *QueueConfig) { q.MaxShards = 8 })
		if took != 9*time.Second || len(r.values) != 60 || !slices.IsSorted(r.values) {
			t.Errorf("received %v in %s, want 60 ascending samples in 9 round trips", r.values, took)
		}
	})
}

func TestQueueSettingsEndRetries(t *testing.T) {
	for reason, change := range map[string]func(*QueueConfig){
		"refused": func(q *QueueConfig) { q.RetryOn429 = new(false) },
		"too_old": func(q *QueueConfig) { q.SampleAgeLimit = tenant.Duration(5 * time.Second) },
	} {
		synctest.Test(t, func(t *testing.T) {
			w, _ := drain(t, &receiver{status: http.StatusTooManyRequests}, 1, change)
			if got := testutil.ToFloat64(w.metrics.dropped.WithLabelValues("team-a", reason)); got != 20 {
				t.Errorf("%v requests were dropped as %s, want 20", got, reason)
			}
		})
	}
}

// BenchmarkMillionSeries encodes, queues and sends one collection to a receiver that responds after 250 ms.
func BenchmarkMillionSeries(b *testing.B) {
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		time.Sleep(250 * time.Millisecond)
	}))
	defer server.Close()
	e, samples := DefaultEndpoint(), manySeries(1, 1_000_000)
	e.URL = server.URL
	cfg := Config{Dir: b.TempDir(), Endpoints: []EndpointConfig{e}, FlushDeadline: time.Hour, Headers: func(string) map[string]string { return nil }}
	w, err := Open(cfg, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		b.Fatal(err)
	}
	flush, cancel := context.WithCancel(b.Context())
	cancel()
	for b.Loop() {
		if err := errors.Join(w.Append("a", samples), w.Run(flush)); err != nil {
			b.Fatal(err)
		}
	}
	sent := testutil.ToFloat64(w.metrics.sent.WithLabelValues("a")) * float64(e.Queue.MaxSamplesPerSend)
	b.ReportMetric(sent/b.Elapsed().Minutes(), "series/min")
}
