package frontend

import (
	"context"
	"slices"

	"google.golang.org/grpc/codes"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/read/tracepart"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Filters and pruning exist for the traces that are too large to show. So a trace that does not fit into the memory of
// a query passes through them one share of its spans after the other.

// The numbers of shares of such a trace: at first, and at most.
const (
	firstShares = 4
	maxShares   = 1024
)

// reduceTrace returns a part of a trace. If even that is too large, or takes too long, a client that accepts a cut
// trace gets a part of the earliest spans.
func (s *session) reduceTrace(id trace.ID, w timeRange, part tracePart) (*result, reduction, error) {
	cuts := s.cutsTrace
	s.cutsTrace = false
	found, how, err := s.reduceInMemory(id, w, part)
	if codeOf(err) == codes.ResourceExhausted && part.canStream() {
		found, how, err = s.reduceInShares(id, w, part)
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
	how, err := part.apply(s.ctx, tracepart.InMemory(found.Trace), &found.Trace)
	s.results.Trim(int64(len(found.Trace)))
	return found, how, err
}

func (s *session) reduceInShares(id trace.ID, w timeRange, part tracePart) (*result, reduction, error) {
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
	r := &shareReader{s: s, id: id, w: w, sum: &result{Response: new(query.Response)}}
	for i := range uint32(firstShares) {
		r.shares = append(r.shares, trace.Share{Index: i, Of: firstShares})
	}
	how, err := part.apply(s.ctx, r.each, &r.sum.Trace)
	staysWhole := how.pruned == prunedBeforeArrival && part.filter == nil
	if err == nil && (staysWhole || r.sum.TraceExceeds(s.limits.traceBytes)) {
		err = errTraceTooLarge
	}
	if err == nil {
		r.sum.Trace, err = separateSharedIDs(r.sum.Trace)
	}
	return r.sum, how, err
}

// shareReader reads a trace in shares that fit into memory.
type shareReader struct {
	s      *session
	id     trace.ID
	w      timeRange
	shares []trace.Share // together they have each span once
	sum    *result       // gets the gaps
}

// each implements [tracepart.Spans].
func (r *shareReader) each(visit func(otlp []byte) error) error {
	for i := 0; i < len(r.shares); {
		found, err := r.s.run(query.Request{TraceID: &r.id, TraceShare: r.shares[i]}, r.w)
		switch {
		case codeOf(err) == codes.ResourceExhausted && r.shares[i].Of < maxShares:
			r.halveFrom(i)
		case err != nil:
			return err
		default:
			for _, g := range found.Gaps() {
				if !slices.Contains(r.sum.Missing, g) {
					r.sum.AddGaps(g)
				}
			}
			if err := visit(found.Trace); err != nil {
				return err
			}
			i++
		}
		r.s.releaseResults()
	}
	return nil
}

// halveFrom divides a share and all later ones, which are about as large.
func (r *shareReader) halveFrom(first int) {
	var halves []trace.Share
	for _, x := range r.shares[first:] {
		halves = append(halves, trace.Share{Index: x.Index, Of: 2 * x.Of}, trace.Share{Index: x.Index + x.Of, Of: 2 * x.Of})
	}
	r.shares = append(r.shares[:first], halves...)
}
