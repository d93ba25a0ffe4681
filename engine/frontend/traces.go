package frontend

import (
	"fmt"
	"net/http"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/trace"
)

// findTrace parses the parameters of a request for a trace and runs it. The trace may be empty.
func (s *session) findTrace(r *http.Request) (*result, error) {
	if err := refuseUnsupportedLookup(r); err != nil {
		return nil, err
	}
	id, err := trace.ParseID(r.PathValue("traceID"))
	if err != nil {
		return nil, clientError{err}
	}
	p := params{Values: r.URL.Query()}
	w := p.seconds()
	if p.err != nil {
		return nil, p.err
	}
	return s.run(query.Request{TraceID: &id}, w)
}

// refuseUnsupportedLookup refuses the parameters with which Tempo returns only a part of a trace.
func refuseUnsupportedLookup(r *http.Request) error {
	if r.PathValue("traceID") == "diff" {
		return badRequest("tempod cannot compare traces")
	}
	values := r.URL.Query()
	for _, p := range [...]struct{ name, whole string }{{"mode", "all"}, {"q", "{}"}, {"span_pruning", "false"}} {
		if v := values.Get(p.name); v != "" && v != p.whole {
			return badRequest("parameter %s is not supported: tempod returns whole traces", p.name)
		}
	}
	return nil
}

// completeTrace adds the empty messages that strict clients expect, and separates spans that share an ID.
func (s *session) completeTrace(otlp []byte) ([]byte, error) {
	if err := s.responseMemory().reserve(2 * len(otlp)); err != nil {
		return nil, err
	}
	otlp, err := separateSharedIDs(otlp)
	if err != nil {
		return nil, err
	}
	return trace.AppendComplete(make([]byte, 0, len(otlp)+len(otlp)/16), otlp)
}

// serveTraceV1 serves /api/traces/{id}: the trace without a status.
func (s *session) serveTraceV1(w *response, r *http.Request) error {
	found, err := s.findTrace(r)
	switch {
	case err != nil:
		return err
	case len(found.Trace) == 0 && len(found.Missing) > 0:
		return errUnreadable(found.Missing)
	case len(found.Trace) == 0:
		return errNotFound
	case s.limits.traceBytes > 0 && len(found.Trace) > s.limits.traceBytes:
		return errTraceTooLarge
	}
	s.warn(w, found.Missing)
	otlp, err := s.completeTrace(found.Trace)
	if err != nil {
		return err
	}
	if wantsProtobuf(r) {
		return w.send(typeProtobuf, otlp)
	}
	b, err := s.appendTrace(nil, otlp, trace.JSONOptions{Base64IDs: true, EnumNames: true, Batches: true})
	if err != nil {
		return err
	}
	return w.send(typeJSON, b)
}

// serveTraceV2 serves /api/v2/traces/{id}: the trace with a status. As in Tempo, an unknown trace is empty and a trace
// over the size limit is truncated.
func (s *session) serveTraceV2(w *response, r *http.Request) error {
	s.showsPartial()
	found, err := s.findTrace(r)
	if err != nil {
		return err
	}
	otlp, truncated, err := truncateTrace(found.Trace, s.limits.traceBytes)
	if err != nil {
		return err
	}
	if truncated {
		found.Missing = append(found.Missing, fmt.Sprintf("spans of a trace of %d bytes that exceed %d bytes (global.max_bytes_per_trace)", len(found.Trace), s.limits.traceBytes))
	}
	s.countPartial(found.Missing)
	if otlp, err = s.completeTrace(otlp); err != nil {
		return err
	}
	if wantsProtobuf(r) {
		return w.send(typeProtobuf, traceByIDResponse(otlp, found.Missing))
	}
	if wantsOutline(r) {
		b, err := s.appendOutline(nil, otlp, found.Missing)
		if err != nil {
			return err
		}
		return w.send(typeOutline+"+json", b)
	}
	b, err := s.appendTrace([]byte(`{"trace":`), otlp, trace.JSONOptions{Base64IDs: true, EnumNames: true})
	if err != nil {
		return err
	}
	b = append(b, `,"metrics":{}`...)
	return w.send(typeJSON, append(appendPartial(b, found.Missing), '}'))
}

func (s *session) appendTrace(dst, otlp []byte, o trace.JSONOptions) ([]byte, error) {
	if err := s.responseMemory().reserve(jsonPerByte * len(otlp)); err != nil {
		return nil, err
	}
	return trace.AppendJSON(dst, otlp, o)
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

// truncateTrace returns the first spans of a trace, up to a size, and whether some are missing.
func truncateTrace(otlp []byte, limit int) ([]byte, bool, error) {
	if limit == 0 || len(otlp) <= limit {
		return otlp, false, nil
	}
	t := truncater{left: limit}
	if err := trace.Walk(otlp, &t); err != nil {
		return nil, false, err
	}
	return t.out.Append(make([]byte, 0, limit)), true, nil
}

// truncater copies spans until the limit is reached.
type truncater struct {
	out  trace.Builder
	left int
}

// Resource implements trace.Visitor.
func (t *truncater) Resource(g *trace.Group) error {
	t.left -= len(g.Raw)
	t.out.SetResource(g)
	return nil
}

// Scope implements trace.Visitor.
func (t *truncater) Scope(g *trace.Group) error {
	t.left -= len(g.Raw)
	t.out.SetScope(g)
	return nil
}

// Span implements trace.Visitor.
func (t *truncater) Span(raw []byte) error {
	if t.left -= len(raw) + 8; t.left < 0 { // with tag and length
		return nil
	}
	_, err := t.out.Add(raw)
	return err
}
