package frontend

import (
	"net/http"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// findTrace parses the further parameters of a request for a trace and runs it. The trace may be empty.
func (s *session) findTrace(r *http.Request, p *params) (*result, error) {
	id, err := trace.ParseID(r.PathValue("traceID"))
	if err != nil {
		return nil, clientError{err}
	}
	p.refuseSharding()
	w := p.window(s.f.now())
	if p.err != nil {
		return nil, p.err
	}
	return s.run(query.Request{TraceID: &id, MaxTraceBytes: s.limits.traceBytes}, w)
}

// completeTrace separates spans that share an ID, selects a part, and adds the empty messages that strict clients expect.
func (s *session) completeTrace(otlp []byte, part tracePart) (_ []byte, omitted []string, err error) {
	// Each step copies the trace and drops the previous copy.
	if err := s.responseMemory().reserve(len(otlp) + len(otlp)/4); err != nil {
		return nil, nil, err
	}
	if otlp, err = separateSharedIDs(otlp); err != nil {
		return nil, nil, err
	}
	if otlp, omitted, err = s.selectPart(part, otlp); err != nil {
		return nil, nil, err
	}
	otlp, err = trace.AppendComplete(make([]byte, 0, len(otlp)+len(otlp)/16), otlp)
	return otlp, omitted, err
}

// serveTraceV1 serves /api/traces/{id}: the trace without a status.
func (s *session) serveTraceV1(w *response, r *http.Request) error {
	p := params{Values: r.URL.Query()}
	if p.tracePart() != (tracePart{}) {
		return badRequest("q and span_pruning need /api/v2/traces, because only that API can mark a trace as partial")
	}
	found, err := s.findTrace(r, &p)
	switch {
	case err != nil:
		return err
	case len(found.Trace) == 0 && len(found.Missing) > 0:
		return errUnreadable(found.missing())
	case len(found.Trace) == 0:
		return errNotFound
	}
	s.warn(w, found.missing())
	otlp, _, err := s.completeTrace(found.Trace, tracePart{})
	if err != nil {
		return err
	}
	if wantsProtobuf(r) {
		return w.send(typeProtobuf, otlp)
	}
	return encodeTrace(s.jsonStream(w), "", otlp, trace.JSONOptions{Base64IDs: true, EnumNames: true, Batches: true}, nil)
}

// serveTraceV2 serves /api/v2/traces/{id}: the trace with a status. As in Tempo, an unknown trace is empty and a trace
// over the size limit is truncated.
func (s *session) serveTraceV2(w *response, r *http.Request) error {
	s.showsPartial()
	s.cutsTrace = !s.refusePartial
	p := params{Values: r.URL.Query()}
	part := p.tracePart()
	found, err := s.findTrace(r, &p)
	if err != nil {
		return err
	}
	s.countPartial(found.missing())
	otlp, omitted, err := s.completeTrace(found.Trace, part)
	if err != nil {
		return err
	}
	missing := append(found.missing(), omitted...) // the client has asked for these to be left out
	if wantsProtobuf(r) {
		return w.send(typeProtobuf, traceByIDResponse(otlp, missing))
	}
	if wantsOutline(r) {
		b, err := s.appendOutline(nil, otlp, missing)
		if err != nil {
			return err
		}
		return w.send(typeOutline+"+json", b)
	}
	rest := append(appendPartial([]byte(`,"metrics":{}`), missing), '}')
	return encodeTrace(s.jsonStream(w), `{"trace":`, otlp, trace.JSONOptions{Base64IDs: true, EnumNames: true}, rest)
}

// encodeTrace sends a trace as JSON between two texts.
func encodeTrace(out *textStream, before string, otlp []byte, o trace.JSONOptions, after []byte) error {
	b, err := trace.StreamJSON([]byte(before), otlp, o, out.flush)
	if err != nil {
		return err
	}
	return out.end(append(b, after...))
}

// traceByIDResponse encodes a tempopb.TraceByIDResponse around an encoded trace.
func traceByIDResponse(otlp []byte, missing []string) []byte {
	b := protowire.AppendTag(make([]byte, 0, len(otlp)+64), 1, protowire.BytesType)
	b = protowire.AppendBytes(b, otlp)
	b = protowire.AppendTag(b, 2, protowire.BytesType)
	b = protowire.AppendBytes(b, nil)
	if len(missing) > 0 {
		b = protowire.AppendTag(b, 3, protowire.VarintType)
		b = protowire.AppendVarint(b, 1)
		b = protowire.AppendTag(b, 4, protowire.BytesType)
		b = protowire.AppendString(b, strings.Join(missing, "; "))
	}
	return b
}
