package frontend

import (
	"net/http"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

const (
	// maxManyTraces bounds the IDs of one request, and maxManyBytes the spans of its response.
	maxManyTraces = 1000
	maxManyBytes  = 16 << 20
)

// serveTraces serves /api/v2/traces?ids=: many traces, for which each page of a block is decoded once.
//
// The response has a field 1 of type TracesData for each of the first IDs, as many as fit. It cannot mark a trace, so
// it has only traces that a lookup would return whole and without a mark. Any other field is empty, and the client
// looks that trace up by itself.
func (s *session) serveTraces(w *response, r *http.Request) error {
	p := params{Values: r.URL.Query()}
	window := p.window(s.f.now())
	var ids []trace.ID
	for text := range strings.SplitSeq(p.Get("ids"), ",") {
		id, err := trace.ParseID(text)
		p.invalid("ids", err)
		ids = append(ids, id)
	}
	if len(ids) > maxManyTraces {
		p.fail(badRequest("ids has %d traces; the limit is %d", len(ids), maxManyTraces))
	}
	if p.err != nil {
		return p.err
	}
	s.refusePartial = false
	found, err := s.lookUpMany(ids, window)
	for codeOf(err) == codes.ResourceExhausted && len(ids) > 1 {
		s.releaseResults()
		ids = ids[:(len(ids)+3)/4]
		found, err = s.lookUpMany(ids, window)
	}
	if err != nil && codeOf(err) != codes.ResourceExhausted {
		return err
	}
	var otlp []byte
	if err == nil && len(found.Gaps()) == 0 && len(s.refusedSpans(ids...)) == 0 {
		otlp = found.Trace
	}
	body, err := s.encodeTraces(ids, otlp)
	if err != nil {
		return err
	}
	return w.send(typeProtobuf, body)
}

func (s *session) lookUpMany(ids []trace.ID, w timeRange) (*result, error) {
	ids = slices.Compact(slices.SortedFunc(slices.Values(ids), trace.ID.Compare))
	return s.run(query.Request{TraceID: &ids[0], MoreTraces: ids[1:], MaxTraceBytes: maxManyBytes}, w)
}

// encodeTraces divides the spans by trace, and completes each trace as a lookup does.
func (s *session) encodeTraces(ids []trace.ID, otlp []byte) (body []byte, _ error) {
	memory := s.responseMemory()
	if err := memory.reserve(completionBytes(otlp)); err != nil {
		return nil, err
	}
	var batch trace.Batch
	if err := batch.Reset(otlp); err != nil {
		return nil, err
	}
	numbers := map[trace.ID]int{}
	for t := 0; t < batch.Traces() && batch.Rejected() == 0; t++ {
		numbers[batch.TraceID(t)] = t
	}
	var spans, complete []byte
	for _, id := range ids {
		spans = spans[:0]
		if t, ok := numbers[id]; ok {
			spans = batch.AppendTrace(spans, t)
		}
		if s.limits.traceBytes > 0 && len(spans) > s.limits.traceBytes {
			spans = spans[:0]
		}
		separate, err := separateSharedIDs(spans)
		if err == nil {
			complete, err = trace.AppendComplete(complete[:0], separate)
		}
		if err != nil {
			return nil, err
		}
		body = protowire.AppendBytes(protowire.AppendTag(body, 1, protowire.BytesType), complete)
		if len(body) > maxManyBytes { // each trace repeats the resources that it shares with others
			break
		}
	}
	return body, nil
}
