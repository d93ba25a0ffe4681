package processor_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/rogpeppe/go-internal/txtar"
	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/engine/internal/generator"
	"github.com/ringctl/ringctl/engine/internal/generator/processor"
	"github.com/ringctl/ringctl/engine/internal/generator/registry"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

var rewrite = flag.Bool("rewrite", false, "write the metrics that the processors make into testdata")

// TestScripts gives the spans of each file in testdata to processors and compares the metrics. A line is a span, or
// "wait" and a duration. A file is read by people: it explains itself.
func TestScripts(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txtar")
	if err != nil || len(files) == 0 {
		t.Fatal("no scripts", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) {
			script, err := txtar.ParseFile(file)
			if err != nil {
				t.Fatal(err)
			}
			part := map[string]*txtar.File{}
			for i := range script.Files {
				part[script.Files[i].Name] = &script.Files[i]
			}
			got := play(t, string(part["config.yaml"].Data), string(part["spans"].Data))
			if *rewrite {
				part["metrics"].Data = []byte(got)
				if err := os.WriteFile(file, txtar.Format(script), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			if want := string(part["metrics"].Data); got != want {
				t.Errorf("metrics are\n%s\nwant\n%s", got, want)
			}
		})
	}
}

func play(t *testing.T, config, spans string) string {
	t.Helper()
	var limits tenant.MetricsGenerator
	if err := yaml.Unmarshal([]byte(config), &limits); err != nil {
		t.Fatal(err)
	}
	r := registry.New(registry.Config{MaxSeries: limits.MaxActiveSeries, MaxLabelValues: limits.MaxCardinalityPerLabel, ExemplarLabel: "traceID"})
	now := time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
	r.SetTime(now)
	all := newProcessors(r, limits)
	tick := func() {
		r.SetTime(now)
		for _, p := range all {
			p.Tick(now)
		}
	}
	tick()
	for line := range strings.Lines(spans) {
		line = strings.TrimSpace(line)
		if rest, ok := strings.CutPrefix(line, "wait "); ok {
			d, err := time.ParseDuration(rest)
			if err != nil {
				t.Fatal(err)
			}
			now = now.Add(d)
			tick()
		} else if line != "" && line[0] != '#' {
			resource, span := parseSpan(t, line, now)
			for _, p := range all {
				p.Resource(resource)
				p.Span(span)
			}
		}
	}
	return format(r.Gather())
}

func newProcessors(r *registry.Registry, l tenant.MetricsGenerator) (all []processor.Processor) {
	c := l.Processor.Over(generator.DefaultProcessors())
	every := processor.Subprocessors{Count: true, Latency: true, Size: true}
	for _, name := range l.Processors {
		switch name {
		case "span-metrics":
			all = append(all, processor.NewSpanMetrics(r, c.SpanMetrics, every))
		case "span-metrics-count":
			all = append(all, processor.NewSpanMetrics(r, c.SpanMetrics, processor.Subprocessors{Count: true}))
		case "service-graphs":
			all = append(all, processor.NewServiceGraphs(r, c.ServiceGraphs, every, nil))
		case "service-graphs-request":
			all = append(all, processor.NewServiceGraphs(r, c.ServiceGraphs, processor.Subprocessors{Count: true}, nil))
		case "host-info":
			all = append(all, processor.NewHostInfo(r, c.HostInfo))
		}
	}
	return all
}

var kinds = []string{"unspecified", "internal", "server", "client", "producer", "consumer"}

// parseSpan reads a span from words of the form key=value. Ids are one digit long.
func parseSpan(t *testing.T, line string, now time.Time) (*processor.Resource, *processor.Span) {
	t.Helper()
	s := trace.Span{Start: uint64(now.UnixNano()), End: uint64(now.UnixNano())}
	var resource []byte
	number := func(v string) byte {
		n, err := strconv.ParseUint(v, 16, 8)
		if err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		return byte(n)
	}
	for word := range strings.FieldsSeq(line) {
		key, v, _ := strings.Cut(word, "=")
		v = strings.ReplaceAll(v, "_", " ")
		switch scope, name, _ := strings.Cut(key, "."); {
		case key == "service":
			resource = trace.AppendAttr(resource, 1, &trace.Attr{Key: []byte("service.name"), Value: trace.StringValue([]byte(v))})
		case scope == "resource":
			resource = trace.AppendAttr(resource, 1, &trace.Attr{Key: []byte(name), Value: parseValue(v)})
		case scope == "span" && name != "":
			s.Attrs = append(s.Attrs, trace.Attr{Key: []byte(name), Value: parseValue(v)})
		case key == "trace":
			s.TraceID[15] = number(v)
		case key == "span":
			s.SpanID[7] = number(v)
		case key == "parent":
			s.ParentID[7] = number(v)
		case key == "kind":
			s.Kind = trace.SpanKind(slices.Index(kinds, v))
		case key == "link":
			var l trace.Link
			traceID, spanID, _ := strings.Cut(v, ".")
			l.TraceID[15], l.SpanID[7] = number(traceID), number(spanID)
			s.Links = trace.AppendLink(s.Links, &l)
		case key == "shared":
			s.Flags = trace.FlagSharedID
		case key == "name":
			s.Name = []byte(v)
		case key == "state":
			s.TraceState = []byte(v)
		case key == "status":
			s.StatusCode, s.StatusMessage = trace.StatusError, []byte(v)
		case key == "took" || key == "after":
			d, err := time.ParseDuration(v)
			if err != nil {
				t.Fatalf("%s: %v", line, err)
			}
			s.End += uint64(d)
			if key == "after" {
				s.Start += uint64(d)
			}
		default:
			t.Fatalf("%s: unknown word %q", line, word)
		}
	}
	var r processor.Resource
	r.Read(resource)
	out := &processor.Span{Raw: trace.AppendSpan(nil, &s)}
	if err := trace.ReadSummary(out.Raw, &out.Summary); err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	return &r, out
}

// parseValue reads a number after #, and else text.
func parseValue(v string) trace.Value {
	if n, ok := strings.CutPrefix(v, "#"); ok {
		if i, err := strconv.ParseInt(n, 10, 64); err == nil {
			return trace.IntValue(i)
		}
		if f, err := strconv.ParseFloat(n, 64); err == nil {
			return trace.DoubleValue(f)
		}
	}
	return trace.StringValue([]byte(v))
}

// format prints one series a line, sorted. Of a histogram it shows sum, count and the buckets that are not empty.
func format(families []*dto.MetricFamily) string {
	var lines []string
	for _, f := range families {
		for _, m := range f.GetMetric() {
			var labels []string
			for _, l := range m.GetLabel() {
				labels = append(labels, fmt.Sprintf("%s=%q", l.GetName(), l.GetValue()))
			}
			value := ""
			switch f.GetType() {
			case dto.MetricType_COUNTER:
				value = fmt.Sprint(m.GetCounter().GetValue())
			case dto.MetricType_GAUGE:
				value = fmt.Sprint(m.GetGauge().GetValue())
			default:
				value = formatHistogram(m.GetHistogram())
			}
			lines = append(lines, fmt.Sprintf("%s{%s} %s\n", f.GetName(), strings.Join(labels, ","), value))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

func formatHistogram(h *dto.Histogram) string {
	text := fmt.Sprintf("sum=%.4g count=%d", h.GetSampleSum(), h.GetSampleCount())
	before := uint64(0)
	for _, b := range h.GetBucket() {
		if n := b.GetCumulativeCount() - before; n > 0 {
			text += fmt.Sprintf(" le%v:%d", b.GetUpperBound(), n)
		}
		before = b.GetCumulativeCount()
	}
	return text
}
