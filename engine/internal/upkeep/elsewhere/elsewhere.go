// Package elsewhere decides whether the spans of a block are in other blocks, so that the block may be removed or
// skipped. The backend worker, backups, pruning and restores all leave that decision to [Finder.Find].
//
// The list Replaces of a block says which blocks it hides from queries. It does not say that the block has their spans.
// For example:
//
//	A has the spans 1 and 2. A sender repeats span 2, which arrives in block B.
//	Settling replaces A with S, which has only span 1, because B has span 2.
//	If B is lost now, A has the last copy of span 2, although S replaces A.
//
// So only the direct input of a merge without settling is known to be in the output. For any other block, Find compares
// the spans.
package elsewhere

import (
	"context"
	"errors"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/tempoblock"
	"github.com/ringctl/ringctl/engine/internal/support/pause"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// cacheBytes is the memory for the pages of one comparison.
const cacheBytes = 64 << 20

// errNotCompared is the error for the rows of a result that has needed no comparison.
var errNotCompared = errors.New("no other block has the times of this block, so its spans were not read")

// Finder looks for spans in the blocks of one bucket. It is not safe for concurrent use.
type Finder struct {
	Bucket bucket.Bucket
	// IsSound reports whether every page of a block can be read. A comparison reads few pages, so Find calls it for
	// each block that turns out to have some of the spans. Nil means that the caller has checked all blocks.
	IsSound func(context.Context, *block.Meta) (bool, error)

	metas map[block.ID]*block.Meta
}

// Others describes the rest of a tenant. Its metas may come from an index or a scan.
type Others struct {
	// Kept are the blocks that may count as the place of a span.
	Kept []*block.Meta
	// Hidden are further blocks of the bucket. They have no part in the decision, only in [Result.CanBeCopied].
	Hidden []*block.Meta
	// Deleted are the traces that no block needs to have, ascending.
	Deleted []trace.ID
}

// Result locates the spans of a block.
type Result struct {
	// All reports that each span is in one of the blocks In, or is deleted. Only then may the block be dropped.
	All bool
	// Some reports that at least one span is in another block, or is deleted.
	Some bool
	// In lists the other blocks on which the result relies.
	In []block.ID
	// Lacking is the number of the remaining spans. For a whole block of Tempo it is an estimate.
	Lacking int64
	// CanBeCopied reports that adding the block as it is would add the remaining spans and change nothing else. That is
	// false if some spans would be stored twice, or if the block would hide another one or be hidden itself. The
	// remaining spans then need a new block, see [Result.Write].
	CanBeCopied bool

	of       *block.Meta
	segments []columnar.Segment
	rows     []columnar.Bitmap // the remaining rows of each segment
}

// Find determines which spans of a block are in other blocks of its tenant. The block is read from its own bucket.
//
// Times only rule blocks out. A span counts as present if its IDs, kind and content are equal, as in a merge.
func (f *Finder) Find(ctx context.Context, from bucket.Bucket, of *block.Meta, others Others) (*Result, error) {
	if slices.ContainsFunc(others.Kept, func(m *block.Meta) bool { return m.ID == of.ID }) {
		return &Result{All: true, Some: true, In: []block.ID{of.ID}}, nil
	}
	kept, hidden := near(of, others.Kept), near(of, others.Hidden)
	if len(kept)+len(hidden)+len(others.Deleted) == 0 {
		isEmpty := of.Spans == 0 && of.Format == ""
		return &Result{All: isEmpty, Lacking: of.Spans, CanBeCopied: true}, nil
	}
	if r, err := f.findMerged(ctx, of, kept); r != nil || err != nil {
		return r, err
	}
	stored, err := block.ReadMeta(ctx, from, of.Tenant, of.ID)
	if err != nil {
		return nil, err
	}
	r, err := f.compare(ctx, from, stored, kept, others.Deleted)
	if err != nil || r.Some || r.All {
		return r, err
	}
	isRelated, err := f.isRelated(ctx, stored, slices.Concat(kept, hidden))
	r.CanBeCopied = !isRelated
	return r, err
}

// near returns the blocks that may have spans of a block, or may be related to it.
func near(of *block.Meta, blocks []*block.Meta) (out []*block.Meta) {
	for _, m := range blocks {
		if (!m.Start.After(of.End) && !m.End.Before(of.Start)) || slices.Contains(m.Replaces, of.ID) {
			out = append(out, m)
		}
	}
	return out
}

// IsMergedInto reports whether the metadata says that a block has all spans of an input, except for deleted traces.
// Only [Finder.Find] proves that, because an index may have lost the field Settled.
//
// The list Replaces also names the inputs of earlier merges. One of these merges may have settled, and a later merge by
// release 0.5.0 does not pass that fact on. Each merge raises the level, so a block of the level just below the output
// is a direct input.
func IsMergedInto(input, output *block.Meta) bool {
	return !output.Settled && output.Level == input.Level+1 && slices.Contains(output.Replaces, input.ID)
}

// findMerged returns nil unless one of some blocks is the output of a plain merge of the block.
func (f *Finder) findMerged(ctx context.Context, of *block.Meta, kept []*block.Meta) (*Result, error) {
	for _, listed := range kept {
		if !IsMergedInto(of, listed) {
			continue
		}
		stored, err := f.meta(ctx, listed)
		if err != nil {
			return nil, err
		}
		if stored.Settled {
			continue
		}
		if ok, err := f.isSound(ctx, listed); ok || err != nil {
			return &Result{All: ok, Some: ok, In: []block.ID{listed.ID}}, err
		}
	}
	return nil, nil
}

// compare removes the rows of a block that are deleted or that other blocks have, and stops when none is left.
func (f *Finder) compare(
	ctx context.Context, from bucket.Bucket, of *block.Meta, kept []*block.Meta, deleted []trace.ID,
) (*Result, error) {
	cache := block.NewCache(cacheBytes)
	source, err := open(ctx, from, of, cache)
	if err != nil {
		return nil, err
	}
	r := &Result{of: of, segments: source.Segments()}
	for _, s := range r.segments {
		rows := columnar.NewBitmap(s.Info().Rows)
		rows.Fill(s.Info().Rows)
		r.rows, r.Lacking = append(r.rows, rows), r.Lacking+int64(s.Info().Rows)
	}
	if err := r.Without(ctx, deleted); err != nil {
		return nil, err
	}
	for i := 0; i < len(kept) && r.Lacking > 0; i++ {
		copies, err := f.copies(ctx, source, kept[i], cache)
		if err != nil {
			return nil, err
		}
		if r.remove(copies) {
			r.In = append(r.In, kept[i].ID)
		}
	}
	return r, nil
}

// Without takes deleted traces, which must ascend, out of the remaining spans of a comparison.
func (r *Result) Without(ctx context.Context, deleted []trace.ID) (err error) {
	if r.of == nil {
		return errNotCompared
	}
	rows := columnar.Hidden{}
	for _, s := range r.segments {
		rows[s], err = columnar.RowsOfTraces(ctx, s, deleted)
		if err != nil {
			return err
		}
	}
	r.remove(rows)
	return nil
}

// copies returns the rows of a source whose spans another block has. With IsSound, a damaged block has none.
func (f *Finder) copies(
	ctx context.Context, of columnar.Source, listed *block.Meta, cache *block.Cache,
) (copies columnar.Hidden, err error) {
	if err := pause.Point(ctx); err != nil {
		return nil, err
	}
	var in columnar.Source
	stored, err := f.meta(ctx, listed)
	if err == nil {
		in, err = open(ctx, f.Bucket, stored, cache)
	}
	if err == nil {
		copies, err = dedup.Copies(ctx, of, in)
	}
	if err == nil && len(copies) == 0 {
		return nil, nil
	}
	if ok, failed := f.isSound(ctx, listed); !ok {
		return nil, failed
	}
	return copies, err
}

// remove takes rows out of the remaining ones, and reports whether any of them had remained.
func (r *Result) remove(rows columnar.Hidden) bool {
	before := r.Lacking
	r.Lacking = 0
	for i, s := range r.segments {
		if rows[s] != nil {
			r.rows[i].AndNot(rows[s])
		}
		r.Lacking += int64(r.rows[i].Count())
	}
	r.All, r.Some = r.Lacking == 0, r.Some || r.Lacking < before
	return r.Lacking < before
}

// isRelated reports whether a block and one of some others could hide each other from queries.
func (f *Finder) isRelated(ctx context.Context, of *block.Meta, others []*block.Meta) (bool, error) {
	for _, listed := range others {
		stored, err := f.meta(ctx, listed)
		_, isCorrupt := errors.AsType[*block.CorruptError](err)
		switch {
		case isCorrupt || errors.Is(err, bucket.ErrNotFound): // a new block is right in any case
			return true, nil
		case err != nil:
			return false, err
		case areRelated(of, stored):
			return true, nil
		}
	}
	return false, nil
}

// areRelated reports whether one block replaces the other, or both replace a third.
func areRelated(a, b *block.Meta) bool {
	isOfB := func(id block.ID) bool { return id == b.ID || slices.Contains(b.Replaces, id) }
	return isOfB(a.ID) || slices.ContainsFunc(a.Replaces, isOfB)
}

// meta returns the meta.json of a block. An index may lack the field Settled, and a scan shortens Replaces.
func (f *Finder) meta(ctx context.Context, listed *block.Meta) (*block.Meta, error) {
	if m := f.metas[listed.ID]; m != nil {
		return m, nil
	}
	m, err := block.ReadMeta(ctx, f.Bucket, listed.Tenant, listed.ID)
	if err != nil {
		return nil, err
	}
	if len(f.metas) == 0 || len(f.metas) == maxMetas {
		f.metas = map[block.ID]*block.Meta{}
	}
	f.metas[m.ID] = m
	return m, nil
}

// maxMetas bounds the memory for the metas that a Finder remembers.
const maxMetas = 64

func (f *Finder) isSound(ctx context.Context, m *block.Meta) (bool, error) {
	if f.IsSound == nil {
		return true, nil
	}
	return f.IsSound(ctx, m)
}

// open opens a block of tempod or of Tempo, given its whole meta.json.
func open(ctx context.Context, b bucket.Bucket, m *block.Meta, cache *block.Cache) (columnar.Source, error) {
	if m.Format != "" {
		return tempoblock.OpenBlock(ctx, b, m, cache)
	}
	return block.Open(ctx, b, m.Tenant, m.ID, block.OpenOptions{Meta: m, Cache: cache})
}
