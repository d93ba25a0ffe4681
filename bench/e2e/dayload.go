//go:build linux

package main

import (
	"fmt"
	"math"
	"time"

	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/bench/gen"
)

// dayLoad spreads a load over some hours, and notes when its spans start.
type dayLoad struct {
	file               *gen.File
	vary               string
	spans, resources   int64
	all, failed, roots []int64 // Unix ns
}

func newDayLoad(c config, began time.Time) (*dayLoad, error) {
	if c.vary != "" && c.vary != "names" && c.vary != "services" {
		return nil, fmt.Errorf("-vary is %q; want names or services", c.vary)
	}
	seconds := 3600 * int64(c.hours)
	rate := max(c.spans/seconds, 1)
	return &dayLoad{file: gen.Steady(rate*seconds, c.seed, int(rate), began), vary: c.vary}, nil
}

func (l *dayLoad) next() (*gen.Request, error) {
	r, err := l.file.Next()
	if err != nil {
		return nil, err
	}
	var data tracepb.TracesData
	if err := proto.Unmarshal(r.Body, &data); err != nil {
		return nil, err
	}
	for _, resource := range data.GetResourceSpans() {
		l.resources++
		for _, a := range resource.GetResource().GetAttributes() {
			if l.vary == "services" && a.GetKey() == "service.name" {
				name := fmt.Sprint(a.GetValue().GetStringValue(), "-", l.resources%servicesForOne)
				a.Value.Value = &commonpb.AnyValue_StringValue{StringValue: name}
			}
		}
		for _, scope := range resource.GetScopeSpans() {
			for _, span := range scope.GetSpans() {
				l.add(span)
			}
		}
	}
	if l.vary != "" {
		r.Body, err = proto.Marshal(&data)
	}
	return r, err
}

// servicesForOne makes about 500 of the services of the load.
const servicesForOne = 25

func (l *dayLoad) add(span *tracepb.Span) {
	start := int64(span.GetStartTimeUnixNano())
	l.spans, l.all = l.spans+1, append(l.all, start)
	if span.GetStatus().GetCode() == tracepb.Status_STATUS_CODE_ERROR {
		l.failed = append(l.failed, start)
	}
	if len(span.GetParentSpanId()) == 0 {
		l.roots = append(l.roots, start)
	}
	if l.vary == "names" && span.GetKind() == tracepb.Span_SPAN_KIND_SERVER {
		span.Name += fmt.Sprintf("/%x", span.GetSpanId())
	}
}

// dayQuery is a range query.
type dayQuery struct {
	name, path string
	step       int64   // seconds
	starts     []int64 // of the spans that its series count together; nil if they are no counts
	perSecond  bool
}

// check compares each step of a response with the load.
func (q dayQuery) check(body []byte) error {
	response, err := decode[struct {
		Series []struct {
			Samples []struct {
				TimestampMs int64 `json:"timestampMs,string"`
				Value       float64
			}
		}
	}](body)
	if err != nil || q.starts == nil {
		return err
	}
	got, want := map[int64]float64{}, map[int64]float64{}
	for _, s := range response.Series {
		for _, p := range s.Samples {
			got[p.TimestampMs/1000] += p.Value
		}
	}
	for _, t := range q.starts {
		want[((t-1)/1e9/q.step+1)*q.step]++
	}
	if len(got) < len(want)-2 { // the load may reach into a step beyond each end of the range
		return fmt.Errorf("got %d steps, want %d", len(got), len(want))
	}
	for at, n := range got {
		if q.perSecond {
			n = math.Round(n * float64(q.step))
		}
		if n != want[at] {
			return fmt.Errorf("got %.0f spans at %d, want %.0f", n, at, want[at])
		}
	}
	return nil
}
