package generator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/klauspost/compress/s2"
	writev2 "github.com/prometheus/client_golang/exp/api/remote/genproto/v2"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/generator/remotewrite"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// TestRemoteWriteFollowsTheSpecification sends series of all kinds to a receiver that accepts only what the specification of
// remote write 2.0 allows. TestPrometheus does it with a real one.
func TestRemoteWriteFollowsTheSpecification(t *testing.T) {
	var mu sync.Mutex
	series, exemplars, natives := 0, 0, 0
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		req, err := readStrictly(r)
		if err != nil {
			t.Error(err)
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		samples, histograms, marks := 0, 0, 0
		for _, ts := range req.Timeseries {
			samples, histograms, marks = samples+len(ts.Samples), histograms+len(ts.Histograms), marks+len(ts.Exemplars)
		}
		series, exemplars, natives = series+len(req.Timeseries), exemplars+marks, natives+histograms
		for name, n := range map[string]int{"Samples": samples, "Histograms": histograms, "Exemplars": marks} {
			w.Header().Set("X-Prometheus-Remote-Write-"+name+"-Written", fmt.Sprint(n))
		}
		w.WriteHeader(http.StatusNoContent)
	}))
	defer receiver.Close()
	e := remotewrite.DefaultEndpoint()
	e.URL, e.ProtobufMessage, e.Queue.MaxSamplesPerSend = receiver.URL, "io.prometheus.write.v2.Request", 20
	w, err := remotewrite.Open(remotewrite.Config{Dir: t.TempDir(), Endpoints: []remotewrite.EndpointConfig{e}, FlushDeadline: time.Minute,
		Headers: func(string) map[string]string { return nil }}, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	var l tenant.Limits
	l.MetricsGenerator.Processors, l.MetricsGenerator.GenerateNativeHistograms = []string{"span-metrics", "service-graphs"}, "both"
	g, err := Open(Config{Dir: t.TempDir(), CollectionInterval: time.Hour, Processor: DefaultProcessors(), Instance: "g1", ExternalLabels: map[string]string{"a": "first", "zone": "last"},
		Limits: func(string) tenant.Limits { return l }}, w, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	push(t, g, export(0, 50))
	ended, stop := context.WithCancel(t.Context())
	stop()
	if err := errors.Join(g.Run(ended, nil), w.Run(ended)); err != nil { // the last collection, and sending it
		t.Fatal(err)
	}
	if series < 20 || exemplars == 0 || natives == 0 {
		t.Errorf("received %d series, %d exemplars, %d native histograms", series, exemplars, natives)
	}
}

func readStrictly(r *http.Request) (*writev2.Request, error) {
	for name, want := range map[string]string{"Content-Type": "application/x-protobuf;proto=io.prometheus.write.v2.Request", "Content-Encoding": "snappy", "X-Prometheus-Remote-Write-Version": "2.0.0"} {
		if got := r.Header.Get(name); got != want {
			return nil, fmt.Errorf("header %s is %q, want %q", name, got, want)
		}
	}
	packed, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	b, err := s2.Decode(nil, packed)
	if err != nil {
		return nil, err
	}
	req := &writev2.Request{}
	if err := req.UnmarshalVT(b); err != nil {
		return nil, err
	}
	if len(req.Symbols) == 0 || req.Symbols[0] != "" {
		return nil, errors.New("the first symbol is not empty")
	}
	seen := map[string]bool{}
	for _, ts := range req.Timeseries {
		labels, err := labelsOf(req, ts.LabelsRefs, true)
		if err == nil && seen[labels] {
			err = errors.New("a series is there twice")
		}
		seen[labels] = true
		if err = errors.Join(err, checkSeries(req, ts)); err != nil {
			return nil, fmt.Errorf("%s: %w", labels, err)
		}
	}
	return req, nil
}

// labelsOf returns labels as text. Those of a series are sorted and have a name of the metric.
func labelsOf(req *writev2.Request, refs []uint32, ofSeries bool) (string, error) {
	var out strings.Builder
	last, named := "", false
	for i := 0; i+1 < len(refs); i += 2 {
		if int(refs[i]) >= len(req.Symbols) || int(refs[i+1]) >= len(req.Symbols) {
			return "", errors.New("no such symbol")
		}
		name, value := req.Symbols[refs[i]], req.Symbols[refs[i+1]]
		if name == "" || value == "" || ofSeries && name <= last {
			return "", fmt.Errorf("label %q=%q after %q", name, value, last)
		}
		last, named = name, named || name == "__name__"
		fmt.Fprintf(&out, "%s=%q ", name, value)
	}
	if len(refs)%2 != 0 || ofSeries && !named {
		return "", errors.New("incomplete labels")
	}
	return out.String(), nil
}

func checkSeries(req *writev2.Request, ts *writev2.TimeSeries) error {
	if (len(ts.Samples) == 0) == (len(ts.Histograms) == 0) {
		return errors.New("want either samples or histograms")
	}
	if ts.Metadata.Type == writev2.Metadata_METRIC_TYPE_UNSPECIFIED || int(ts.Metadata.HelpRef) >= len(req.Symbols) {
		return errors.New("no metadata")
	}
	last := int64(0)
	for _, s := range ts.Samples {
		if s.Timestamp <= last {
			return errors.New("samples are not in order")
		}
		last = s.Timestamp
	}
	for _, x := range ts.Exemplars {
		if _, err := labelsOf(req, x.LabelsRefs, false); err != nil || x.Timestamp == 0 {
			return fmt.Errorf("exemplar at %d: %w", x.Timestamp, err)
		}
	}
	for _, h := range ts.Histograms {
		if h.Timestamp <= last {
			return errors.New("histograms are not in order")
		}
		last = h.Timestamp
		buckets, count, n := 0, h.GetZeroCountInt(), int64(0)
		for _, s := range h.PositiveSpans {
			buckets += int(s.Length)
		}
		for _, delta := range h.PositiveDeltas {
			n += delta
			count += uint64(n)
		}
		if buckets != len(h.PositiveDeltas) || count != h.GetCountInt() {
			return fmt.Errorf("%d buckets in spans, %d deltas; %d observations in buckets, %d in all", buckets, len(h.PositiveDeltas), count, h.GetCountInt())
		}
	}
	return nil
}
