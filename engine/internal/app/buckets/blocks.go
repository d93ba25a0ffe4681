package buckets

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/read/frontend"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Blocks adapts the catalog to what queriers, replicas and query-frontends need.
type Blocks struct {
	*catalog.Catalog
	marks *tracemarks.Store
	local LocalBlocks
}

// LocalBlocks has the blocks that the replicas of this process still have on their disks.
type LocalBlocks interface {
	// OwnBlock returns nil if no replica has the block.
	OwnBlock(tenantID, id string) columnar.Source
}

// Blocks returns the blocks of the bucket. It reads a block from the local disk if it is there.
func (s *Storage) Blocks(local LocalBlocks) Blocks { return Blocks{s.Catalog, s.Marks, local} }

// Open opens a block.
func (b Blocks) Open(ctx context.Context, tenantID, id string) (columnar.Source, error) {
	if own := b.local.OwnBlock(tenantID, id); own != nil {
		return own, nil
	}
	return b.OpenSource(ctx, tenantID, id)
}

// OpenWithoutFields implements executor.Blocks.
func (b Blocks) OpenWithoutFields(ctx context.Context, tenantID, id string) (columnar.Source, error) {
	if own := b.local.OwnBlock(tenantID, id); own != nil {
		return own, nil
	}
	return b.Catalog.OpenWithoutFields(ctx, tenantID, id)
}

// OpenTrace implements executor.Blocks.
func (b Blocks) OpenTrace(ctx context.Context, tenantID, id string, t trace.ID) (columnar.Source, error) {
	if own := b.local.OwnBlock(tenantID, id); own != nil {
		return own, nil
	}
	return b.Catalog.OpenTrace(ctx, tenantID, id, t)
}

// Overlapping lists the blocks with spans in a time range, newest first.
func (b Blocks) Overlapping(tenantID string, start, end int64) ([]frontend.Block, []string) {
	var missing []string
	if err := b.Current(tenantID); err != nil {
		missing = []string{err.Error()}
	}
	metas := b.Catalog.Overlapping(tenantID, start, end)
	out := make([]frontend.Block, len(metas))
	for i, m := range metas {
		out[i] = frontend.Block{ID: m.ID, Replaces: m.Replaces, Start: m.Start.UnixNano(), End: m.End.UnixNano(),
			Bytes: m.DataBytes}
		out[i].Settled, out[i].DisjointFrom = m.Settled, m.DisjointFrom
		out[i].Traces.First, out[i].Traces.Last = trace.ID(m.MinTrace), trace.ID(m.MaxTrace)
		if !m.Received.IsZero() {
			out[i].Received = m.Received.UnixNano()
		}
	}
	return out, missing
}

// Deleted implements executor.Blocks.
func (b Blocks) Deleted(ctx context.Context, tenantID, version string) (func(source string) []trace.ID, error) {
	marks, err := b.marks.AtLeast(ctx, tenantID, version)
	if err != nil {
		return nil, err
	}
	return marks.DeletedIn, nil
}

// BlockTimes returns pairs of a start and an end that cover the spans in the blocks of a tenant.
func (s *Storage) BlockTimes(tenantID string) (times []int64) {
	for _, m := range s.Catalog.Blocks(tenantID) {
		for _, r := range m.Times() {
			times = append(times, r.Start, r.End)
		}
	}
	return times
}
