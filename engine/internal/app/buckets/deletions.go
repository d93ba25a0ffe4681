package buckets

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/app/horizon"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// IsBehind reports whether a block that the backend worker has not examined was sealed before uploads knew a deletion.
func (s *Storage) IsBehind(tenantID string, marks *tracemarks.Marks, d *tracemarks.Deletion) bool {
	return marks.Progress.Pending == 0 && slices.ContainsFunc(s.Catalog.Blocks(tenantID), func(m *block.Meta) bool {
		return m.Level == 0 && !marks.IsClean(m.ID) && m.Created.Before(d.Time.Add(horizon.DeletionDelay(s.cfg)))
	})
}

// FrontendMarks adapts the deletions, pins and refusals to what a query-frontend needs.
type FrontendMarks struct {
	*tracemarks.Store
	Limits func(tenantID string) tenant.Limits
}

// Deletions implements frontend.Marks.
func (m FrontendMarks) Deletions(ctx context.Context, tenantID string) (string, error) {
	marks, err := m.Polled(ctx, tenantID)
	if err != nil {
		return "", err
	}
	return marks.Version(), nil
}

// Refused implements frontend.Marks. It asks the bucket only for a tenant that has refusals, or that has a limit and so
// may have got its first one since the last poll.
func (m FrontendMarks) Refused(ctx context.Context, tenantID string, ids []trace.ID) ([]trace.ID, error) {
	marks, err := m.Polled(ctx, tenantID)
	if err != nil {
		return nil, err
	}
	if marks.HasRefusals() {
		return m.Store.Refused(ctx, tenantID, ids)
	}
	l := m.Limits(tenantID)
	if l.Global.MaxBytesPerTrace == 0 && l.Ingestion.MaxTracesPerUser == 0 && l.Ingestion.MaxGlobalTracesPerUser == 0 {
		return nil, nil
	}
	return m.FirstRefused(ctx, tenantID, ids)
}
