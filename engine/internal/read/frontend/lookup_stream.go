package frontend

import (
	"context"

	"google.golang.org/grpc/codes"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tracepart"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Filters and pruning exist for the traces that are too large to show. So a trace that does not fit into the memory of
// a query is not fetched. It passes through them as a stream, in the place that evaluates it for a search.

// reduceTrace returns a part of a trace. If even that is too large, or takes too long, a client that accepts a cut
// trace gets a part of the earliest spans.
func (s *session) reduceTrace(id trace.ID, w timeRange, part tracePart) (*result, reduction, error) {
	cuts := s.cutsTrace
	s.cutsTrace = false
	found, how, err := s.reduceInMemory(id, w, part)
	if codeOf(err) == codes.ResourceExhausted && !query.NeedsWholeTraces(part.Query) {
		found, how, err = s.reduceInPlace(id, w, part)
	}
	s.cutsTrace = cuts
	isTooSlow := codeOf(err) == codes.DeadlineExceeded && s.ctx.Err() == nil
	if cuts && (isTooSlow || codeOf(err) == codes.ResourceExhausted) {
		s.releaseResults()
		return s.reduceInMemory(id, w, part)
	}
	return found, how, err
}

// releaseResults returns the memory of all earlier runs.
func (s *session) releaseResults() {
	s.jobs.Wait()
	s.results.Trim(0)
}

func (s *session) reduceInMemory(id trace.ID, w timeRange, part tracePart) (*result, reduction, error) {
	found, err := s.lookUp(id, w)
	if err != nil {
		return nil, reduction{}, err
	}
	memory := s.responseMemory()
	defer memory.budget.Release()
	if err := memory.reserve(completionBytes(found.Trace)); err != nil {
		return nil, reduction{}, err
	}
	found.Trace, err = separateSharedIDs(found.Trace)
	if err != nil {
		return nil, reduction{}, err
	}
	memory.budget.Trim(0)
	kept, err := s.selectFrom(found.Trace, part, memory)
	if err != nil {
		return nil, reduction{}, peer.StatusOf(err)
	}
	if !part.staysWhole(kept) {
		found.Trace = kept.OTLP
	}
	s.results.Trim(int64(len(found.Trace)))
	return found, reductionOf(kept), nil
}

// columnsPerByte estimates the memory of the columns of a trace per byte of its encoding.
const columnsPerByte = 4

func (s *session) selectFrom(otlp []byte, part tracePart, memory responseMemory) (*tracepart.Part, error) {
	if part.Query == "" {
		return part.Prune(s.ctx, tracepart.InMemory(otlp))
	}
	if err := memory.reserve(columnsPerByte * len(otlp)); err != nil {
		return nil, err
	}
	source, err := recent.NewSource("trace", otlp)
	if err != nil {
		return nil, err
	}
	var pieces tracepart.Pieces
	for _, segment := range source.Segments() {
		pieces = append(pieces, tracepart.Piece{Segment: segment})
	}
	return part.Apply(s.ctx, pieces)
}

func (s *session) reduceInPlace(id trace.ID, w timeRange, part tracePart) (*result, reduction, error) {
	s.releaseResults()
	if timeout := s.f.cfg.Timeout; timeout > 0 { // leaves time for the earliest spans
		outer := s.ctx
		ctx, cancel := context.WithTimeout(outer, timeout*2/3)
		s.ctx = ctx
		defer func() {
			cancel()
			s.ctx = outer
		}()
	}
	sum := &result{Response: &query.Response{Search: new(search.Result)}}
	var found []search.Trace
	for _, tenantID := range s.tenants {
		if s.isPinned(tenantID, id) { // a search does not see the pinned copy, which may have further spans
			return nil, reduction{}, errTraceTooLarge
		}
		req := search.Request{Query: "{}", Tenant: tenantID, Selection: part.Selection}
		some, err := s.searchSome(req, true, w, map[trace.ID]*search.Trace{id: nil}, sum)
		if err != nil {
			return nil, reduction{}, err
		}
		found = append(found, some...)
	}
	// A node of the previous release returns no part.
	hasOnePart := len(found) == 1 && found[0].Part != nil
	if !hasOnePart || found[0].Unsure || part.staysWhole(found[0].Part) {
		return nil, reduction{}, errTraceTooLarge
	}
	otlp, err := separateSharedIDs(found[0].Part.OTLP)
	sum.Response = &query.Response{Trace: otlp, Missing: sum.Gaps()}
	switch {
	case err != nil:
	case sum.TraceExceeds(s.limits.traceBytes):
		err = errTraceTooLarge
	default:
		err = s.checkComplete(sum)
	}
	return sum, reductionOf(found[0].Part), err
}
