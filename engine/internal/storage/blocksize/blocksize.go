// Package blocksize finds out what takes the space in blocks, of tempod and of Tempo. Start with [Measure].
//
// The footer of a block has the size of each column, which is exact for an attribute with a column of its own. The
// other attributes share columns, and no column belongs to one service or span name. So the spans of some row groups
// are sampled, and the size of each column is divided as the sample divides it.
package blocksize

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// These numbers bound the work for any number of blocks.
const (
	maxMeasured    = 200 // blocks
	concurrentOpen = 64
	// A sample costs about as much as its whole row group, which in Tempo has up to 100 MB.
	minSampled, maxSampled = 4, 16     // row groups
	sampledBytes           = 160 << 20 // in all these row groups
	concurrentRead         = 8
	maxMissing             = 10
)

// Blocks lists and opens blocks. *catalog.Catalog implements it.
type Blocks interface {
	Blocks(tenantID string) []*block.Meta
	Overlapping(tenantID string, start, end int64) []*block.Meta
	OpenWithoutFields(ctx context.Context, tenantID string, id block.ID) (columnar.Source, error)
}

// Request selects blocks, and the length of the rankings.
type Request struct {
	Tenant     string
	Start, End int64 // Unix ns; an end of 0 is open
	Limit      int
}

// measurement collects the results of concurrent reads.
type measurement struct {
	blocks Blocks
	tenant string

	mu       sync.Mutex
	columns  map[columnar.StoredColumn]float64 // bytes in all blocks
	groups   []rowGroup
	measured int
	shares   map[columnar.StoredColumn]*division
	spans    int
	missing  []string
}

// rowGroup is a segment of a measured block. It stands for weight times its own bytes.
type rowGroup struct {
	block         block.ID
	index         int
	bytes, weight float64
	largest       int64 // spans of one trace
}

// Measure ranks the content of the blocks with spans in a range.
func Measure(ctx context.Context, b bucket.Bucket, blocks Blocks, r Request) (*traceapi.Size, error) {
	metas := slices.Clone(blocks.Overlapping(r.Tenant, r.Start, r.End))
	slices.SortFunc(metas, func(a, b *block.Meta) int { return strings.Compare(a.ID, b.ID) })
	size := &traceapi.Size{Blocks: len(metas)}
	for i, m := range metas {
		if i == 0 || m.Start.Before(size.Start) {
			size.Start = m.Start.UTC()
		}
		if m.End.After(size.End) {
			size.End = m.End.UTC()
		}
	}
	listing, ctx := errgroup.WithContext(ctx)
	listing.Go(func() error { return addObjects(ctx, b, r.Tenant, blocks.Blocks(r.Tenant), metas, size) })
	m := &measurement{blocks: blocks, tenant: r.Tenant, columns: map[columnar.StoredColumn]float64{},
		shares: map[columnar.StoredColumn]*division{}}
	m.measureBlocks(ctx, metas)
	m.sampleGroups(ctx)
	size.Traces = m.rankTraces(ctx, r.Limit)
	interrupted := ctx.Err()
	if err := listing.Wait(); err != nil {
		return nil, fmt.Errorf("list the blocks: %w", err)
	}
	if interrupted != nil {
		return nil, interrupted
	}
	slices.Sort(m.missing)
	m.missing = slices.Compact(m.missing)
	if over := len(m.missing) - maxMissing; over > 0 {
		m.missing = append(m.missing[:maxMissing], fmt.Sprintf("%d more blocks", over))
	}
	size.MeasuredBlocks, size.SampledSpans, size.Missing = m.measured, m.spans, m.missing
	m.rank(size, r.Limit)
	return size, nil
}

