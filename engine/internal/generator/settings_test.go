package generator

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// countWith returns the series of three spans, which end an hour ago, now and in an hour.
func countWith(t *testing.T, cfg Config, limits string) (series []string) {
	t.Helper()
	var l tenant.Limits
	const base = "processors: [span-metrics-count], processor: {span_metrics: {dimensions: [http.method], " +
		"intrinsic_dimensions: {span_kind: false, status_code: false}}}, "
	if err := yaml.Unmarshal([]byte("{"+base+limits+"}"), &l.MetricsGenerator); err != nil {
		t.Fatal(err)
	}
	cfg.Dir, cfg.Limits = t.TempDir(), func(string) tenant.Limits { return l }
	g, err := Open(cfg, new(samples), slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for i := range 3 {
		at := uint64(time.Now().Add(time.Duration(i-1) * time.Hour).UnixNano())
		b.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{byte(i + 1)}, Name: fmt.Appendf(nil, "/%d", i),
			Start: at, End: at, Attrs: []trace.Attr{{Key: []byte("http.method"), Value: trace.StringValue([]byte("GET"))}}})
	}
	push(t, g, b.Append(nil))
	for _, m := range g.tenants[tenant.Default].registry.Gather()[0].GetMetric() {
		var labels []string
		for _, l := range m.GetLabel() {
			labels = append(labels, l.GetName()+"="+l.GetValue())
		}
		series = append(series, fmt.Sprint(strings.Join(labels, ","), " ", m.GetCounter().GetValue()))
	}
	return series
}

func TestSettingsMeanWhatTheyMeanInTempo(t *testing.T) {
	one := func(name string) string { return "span_name=" + name + ",http_method=GET 1" }
	all, limited := []string{one("/0"), one("/1"), one("/2")}, []string{one("/0"), "metric_overflow=true 2"}
	for _, c := range []struct {
		cfg    Config
		limits string
		want   []string
	}{
		{Config{Slack: 30 * time.Minute}, "", []string{one("/1")}},
		{Config{Slack: 30 * time.Minute, MaxLabelName: 6}, "", []string{"span_name=/1,http_m=GET 1"}},
		{Config{}, "span_name_sanitization: enabled", []string{one("/0"), "span_name=/<_>,http_method=GET 2"}},
		{Config{}, "span_name_sanitization: dry_run", all},
		{Config{Limiter: LimitSeries}, "max_active_series: 1", limited},
		{Config{Limiter: LimitSeries}, "max_active_entities: 1", all},
		{Config{Limiter: LimitEntities}, "max_active_series: 1", all},
		{Config{Limiter: LimitEntities}, "max_active_entities: 1", limited},
	} {
		if got := countWith(t, c.cfg, c.limits); !slices.Equal(got, c.want) {
			t.Errorf("slack %v, limiter %q, %s: got %q, want %q", c.cfg.Slack, c.cfg.Limiter, c.limits, got, c.want)
		}
	}
}

func TestFlippedBitChangesNoSavedCounter(t *testing.T) {
	g := open(t, t.TempDir(), new(samples))
	push(t, g, export(0, 5))
	families, path := g.tenants[tenant.Default].registry.Gather()[:2], filepath.Join(t.TempDir(), "saved")
	var file savedFamilies
	file.add(families...)
	if err := file.write(path); err != nil {
		t.Fatal(err)
	}
	sound, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for at := range len(sound) + 1 { // the last round changes nothing
		data := bytes.Clone(sound)
		if at < len(data) {
			data[at] ^= 1 << (at % 8)
		}
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := readFamilies(path)
		if err != nil && at < len(data) {
			continue
		}
		if len(got) != 2 || got[0].String() != families[0].String() || got[1].String() != families[1].String() {
			t.Fatalf("byte %d: got %v, %v; want an error or %v", at, got, err, families)
		}
	}
}
