package frontend

import (
	"context"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Marks knows the deleted and the pinned traces of tenants.
type Marks interface {
	// Deletions returns the value of [query.Request.Deletions].
	Deletions(ctx context.Context, tenantID string) (string, error)
	// PinnedSpans returns the copy of a pinned trace, and nothing for other traces.
	PinnedSpans(ctx context.Context, tenantID string, id trace.ID) ([]byte, error)
	// Refused returns those of some traces of which a limit has refused spans.
	Refused(ctx context.Context, tenantID string, ids []trace.ID) ([]trace.ID, error)
}

// nameDeletions makes the jobs of a request leave out the deleted traces. Without their list there is no result, not even
// a partial one.
func (s *session) nameDeletions(req *query.Request) (err error) {
	if s.f.cfg.Marks == nil {
		return nil
	}
	if req.Deletions, err = s.f.cfg.Marks.Deletions(s.ctx, req.Tenant); err != nil && s.ctx.Err() == nil {
		return status.Errorf(codes.Unavailable, "cannot tell which traces are deleted: %v", err)
	}
	return err
}

// addPinned adds the pinned copies to the result of a lookup.
func (s *session) addPinned(req *query.Request, found *result) error {
	if s.f.cfg.Marks == nil || req.TraceID == nil {
		return nil
	}
	for _, id := range req.TraceIDs() {
		otlp, err := s.f.cfg.Marks.PinnedSpans(s.ctx, req.Tenant, id)
		if err == nil {
			otlp, err = req.TraceShare.Select(otlp)
		}
		if err != nil {
			found.AddGaps(gap.FromError(gap.Unreadable, "", err))
			return s.ctx.Err()
		}
		if err := req.Merge(s.ctx, found.Response, &query.Response{Trace: otlp}); err != nil {
			return err
		}
	}
	return nil
}

// isPinned reports whether a trace may have a pinned copy.
func (s *session) isPinned(tenantID string, id trace.ID) bool {
	if s.f.cfg.Marks == nil {
		return false
	}
	otlp, err := s.f.cfg.Marks.PinnedSpans(s.ctx, tenantID, id)
	return err != nil || len(otlp) > 0
}

// WholeTrace returns all spans of a trace as OTLP TracesData, which is empty for an unknown trace. It fails if some
// that this installation has taken may be missing.
func (f *Frontend) WholeTrace(ctx context.Context, tenantID string, id trace.ID) (otlp []byte, err error) {
	err = f.serve(ctx, "traces", tenantID, client{}, func(s *session) error {
		found, err := s.run(query.Request{TraceID: &id}, timeRange{})
		switch {
		case err != nil:
			return err
		case found.isUnusable():
			return errUnreadable(found.missing())
		}
		otlp = found.Trace
		return nil
	})
	return otlp, err
}

// StoredTraces returns those of some traces that searches find, and what could not be searched.
func (f *Frontend) StoredTraces(ctx context.Context, tenantID string, ids []trace.ID) (stored []trace.ID, missing []string, err error) {
	err = f.serve(ctx, "search", tenantID, client{}, func(s *session) error {
		sum := &result{Response: &query.Response{Search: new(search.Result)}}
		for batch := range slices.Chunk(ids, completeBatch) {
			wanted := make(map[trace.ID]*search.Trace, len(batch))
			for _, id := range batch {
				wanted[id] = nil
			}
			req := search.Request{Query: "{}", SpansPerSet: 1, SkipServices: true, Tenant: tenantID}
			found, err := s.searchTraces(req, timeRange{}, wanted, sum)
			if err != nil {
				return err
			}
			for i := range found {
				stored = append(stored, found[i].ID)
			}
		}
		missing = sum.missing()
		return nil
	})
	return stored, missing, err
}