// addObjects adds up the objects of the selected blocks, and the objects of blocks that are not listed at all.
func addObjects(
	ctx context.Context, b bucket.Bucket, tenantID string, listed, selected []*block.Meta, size *traceapi.Size,
) error {
	isSelected := map[block.ID]bool{}
	for _, m := range listed {
		isSelected[m.ID] = false
	}
	for _, m := range selected {
		isSelected[m.ID] = true
	}
	return b.List(ctx, tenantID+"/", func(o bucket.Object) error {
		id, _, _ := strings.Cut(o.Name[len(tenantID)+1:], "/")
		if counts, isListed := isSelected[id]; counts {
			size.Bytes += o.Size
		} else if !isListed {
			size.UnlistedBytes += o.Size
		}
		return nil
	})
}

// choose picks at most n items, each with a chance that follows its size, and evenly along the list. It returns their
// weights by index. The sum of their sizes times their weights is the size of all items.
func choose[T any](items []T, n int, sizeOf func(T) float64) map[int]float64 {
	weights, total := map[int]float64{}, 0.0
	for _, item := range items {
		total += sizeOf(item)
	}
	step := total / float64(n)
	next := step / 2
	for i, item := range items {
		if len(items) <= n {
			weights[i] = 1
			continue
		}
		for next -= sizeOf(item); next < 0; next += step {
			weights[i] += step / sizeOf(item)
		}
	}
	return weights
}

// each calls read for the chosen items, some at a time, and notes the blocks for which it fails.
func (m *measurement) each(weights map[int]float64, limit int, read func(i int, weight float64) (block.ID, error)) {
	var reads errgroup.Group
	reads.SetLimit(limit)
	for _, i := range slices.Sorted(maps.Keys(weights)) {
		reads.Go(func() (err error) {
			var id block.ID
			defer func() {
				if err != nil {
					m.mu.Lock()
					defer m.mu.Unlock()
					m.missing = append(m.missing, fmt.Sprintf("block %s cannot be read: %v", id, err))
				}
			}()
			defer panics.Recover(&err)
			id, err = read(i, weights[i])
			return err
		})
	}
	_ = reads.Wait() // the errors are in missing
}

// measureBlocks reads the sizes of the columns from the footers.
func (m *measurement) measureBlocks(ctx context.Context, metas []*block.Meta) {
	chosen := choose(metas, maxMeasured, func(b *block.Meta) float64 { return float64(b.DataBytes + b.ResourcesBytes) })
	m.each(chosen, concurrentOpen, func(i int, weight float64) (block.ID, error) {
		id := metas[i].ID
		source, err := m.blocks.OpenWithoutFields(ctx, m.tenant, id)
		if err != nil {
			return id, err
		}
		sizes := map[columnar.StoredColumn]int64{}
		var groups []rowGroup
		for index, s := range source.Segments() {
			s.(columnar.Measured).StoredBytes(sizes)
			groups = append(groups, rowGroup{id, index, float64(max(s.Info().Bytes, 1)), weight, largestTrace(s)})
		}
		m.mu.Lock()
		defer m.mu.Unlock()
		for column, bytes := range sizes {
			m.columns[column] += weight * float64(bytes)
		}
		m.groups, m.measured = append(m.groups, groups...), m.measured+1
		return id, nil
	})
	slices.SortStableFunc(m.groups, func(a, b rowGroup) int { return strings.Compare(a.block, b.block) })
}

// sampleGroups finds out how spans divide the columns.
func (m *measurement) sampleGroups(ctx context.Context) {
	largest := 1.0
	for _, g := range m.groups {
		largest = max(largest, g.bytes)
	}
	n := int(min(max(sampledBytes/largest, minSampled), maxSampled))
	chosen := choose(m.groups, n, func(g rowGroup) float64 { return g.bytes * g.weight })
	m.each(chosen, concurrentRead, func(i int, weight float64) (block.ID, error) {
		g := m.groups[i]
		source, err := m.blocks.OpenWithoutFields(ctx, m.tenant, g.block)
		if err != nil {
			return g.block, err
		}
		s, err := sampleOf(ctx, source.Segments()[g.index].(columnar.Measured))
		if err != nil {
			return g.block, err
		}
		s.weigh()
		m.mu.Lock()
		defer m.mu.Unlock()
		s.divide(m.shares, weight*g.weight)
		m.spans += s.spans
		return g.block, nil
	})
}
