package buckets

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/app/horizon"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
)

// IsBehind reports whether a block that the backend worker has not examined was sealed before uploads knew a deletion.
func (s *Storage) IsBehind(tenantID string, marks *tracemarks.Marks, d *tracemarks.Deletion) bool {
	return marks.Progress.Pending == 0 && slices.ContainsFunc(s.Catalog.Blocks(tenantID), func(m *block.Meta) bool {
		return m.Level == 0 && !marks.IsClean(m.ID) && m.Created.Before(d.Time.Add(horizon.DeletionDelay(s.cfg)))
	})
}

// FrontendMarks adapts the deletions and pins to what a query-frontend needs.
type FrontendMarks struct{ *tracemarks.Store }

// Deletions implements frontend.Marks.
func (m FrontendMarks) Deletions(ctx context.Context, tenantID string) (string, error) {
	marks, err := m.Polled(ctx, tenantID)
	if err != nil {
		return "", err
	}
	return marks.Version(), nil
}
