package querytest

import (
	"context"
	"errors"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Blocks is an executor.Blocks that opens a block in the same way for every request. It has no summaries, and knows no
// deletions.
type Blocks func(ctx context.Context, tenantID, id string) (columnar.Source, error)

// Open implements executor.Blocks.
func (b Blocks) Open(ctx context.Context, tenantID, id string) (columnar.Source, error) {
	return b(ctx, tenantID, id)
}

// OpenTrace implements executor.Blocks.
func (b Blocks) OpenTrace(ctx context.Context, tenantID, id string, _ trace.ID) (columnar.Source, error) {
	return b(ctx, tenantID, id)
}

// OpenWithoutFields implements executor.Blocks.
func (b Blocks) OpenWithoutFields(ctx context.Context, tenantID, id string) (columnar.Source, error) {
	return b(ctx, tenantID, id)
}

// Deleted implements executor.Blocks.
func (Blocks) Deleted(context.Context, string, string) (func(source string) []trace.ID, error) {
	return nil, errors.New("the tenant has deleted traces, and the test has no list of them")
}

// OpenSummary implements executor.Blocks.
func (Blocks) OpenSummary(context.Context, string, summary.Name) (*summary.Summary, error) {
	return nil, errors.New("the test has no summaries")
}

// SummaryFailed implements executor.Blocks.
func (Blocks) SummaryFailed(string, summary.Name, error) {}

// CountSpans implements executor.Blocks.
func (Blocks) CountSpans(_, _ int64) {}

// DeletingBlocks is [Blocks] with a list of deleted traces.
type DeletingBlocks struct {
	Blocks
	List func(ctx context.Context, tenantID, version string) (func(source string) []trace.ID, error)
}

// Deleted implements executor.Blocks.
func (b DeletingBlocks) Deleted(ctx context.Context, tenantID, version string) (func(string) []trace.ID, error) {
	return b.List(ctx, tenantID, version)
}
