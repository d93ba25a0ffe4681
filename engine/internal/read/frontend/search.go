package frontend

import (
	"encoding/hex"
	"math"
	"net/http"
	"strconv"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/search"
)

// Default bounds of the spans in each spanset of a result.
const (
	defaultSpansPerSet = 3
	maxSpansPerSet     = 100
)

// quickParam is for clients that only collect the IDs of many matches. Such a search does not consult far blocks for
// its order, nor to complete a trace that has its root. That changes no match.
const quickParam = "quick"

// serveSearch serves /api/search.
func (s *session) serveSearch(w *response, r *http.Request) error {
	p := params{Values: r.URL.Query()}
	req := search.Request{
		Query:       p.searchQuery(),
		Limit:       p.integer("limit", s.f.cfg.DefaultLimit, 1, s.f.cfg.MaxLimit),
		SpansPerSet: p.integer("spss", 0, 0, s.f.cfg.Results.MaxSpansPerSet),
	}
	if req.SpansPerSet == 0 { // also sent by tempo-cli
		req.SpansPerSet = s.f.cfg.Results.DefaultSpansPerSet
	}
	window := p.window(s.f.now())
	s.isQuick = p.boolean(quickParam)
	if p.err != nil {
		return p.err
	}
	found, err := s.searchPage(req, window, p.Get(cursorParam))
	if err != nil {
		return err
	}
	if !p.Has(cursorParam) { // clients of Tempo refuse a response with an unknown field
		found.nextCursor = ""
	}
	unifyTypes(found.Search.Traces)
	s.warn(w, found.missing())
	return encodeSearch(s.jsonStream(w), found, s.limits.padTraceIDs)
}

// search runs a search. The response includes the partial results of its sources in Missing.
func (s *session) search(req search.Request, w timeRange) (*result, error) {
	return s.searchPage(req, w, "")
}

// searchPage is search from a cursor on.
func (s *session) searchPage(req search.Request, w timeRange, cursor string) (*result, error) {
	if w.start != 0 && w.end == 0 { // as in Tempo; the limit of the range could not apply
		return nil, badRequest("a search with start needs end too (Unix seconds)")
	}
	if err := s.limits.search.check(w, false); err != nil {
		return nil, err
	}
	s.boundOpenRange(w, false)
	req.Start = w.start
	req.End = w.end
	plan, err := search.Prepare(req) // reports an invalid query even without queriers
	if err != nil {
		return nil, err
	}
	req.Order = plan.Order()
	if req.After, err = s.parseCursor(cursor, &req); err != nil {
		return nil, err
	}
	found, err := s.run(query.Request{Search: &req}, w)
	if err == nil {
		if found.page == nil {
			found.page = found.Search.Traces
		}
		found.nextCursor = s.nextCursor(&req, found.page)
		s.markRefused(found)
	}
	return found, err
}

// noRoot replaces the service of a trace whose root span has not arrived.
const noRoot = "<root span not yet received>"

// encodeSearch sends a tempopb.SearchResponse. The generated encoder would take longer than most searches.
func encodeSearch(out *textStream, found *result, padTraceIDs bool) error {
	b := []byte(`{"traces":[`)
	for i := range found.Search.Traces {
		if i > 0 {
			b = append(b, ',')
		}
		var err error
		if b, err = out.flush(appendTraceResult(b, &found.Search.Traces[i], padTraceIDs)); err != nil {
			return err
		}
	}
	b = appendSearchMetrics(append(b, ']'), found, &found.Search.Stats)
	if found.nextCursor != "" {
		b = appendString(append(b, `,"nextCursor":`...), found.nextCursor)
	}
	return out.end(append(b, '}'))
}

// appendSearchMetrics appends the key and value of a tempopb.SearchMetrics.
func appendSearchMetrics(b []byte, r *result, st *eval.Stats) []byte {
	b = strconv.AppendInt(append(b, `,"metrics":{"inspectedTraces":`...), st.Traces, 10)
	b = appendNumber(b, `,"inspectedBytes":"`, st.Bytes)
	b = appendNumber(b, `,"inspectedSpans":"`, st.Spans)
	return append(appendProgress(b, r), '}')
}

