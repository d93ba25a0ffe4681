package block

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// tablesLeaf stands for resources.parquet among the columns of a read.
const tablesLeaf = -1

// smallChunk is the size up to which a column chunk is requested whole, whatever part is needed.
const smallChunk = 128 << 10

func (b *Block) dataRange(from, to int64) rangecache.Range {
	return rangecache.Range{Name: b.dataName, Start: from, End: to}
}

// smallRun is the size up to which adjacent small chunks are requested together. They take a tenth of a round trip
// longer than one of them, and the next column of the query is probably among them.
const smallRun = 256 << 10

// chunkRun is a range of adjacent small chunks.
type chunkRun struct {
	start, end int64
	isPiece    bool // of a longer one
}

// around returns the range to request for a small chunk: in a small row group, also its small neighbours. If these
// exceed smallRun, they are less likely to be used, and come in pieces or not at all.
func (s *segment) around(leaf int, inPieces bool) rangecache.Range {
	own := s.b.dataRange(s.chunk(leaf).Start, s.chunk(leaf).End)
	if s.info.Rows > smallRun/8 { // the span IDs alone are larger
		return own
	}
	s.runs.once.Do(func() { s.runs.list = s.findRuns() })
	for _, run := range s.runs.list {
		if run.start <= own.Start && own.End <= run.end && (inPieces || !run.isPiece) {
			return s.b.dataRange(run.start, run.end)
		}
	}
	return own
}

func (s *segment) findRuns() (runs []chunkRun) {
	for n := range s.b.leaves {
		c, last := s.chunk(n), len(runs)-1
		switch follows := last >= 0 && runs[last].end == c.Start; {
		case c.End-c.Start > smallChunk:
		case follows && c.End-runs[last].start <= smallRun:
			runs[last].end = c.End
		case follows:
			runs[last].isPiece = true
			runs = append(runs, chunkRun{c.Start, c.End, true})
		case c.Nulls < c.Values: // the others may lie at the end of the file
			runs = append(runs, chunkRun{c.Start, c.End, false})
		}
	}
	return runs
}

// tablesRange returns the bytes of resources.parquet that reading a table takes.
func (b *Block) tablesRange(which int) rangecache.Range {
	m := b.meta
	r := rangecache.Range{Name: b.prefix + ResourcesName, End: m.ResourcesBytes, Role: rangecache.Footer}
	if which == serviceTable && m.ServicesListed && 0 < m.ServicesAt && m.ServicesAt < r.End {
		r.Start = m.ServicesAt
	}
	return r
}

// fetch returns the read-only bytes of a range. It may use *buf for them, and grow it.
func (b *Block) fetch(ctx context.Context, r rangecache.Range, buf *[]byte) ([]byte, error) {
	data, err := b.fetcher.Fetch(ctx, r, buf)
	if err != nil {
		return nil, err
	}
	return data, received(ctx, rangecache.Part{Range: r, Data: data})
}

// received counts the bytes of a read. An object that ends early is damaged.
func received(ctx context.Context, p rangecache.Part) error {
	columnar.MeterFrom(ctx).Add(int64(len(p.Data)))
	if end := p.Start + int64(len(p.Data)); end < p.End {
		return fmt.Errorf("%w: unexpected end at byte %d", parquet.ErrDamaged, end)
	}
	return nil
}

// fetchColumn is fetch for a part of a column chunk.
func (s *segment) fetchColumn(ctx context.Context, leaf int, from, to int64, buf *[]byte) ([]byte, error) {
	r := s.b.dataRange(from, to)
	if c := s.chunk(leaf); !s.followPlans(ctx, leaf, r) && c.End-c.Start <= smallChunk {
		defer s.b.fetcher.Prefetch(ctx, s.around(leaf, false))()
	}
	return s.b.fetch(ctx, r, buf)
}

// runGap is the most bytes of unwanted pages that are read along with their neighbours. A few rows of long text may lie
// at both ends of a chunk, which has up to 16 MiB, or hundreds in blocks of earlier releases.
const runGap = 1 << 20

// appendRuns appends the ranges of the pages that have a row in within (nil: all).
//
// Plans and reads both get their ranges here. The runs of fewer rows lie within those of more rows, so a read finds its
// bytes in one range of a plan that has its rows.
func (s *segment) appendRuns(
	dst []rangecache.Range, pages []parquet.PageInfo, within columnar.Bitmap,
) []rangecache.Range {
	first := len(dst)
	for i := range pages {
		p, last := &pages[i], len(dst)-1
		switch {
		case within != nil && !overlaps(within, p):
		case last >= first && p.At-dst[last].End <= runGap:
			dst[last].End = p.At + int64(p.Size)
		default:
			dst = append(dst, s.b.dataRange(p.At, p.At+int64(p.Size)))
		}
	}
	return dst
}

func sizeOf(ranges []rangecache.Range) (size int64) {
	for _, r := range ranges {
		size += r.End - r.Start
	}
	return size
}

// fetchRuns reads some ranges of a column chunk at once. The result may use the scratch.
func (s *segment) fetchRuns(ctx context.Context, sc *scratch, leaf int, runs []rangecache.Range) (*byteRanges, error) {
	if len(runs) > 1 {
		want := slices.Clone(runs) // so that the usual, single run needs no allocation
		for _, r := range want {
			s.followPlans(ctx, leaf, r)
		}
		return s.fetchAll(ctx, want)
	}
	data, err := s.fetchColumn(ctx, leaf, runs[0].Start, runs[0].End, &sc.buf)
	if err != nil {
		return nil, s.b.wrapError(s.location(leaf), err)
	}
	sc.run = byteRanges{append(sc.run.parts[:0], rangecache.Part{Range: runs[0], Data: data}), func() {}}
	return &sc.run, nil
}
