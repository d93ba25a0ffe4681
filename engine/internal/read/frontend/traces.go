package frontend

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// findTrace parses the further parameters of a request for a trace and runs it. The trace may be empty.
func (s *session) findTrace(r *http.Request, p *params, part tracePart) (found *result, how reduction, _ error) {
	id, err := trace.ParseID(r.PathValue("traceID"))
	if err != nil {
		return nil, how, clientError{err}
	}
	p.refuseSharding()
	w := p.window(s.f.now())
	if p.err != nil {
		return nil, how, p.err
	}
	if part == (tracePart{}) {
		found, err = s.lookUp(id, w)
	} else {
		found, how, err = s.reduceTrace(id, w, part)
	}
	if err != nil || (len(found.Trace) == 0 && !s.cutsTrace) {
		return found, how, err
	}
	refused := s.refusedSpans(id)
	if len(refused) > 0 && s.refusePartial && s.chosePartial {
		return nil, how, status.Errorf(codes.ResourceExhausted,
			"the trace is partial; accept that with %s=true. Missing: %s", partialParam, joinMissing(gap.Texts(refused)))
	}
	found.AddGaps(refused...)
	return found, how, nil
}

// smallerParts are the sizes that a lookup tries, in this order, if a trace does not fit into the memory of a query.
var smallerParts = [...]int{64 << 20, 16 << 20, 4 << 20, 512 << 10, 32 << 10}

// lookUp returns a trace. By default no limit keeps a trace from growing, so it can outgrow the memory of a query. A
// client that accepts a part then gets the earliest spans, so that every stored trace can be opened.
func (s *session) lookUp(id trace.ID, w timeRange) (*result, error) {
	found, err := s.runLookup(id, w, s.limits.traceBytes)
	for _, limit := range smallerParts {
		if !s.cutsTrace || codeOf(err) != codes.ResourceExhausted {
			break
		}
		if stricter(limit, s.limits.traceBytes) == s.limits.traceBytes {
			continue
		}
		s.releaseResults()
		found, err = s.runLookup(id, w, limit)
		if err != nil {
			continue
		}
		// The jobs name the tenant's limit as the reason, which is wrong here.
		byMemory := gap.New(gap.Limit, "spans of the trace that exceed %d bytes, because the whole trace "+
			"does not fit into the memory of a query (querier.max_bytes_per_query)", limit)
		if byLimit := search.TraceLimitGap(limit); slices.Contains(found.Missing, byLimit) {
			found.Missing = slices.DeleteFunc(found.Missing, func(g gap.Gap) bool { return g == byLimit })
			found.AddGaps(byMemory)
		}
	}
	return found, err
}

// runLookup finds at most limit bytes of a trace; 0 is no limit. It fails if the response would not fit into memory.
func (s *session) runLookup(id trace.ID, w timeRange, limit int) (*result, error) {
	found, err := s.run(query.Request{TraceID: &id, TraceShare: s.share, MaxTraceBytes: limit}, w)
	if err != nil || !s.cutsTrace {
		return found, err
	}
	s.wasCut = found.TraceExceeds(limit)
	response := s.responseMemory()
	if err := response.reserve(completionBytes(found.Trace)); err != nil {
		return nil, err
	}
	return found, response.reserve(0)
}

// completionBytes returns the memory that [session.completeTrace] needs. Each of its steps copies the trace and drops
// the previous copy.
func completionBytes(otlp []byte) int { return len(otlp) + len(otlp)/4 }

// completeTrace separates spans that share an ID, and adds the empty messages that strict clients expect. The new IDs
// depend on all spans, so a share keeps its IDs, and a part has got them before it was selected.
func (s *session) completeTrace(otlp []byte, part tracePart) (_ []byte, err error) {
	if err := s.responseMemory().reserve(completionBytes(otlp)); err != nil {
		return nil, err
	}
	if s.share.Of == 0 && part == (tracePart{}) {
		if otlp, err = separateSharedIDs(otlp); err != nil {
			return nil, err
		}
	}
	return trace.AppendComplete(make([]byte, 0, len(otlp)+len(otlp)/16), otlp)
}

// serveTraceV1 serves /api/traces/{id}: the trace without a status.
func (s *session) serveTraceV1(w *response, r *http.Request) error {
	p := params{Values: r.URL.Query()}
	if p.tracePart(false) != (tracePart{}) || p.Get("part") != "" {
		return badRequest("part, q and span_pruning need /api/v2/traces, because only that API can mark a trace as partial")
	}
	found, _, err := s.findTrace(r, &p, tracePart{})
	switch {
	case err != nil:
		return err
	case len(found.Trace) == 0 && len(found.Missing) > 0:
		return errUnreadable(found.missing())
	case len(found.Trace) == 0:
		return errNotFound
	}
	s.warn(w, found.missing())
	otlp, err := s.completeTrace(found.Trace, tracePart{})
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
	part := p.tracePart(s.limits.prunes)
	s.share = p.share(part)
	found, how, err := s.findTrace(r, &p, part)
	if err != nil {
		return err
	}
	s.countPartial(found.missing())
	if s.wasCut {
		w.Header().Set("X-Trace-Cut", "true")
	}
	otlp, err := s.completeTrace(found.Trace, part)
	if err != nil {
		return err
	}
	missing := append(found.missing(), how.omitted...) // the client has asked for these to be left out
	if wantsProtobuf(r) {
		return w.send(typeProtobuf, traceByIDResponse(otlp, missing, how.pruned))
	}
	if wantsOutline(r) {
		b, err := s.appendOutline(nil, otlp, missing)
		if err != nil {
			return err
		}
		return w.send(typeOutline+"+json", b)
	}
	rest := appendPartial([]byte(`,"metrics":{}`), missing)
	if how.pruned != notPruned {
		rest = strconv.AppendInt(append(rest, `,"pruneStatus":`...), int64(how.pruned), 10)
	}
	rest = append(rest, '}')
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
func traceByIDResponse(otlp []byte, missing []string, pruned pruneStatus) []byte {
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
	if pruned != notPruned {
		b = protowire.AppendTag(b, 5, protowire.VarintType)
		b = protowire.AppendVarint(b, uint64(pruned))
	}
	return b
}