// appendProgress appends the fields that tempopb.SearchMetrics and tempopb.MetadataMetrics share.
func appendProgress(b []byte, r *result) []byte {
	b = strconv.AppendInt(append(b, `,"totalBlocks":`...), int64(r.blocks), 10)
	b = strconv.AppendInt(append(b, `,"completedJobs":`...), int64(r.completedJobs), 10)
	b = strconv.AppendInt(append(b, `,"totalJobs":`...), int64(r.jobs), 10)
	return appendNumber(b, `,"totalBlockBytes":"`, r.blockBytes)
}

func appendTraceResult(b []byte, t *search.Trace, padID bool) []byte {
	b = append(b, `{"traceID":"`...)
	if padID {
		b = hex.AppendEncode(b, t.ID[:])
	} else {
		b = appendShortHex(b, t.ID[:])
	}
	service := t.RootService
	name := t.RootName
	if !t.HasRoot {
		service = noRoot
		name = ""
	}
	b = appendString(append(b, `","rootServiceName":`...), shortName(service))
	if name != "" {
		b = appendString(append(b, `,"rootTraceName":`...), shortName(name))
	}
	b = appendNumber(b, `,"startTimeUnixNano":"`, max(t.Start, 0))
	if ms := durationMs(t); ms > 0 {
		b = strconv.AppendInt(append(b, `,"durationMs":`...), int64(ms), 10)
	}
	if len(t.Sets) > 0 {
		b = append(b, `,"spanSet":`...)
		from := len(b)
		b = appendSpanSet(b, &t.Sets[0])
		to := len(b)
		b = append(b, `,"spanSets":[`...)
		b = append(b, b[from:to]...) // spanSet is for older clients
		for i := 1; i < len(t.Sets); i++ {
			b = appendSpanSet(append(b, ','), &t.Sets[i])
		}
		b = append(b, ']')
	}
	return append(appendServices(b, t.Services), '}')
}

// durationMs returns the duration of a trace in the 32 bits of Tempo's API, 0 if the trace has no start.
func durationMs(t *search.Trace) uint32 {
	if t.Start <= 0 || t.End < t.Start {
		return 0
	}
	return uint32(min((t.End-t.Start)/1e6, math.MaxUint32))
}

func appendServices(b []byte, services []search.ServiceStats) []byte {
	if len(services) == 0 {
		return b
	}
	b = append(b, `,"serviceStats":{`...)
	for i, s := range services {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(appendString(b, shortName(s.Name)), `:{"spanCount":`...)
		b = strconv.AppendInt(b, int64(s.Spans), 10)
		if s.Errors > 0 {
			b = strconv.AppendInt(append(b, `,"errorCount":`...), int64(s.Errors), 10)
		}
		b = append(b, '}')
	}
	return append(b, '}')
}

func appendSpanSet(b []byte, set *search.SpanSet) []byte {
	b = append(b, `{"spans":[`...)
	for i := range set.Spans {
		if i > 0 {
			b = append(b, ',')
		}
		span := &set.Spans[i]
		b = append(b, `{"spanID":"`...)
		b = hex.AppendEncode(b, span.ID[:])
		b = append(b, '"')
		if span.Name != "" {
			b = appendString(append(b, `,"name":`...), shortName(span.Name))
		}
		b = appendNumber(b, `,"startTimeUnixNano":"`, max(span.Start, 0))
		b = appendNumber(b, `,"durationNanos":"`, span.Duration)
		b = append(appendAttributes(b, span.Attrs), '}')
	}
	b = strconv.AppendInt(append(b, `],"matched":`...), int64(set.Matched), 10)
	return append(appendAttributes(b, set.Attrs), '}')
}
