package remotewrite

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	writev2 "github.com/prometheus/client_golang/exp/api/remote/genproto/v2"
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/config"

	"github.com/klauspost/compress/s2"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"
)

// receiver takes remote-write requests, or answers with a status.
type receiver struct {
	mu      sync.Mutex
	status  int
	values  []float64 // of the series "x", in the order of arrival
	headers http.Header
	arrived chan struct{}
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.headers = req.Header
	select {
	case r.arrived <- struct{}{}:
	default:
	}
	if r.status != 0 {
		w.WriteHeader(r.status)
		return
	}
	packed, err := io.ReadAll(req.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	b, err := s2.Decode(nil, packed)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	var m writev2.Request
	if err := m.UnmarshalVT(b); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	for _, ts := range m.Timeseries {
		for _, s := range ts.Samples {
			r.values = append(r.values, s.Value)
		}
	}
	w.Header().Set("X-Prometheus-Remote-Write-Samples-Written", "1")
}

func (r *receiver) set(status int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.status = status
}

func open(t *testing.T, dir, url string, change func(*Config)) *Writer {
	t.Helper()
	e := DefaultEndpoint()
	e.URL, e.ProtobufMessage, e.Queue.MinBackoff, e.Queue.MaxBackoff = url, "io.prometheus.write.v2.Request", time.Millisecond, 5*time.Millisecond
	e.Headers = map[string]config.Secret{"X-Cluster": "one"}
	cfg := Config{Dir: dir, Endpoints: []EndpointConfig{e}, QueueBytes: 1 << 20, FlushDeadline: 50 * time.Millisecond, TenantHeader: true,
		Headers: func(string) map[string]string { return map[string]string{"X-Team": "a"} }}
	if change != nil {
		change(&cfg)
	}
	w, err := Open(cfg, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// run runs the writer while f does, and returns when both have ended.
func run(t *testing.T, w *Writer, f func()) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- w.Run(ctx) }()
	f()
	stop()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
}

var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// collection returns the samples of collection n: a counter with the value n.
func collection(n int) *Samples {
	now := start.Add(time.Duration(n) * time.Minute)
	c := &dto.Counter{Value: proto.Float64(float64(n)), CreatedTimestamp: timestamppb.New(start.Add(-time.Hour))}
	return &Samples{Time: now, Since: now.Add(-time.Minute), Families: []*dto.MetricFamily{{Name: proto.String("x"), Type: dto.MetricType_COUNTER.Enum(), Metric: []*dto.Metric{{Counter: c}}}}}
}

func push(t *testing.T, w *Writer, from, to int) {
	t.Helper()
	for n := from; n <= to; n++ {
		if err := w.Append("team-a", collection(n)); err != nil {
			t.Fatal(err)
		}
	}
}

// TestOutageLosesNothing lets the receiver fail while samples come and the writer restarts.
func TestOutageLosesNothing(t *testing.T) {
	r := &receiver{arrived: make(chan struct{}, 1)}
	s := httptest.NewServer(r)
	defer s.Close()
	dir := t.TempDir()
	w := open(t, dir, s.URL, nil)
	run(t, w, func() { push(t, w, 1, 3) })
	r.set(http.StatusServiceUnavailable)
	<-r.arrived
	w = open(t, dir, s.URL, nil)
	run(t, w, func() {
		push(t, w, 4, 6)
		<-r.arrived
	})
	r.set(0)
	w = open(t, dir, s.URL, func(c *Config) { c.FlushDeadline = time.Minute })
	run(t, w, func() { push(t, w, 7, 7) })
	r.values = slices.Compact(r.values) // a shutdown may cut off an answer; the same sample again changes nothing
	for i, v := range r.values {
		if v != float64(i+1) {
			t.Fatalf("received %v, want 1 to 7 in order", r.values)
		}
	}
	if len(r.values) != 7 {
		t.Fatalf("received %v, want 1 to 7", r.values)
	}
	for name, want := range map[string]string{"X-Cluster": "one", "X-Team": "a", "X-Scope-OrgID": "team-a", "User-Agent": "tempod"} {
		if got := r.headers.Get(name); got != want {
			t.Errorf("header %s is %q, want %q", name, got, want)
		}
	}
}

// TestRefusedSamplesDoNotBlock covers a receiver that refuses a request for good, and a damaged file in the queue.
func TestThePathStaysAsConfigured(t *testing.T) {
	r := &receiver{arrived: make(chan struct{}, 1)}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if req.RequestURI != "/a%2Fb/write/?c=d" {
			t.Errorf("got a request to %s", req.RequestURI)
		}
		r.ServeHTTP(w, req)
	}))
	defer s.Close()
	w := open(t, t.TempDir(), s.URL+"/a%2Fb/write/?c=d", func(c *Config) { c.FlushDeadline = time.Minute })
	run(t, w, func() { push(t, w, 1, 1) })
	if len(r.values) == 0 {
		t.Error("no sample has arrived")
	}
}

func TestRefusedSamplesDoNotBlock(t *testing.T) {
	r := &receiver{arrived: make(chan struct{}, 1), status: http.StatusBadRequest}
	s := httptest.NewServer(r)
	defer s.Close()
	dir := t.TempDir()
	w := open(t, dir, s.URL, func(c *Config) { c.FlushDeadline = time.Minute })
	run(t, w, func() { push(t, w, 1, 1) })
	r.set(0)
	w = open(t, dir, s.URL, nil)
	push(t, w, 2, 3) // this writer does not run
	files, err := filepath.Glob(filepath.Join(dir, "team-a", "*", "*.v2"))
	if err != nil || len(files) != 2 {
		t.Fatal(files, err)
	}
	if err := os.WriteFile(files[0], []byte("damaged"), 0o600); err != nil {
		t.Fatal(err)
	}
	w = open(t, dir, s.URL, func(c *Config) { c.FlushDeadline = time.Minute })
	run(t, w, func() {})
	if len(r.values) != 1 || r.values[0] != 3 {
		t.Fatalf("received %v, want 3 only", r.values)
	}
}

func TestFullQueueDropsTheOldest(t *testing.T) {
	q, err := openQueue(t.TempDir(), 250, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	request := []byte(strings.Repeat("0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ", 1) + "-+*/")
	removed := 0
	for range 10 {
		n, err := q.push("v2", [][]byte{request})
		if err != nil {
			t.Fatal(err)
		}
		removed += n
	}
	files, bytes := q.size()
	if removed != 7 || files != 3 || bytes > 250 {
		t.Fatalf("%d removed, %d files with %d bytes left", removed, files, bytes)
	}
	oldest, _, _, err := q.first()
	name := oldest.name
	if err != nil || !strings.HasPrefix(name, "0000000000000007") {
		t.Fatal(name, err)
	}
}
