package frontend

import (
	"cmp"
	"math"
	"net/http"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// maxQueryText bounds the length of a query.
const maxQueryText = 128 << 10

// metricsParams parses the parameters of both metrics endpoints.
func (s *session) metricsParams(r *http.Request, instant bool) (metrics.Request, timeRange, error) {
	p := params{Values: r.URL.Query()}
	req := metrics.Request{Query: p.Get("q"), Instant: instant}
	if req.Query == "" {
		req.Query = p.Get("query")
	}
	if !instant {
		p.refuseJobParams()
	}
	w := p.metricsRange(s.f.now())
	req.Step = int64(p.step())
	req.Exemplars = min(p.integer("exemplars", 0, 0, math.MaxInt32), metrics.MaxExemplars)
	req.MaxSeries = p.integer("maxSeries", 0, 0, 1<<20)
	return req, w, p.err
}

// refuseJobParams refuses the parameters with which Tempo's query-frontend tells a querier its part of a range query.
func (p *params) refuseJobParams() {
	p.refuseSharding()
	for _, name := range [...]string{"blockID", "startPage", "pagesToSearch", "version", "size", "footerSize", "dc"} {
		if p.Get(name) != "" {
			p.fail(badRequest("parameter %s is not supported: tempod searches recent data and all blocks", name))
		}
	}
	if p.boolean("instant") {
		p.fail(badRequest("parameter instant is not supported: use /api/metrics/query"))
	}
}

// serveQueryRange serves /api/metrics/query_range.
func (s *session) serveQueryRange(w *response, r *http.Request) error {
	req, window, err := s.metricsParams(r, false)
	if err != nil {
		return err
	}
	m, err := s.queryMetrics(req, window, nil)
	if err != nil {
		return err
	}
	return m.encodeRange(s.jsonStream(w))
}

// serveQueryInstant serves /api/metrics/query.
func (s *session) serveQueryInstant(w *response, r *http.Request) error {
	req, window, err := s.metricsParams(r, true)
	if err != nil {
		return err
	}
	m, err := s.queryMetrics(req, window, nil)
	if err != nil {
		return err
	}
	return m.encodeInstant(s.jsonStream(w))
}

// metricsResult holds the final series of a metrics query.
type metricsResult struct {
	*result
	*metrics.SeriesSet
	missing []string
}

// queryMetrics runs a metrics query. Like Tempo, it returns exemplars for a range unless the query disables them.
// onPartial receives partial results; nil without streaming.
func (s *session) queryMetrics(req metrics.Request, w timeRange, onPartial func(*metricsResult) error) (*metricsResult, error) {
	switch {
	case req.Query == "":
		return nil, badRequest("q is missing: want a TraceQL metrics query such as { } | rate()")
	case len(req.Query) > maxQueryText:
		return nil, badRequest("the query has %d bytes; the limit is %d", len(req.Query), maxQueryText)
	}
	req.Start = w.start
	req.End = w.end
	req.Tally = true
	req.StopAtLimit = s.refusePartial
	if req.Exemplars == 0 && !req.Instant {
		req.Exemplars = metrics.MaxExemplars
	}
	limits := s.f.cfg.Results
	req.Exemplars = min(req.Exemplars, limits.MaxExemplars)
	req.MaxSeries = stricter(req.MaxSeries, limits.MaxSeries)
	plan, err := metrics.Prepare(req)
	if err := cmp.Or(s.checkMetricsRange(plan, w), err); err != nil {
		return nil, err
	}
	memory := s.responseMemory() // each result replaces the partial one before it
	if onPartial != nil {
		s.onPartial = func(r *result) error {
			m, err := s.finishMetrics(plan, r, memory)
			if err != nil {
				return err
			}
			if !plan.KeepsPoints() { // Grafana never removes a streamed sample, so it gets only the progress
				m.Series = nil
			}
			return onPartial(m)
		}
	}
	w.start, w.end = plan.Range()
	countsWholeSteps := !req.Instant && !plan.Compares()
	hasFewSteps := req.Step > 0 && (w.end-w.start)/req.Step <= metrics.MaxIntervals
	if s.f.cfg.CachedJobs && countsWholeSteps && hasFewSteps {
		req.Start = w.start + req.Step
		req.End = w.end // ranges with the same steps have the same jobs
	}
	found, err := s.run(query.Request{Metrics: &req}, w)
	if err == nil && found.Metrics != nil {
		err = s.recount(plan, w, found)
	}
	if err != nil {
		return nil, err
	}
	m, err := s.finishMetrics(plan, found, memory)
	if err == nil {
		s.countPartial(m.missing)
	}
	return m, err
}

// recount runs the second pass of compare(), if the result needs one.
func (s *session) recount(plan *metrics.Plan, w timeRange, found *result) error {
	defer s.pauseStreaming()()
	trim := func() { s.results.Trim(found.Metrics.Size()) } // each pass drops most of the one before
	defer trim()
	return plan.Recount(s.ctx, found.Metrics, func(req metrics.Request) (*metrics.Result, error) {
		trim()
		second, err := s.run(query.Request{Metrics: &req}, w)
		if err != nil {
			return nil, err
		}
		found.AddGaps(second.Gaps()...)
		return second.Metrics, nil
	})
}

// finishMetrics computes the series of a merged result.
func (s *session) finishMetrics(plan *metrics.Plan, r *result, memory responseMemory) (*metricsResult, error) {
	if r.Metrics == nil {
		return nil, status.Error(codes.Internal, "a querier sent a response without metrics")
	}
	if err := memory.reserve(int(plan.SeriesSize(r.Metrics))); err != nil {
		return nil, err
	}
	answer, err := plan.Series(s.ctx, r.Metrics)
	if err != nil {
		return nil, err
	}
	for i := range answer.Series {
		answer.Series[i].Labels = withoutRepeats(answer.Series[i].Labels)
	}
	return &metricsResult{result: r, SeriesSet: answer, missing: gap.Summary(append(r.Gaps(), answer.Partial...))}, nil
}

// withoutRepeats returns the labels of a series with each key once, although by() may name an attribute twice. Grafana
// finds the column of a label by its key.
func withoutRepeats(labels []eval.Attribute) []eval.Attribute {
	for i := len(labels) - 1; i > 0; i-- {
		if slices.ContainsFunc(labels[:i], func(a eval.Attribute) bool { return a.Key == labels[i].Key }) {
			labels = slices.Concat(labels[:i], labels[i+1:])
		}
	}
	return labels
}

// encodeRange sends a tempopb.QueryRangeResponse. Steps without a value are omitted.
func (m *metricsResult) encodeRange(out *textStream) (err error) {
	b := []byte(`{"series":[`)
	var stamps [][]byte // the start of the sample of each step
	for i := range m.Series {
		if i > 0 {
			b = append(b, ',')
		}
		for step := len(stamps); step < len(m.Series[i].Values); step++ {
			stamps = append(stamps, append(appendMillis([]byte{'{'}, m.Stamp(step)), `,"value":`...))
		}
		b = appendSeries(b, &m.Series[i], stamps)
		if b, err = out.flush(b); err != nil {
			return err
		}
	}
	b = appendSearchMetrics(append(b, ']'), m.result, &m.SeriesSet.Stats)
	b = appendNumber(b, `,"step":"`, m.Step)
	return out.end(append(appendPartial(b, m.missing), '}'))
}

func appendSeries(b []byte, series *metrics.Series, stamps [][]byte) []byte {
	b = append(appendKeyValues(append(b, `{"labels":`...), series.Labels), `,"samples":[`...)
	first := true
	for i, v := range series.Values {
		if math.IsNaN(v) {
			continue
		}
		if !first {
			b = append(b, ',')
		}
		first = false
		b = append(appendFloat(append(b, stamps[i]...), v), '}')
	}
	b = append(b, ']')
	if len(series.Exemplars) > 0 {
		b = append(b, `,"exemplars":[`...)
		for i := range series.Exemplars {
			if i > 0 {
				b = append(b, ',')
			}
			b = appendExemplar(b, &series.Exemplars[i])
		}
		b = append(b, ']')
	}
	return append(b, '}')
}

func appendExemplar(b []byte, e *metrics.Exemplar) []byte {
	b = append(b, `{"labels":[{"key":"trace:id","value":{"stringValue":"`...)
	b = append(appendShortHex(b, e.Trace[:]), `"}}],`...)
	b = appendFloat(append(b, `"value":`...), e.Value)
	return append(appendMillis(append(b, ','), e.Time), '}')
}

func appendMillis(b []byte, ns int64) []byte {
	return appendNumber(b, `"timestampMs":"`, ns/1e6)
}

// encodeInstant sends a tempopb.QueryInstantResponse.
func (m *metricsResult) encodeInstant(out *textStream) (err error) {
	b := []byte(`{"series":[`)
	first := true
	for i := range m.Series {
		series := &m.Series[i]
		if len(series.Values) == 0 || math.IsNaN(series.Values[0]) {
			continue
		}
		if !first {
			b = append(b, ',')
		}
		first = false
		b = appendKeyValues(append(b, `{"labels":`...), series.Labels)
		if v := series.Values[0]; v != 0 { // omitted like other default values
			b = appendFloat(append(b, `,"value":`...), v)
		}
		b = append(b, '}')
		if b, err = out.flush(b); err != nil {
			return err
		}
	}
	b = appendSearchMetrics(append(b, ']'), m.result, &m.SeriesSet.Stats)
	return out.end(append(appendPartial(b, m.missing), '}'))
}
