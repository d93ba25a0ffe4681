package tracediff

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Summary adds up the differences. It also shows small changes of many spans, which a patch takes for noise.
type Summary struct {
	Version string `json:"version"`
	Base    Totals `json:"base"`
	Compare Totals `json:"compare"`
	// Signals are increased, decreased or unchanged; Structure is changed or unchanged.
	Signals struct {
		Latency   string `json:"traceLatency"`
		Work      string `json:"sumSpanDuration"`
		Errors    string `json:"errors"`
		Spans     string `json:"spanCount"`
		Structure string `json:"structure"`
	} `json:"signals"`
	// Trust has the paired spans as shares of the larger and of the smaller trace.
	Trust struct {
		OfLarger  float64 `json:"matchedSpanRatio"`
		OfSmaller float64 `json:"structureOverlap"`
	} `json:"trust"`
	Stats struct {
		LatencyMs int64 `json:"traceLatencyDeltaMs"`
		WorkMs    int64 `json:"sumSpanDurationDeltaMs"`
		Spans     int   `json:"spanCountDelta"`
		Errors    int   `json:"errorSpanDelta"`
		Counts
	} `json:"stats"`
	Warnings []Warning `json:"warnings,omitempty"`
	// Changed names the services of Services, and those whose spans have other parents.
	Changed  []string  `json:"changedServices"`
	Services []Service `json:"services"`
}

// Totals describes one trace.
type Totals struct {
	Side
	RootService string `json:"rootService,omitempty"`
	RootName    string `json:"rootName,omitempty"`
	Errors      int    `json:"errorSpanCount"`
	LatencyMs   int64  `json:"durationMs"`
	WorkMs      int64  `json:"sumSpanDurationMs"`

	latency, work time.Duration // from the first start to the last end, and the sum of all spans
}

// Service has the changes of one service.
type Service struct {
	Name           string `json:"name"`
	WorkMs         int64  `json:"sumSpanDurationDeltaMs"`
	Modified       int    `json:"modified"`
	Added          int    `json:"added"`
	Removed        int    `json:"removed"`
	NewErrors      int    `json:"newErrors"`
	ResolvedErrors int    `json:"resolvedErrors"`

	work  [2]time.Duration // in the base and in the compared trace
	edges map[edge]int     // those of the compared trace minus those of the base
}

func (t *tree) totals() Totals {
	sum := Totals{Side: t.side()}
	var first, last uint64
	for i, n := range t.spans {
		if i == 0 {
			sum.RootService = n.Service
			sum.RootName = n.Name
		}
		if n.failed() {
			sum.Errors++
		}
		if n.timed() {
			first = min(cmp.Or(first, n.start), n.start)
			last = max(last, n.end)
			sum.work = sum.work + time.Duration(n.duration())
		}
	}
	sum.latency = time.Duration(last - first)
	sum.LatencyMs = sum.latency.Milliseconds()
	sum.WorkMs = sum.work.Milliseconds()
	return sum
}

// byService returns all services of both traces, with the changes of a patch.
func (d *Diff) byService(p *Patch) map[string]*Service {
	services := map[string]*Service{}
	of := func(op operation) *Service {
		name := cmp.Or(op.Service, "<unknown>")
		if services[name] == nil {
			services[name] = &Service{Name: name, edges: map[edge]int{}}
		}
		return services[name]
	}
	for side, t := range []*tree{d.base, d.compare} {
		for _, n := range t.spans {
			s := of(n.operation)
			s.work[side] += time.Duration(n.duration())
			s.edges[n.edge()] += 2*side - 1
			if n.twin == nil {
				*[]*int{&s.Removed, &s.Added}[side]++
			}
			if n.failed() && (n.twin == nil || !n.twin.failed()) {
				*[]*int{&s.ResolvedErrors, &s.NewErrors}[side]++
			}
		}
	}
	for _, m := range p.Modified {
		of(m.Span.operation).Modified++
	}
	return services
}

// drifted reports whether the spans of the service together take at least 5 % and a millisecond more or less.
func (s *Service) drifted() bool {
	delta := (s.work[1] - s.work[0]).Abs()
	return delta >= time.Millisecond && float64(delta) >= amountShare*float64(s.work[0])
}

func (s *Service) restructured() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(s.edges)), func(n int) bool { return n != 0 })
}

func trend[T int | int64](delta T) string {
	return []string{"decreased", "unchanged", "increased"}[1+cmp.Compare(delta, 0)]
}

// Summary adds up the patch of d.
func (d *Diff) Summary(p *Patch) *Summary {
	a := d.base.totals()
	b := d.compare.totals()
	s := &Summary{Version: FormatSummary, Base: a, Compare: b, Warnings: p.Warnings, Changed: []string{}, Services: []Service{}}
	s.Stats.Counts = p.Stats.Counts
	s.Stats.Spans = b.SpanCount - a.SpanCount
	s.Stats.Errors = b.Errors - a.Errors
	s.Stats.LatencyMs = (b.latency - a.latency).Milliseconds()
	s.Stats.WorkMs = (b.work - a.work).Milliseconds()
	s.Signals.Latency = trend(s.Stats.LatencyMs)
	s.Signals.Work = trend(s.Stats.WorkMs)
	s.Signals.Errors = trend(s.Stats.Errors)
	s.Signals.Spans = trend(s.Stats.Spans)
	s.Signals.Structure = "unchanged"
	s.Trust.OfLarger = float64(p.Stats.Matched) / float64(max(a.SpanCount, b.SpanCount, 1))
	s.Trust.OfSmaller = float64(p.Stats.Matched) / float64(max(min(a.SpanCount, b.SpanCount), 1))
	for name, service := range d.byService(p) {
		listed := service.drifted() || service.Modified+service.Added+service.Removed > 0
		restructured := service.restructured()
		if restructured {
			s.Signals.Structure = "changed"
		}
		if listed || restructured {
			s.Changed = append(s.Changed, name)
		}
		if service.WorkMs = (service.work[1] - service.work[0]).Milliseconds(); listed {
			s.Services = append(s.Services, *service)
		}
	}
	slices.Sort(s.Changed)
	slices.SortFunc(s.Services, func(x, y Service) int {
		return cmp.Or(cmp.Compare(max(y.WorkMs, -y.WorkMs), max(x.WorkMs, -x.WorkMs)), y.NewErrors-x.NewErrors, cmp.Compare(x.Name, y.Name))
	})
	return s
}
