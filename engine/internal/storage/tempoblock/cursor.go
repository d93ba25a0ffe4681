package tempoblock

import (
	"context"
	"slices"

	parquetgo "github.com/parquet-go/parquet-go"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// pageRun is a sequence of pages of a leaf.
type pageRun struct {
	rangecache.Range
	first int // trace
}

// cursor reads the entries of ascending traces from a leaf.
type cursor struct {
	*scratch
	s    *segment
	leaf *leaf
	dict *parquet.NestedPage

	runs []pageRun // that follow data
	data []byte    // the pages that follow the decoded one

	trace        int // of the last entry that was passed
	entry, value int // the next ones of the page
	at           [maxDepth + 1]int
}

// eachTrace decodes some leaves of some traces, which ascend.
func (s *segment) eachTrace(ctx context.Context, leaves []*leaf, traces []uint32, visit func(uint32, *traceRow) error) error {
	runs, err := s.pageRuns(ctx, leaves, traces)
	if err != nil {
		return err
	}
	var ranges []leafRange
	for i, l := range leaves {
		ranges = s.appendDictionary(ranges, l)
		for _, run := range runs[i] {
			ranges = append(ranges, leafRange{l, run.Range})
		}
	}
	defer s.request(ctx, ranges)()
	cursors := make([]cursor, len(leaves))
	for i, l := range leaves {
		c := &cursors[i]
		c.s, c.leaf, c.runs = s, l, runs[i]
		var release func()
		c.dict, release, err = s.holdDictionary(ctx, l)
		defer release()
		if err != nil {
			return err
		}
		if c.scratch, err = s.b.newScratch(); err != nil {
			return err
		}
		defer s.b.release(c.scratch)
		c.entry = len(c.page.Repetition)
	}
	for _, t := range traces {
		var row traceRow
		for i := range cursors {
			if err := cursors[i].read(ctx, int(t), &row); err != nil {
				return cursors[i].leaf.wrapError(err)
			}
		}
		if err := visit(t, &row); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// smallChunk is the size up to which the pages of a leaf are read whole, whichever traces are needed.
const smallChunk = 128 << 10

// pageRuns returns, for each leaf, the pages with some traces. It reads offset indexes only if they can save requests.
func (s *segment) pageRuns(ctx context.Context, leaves []*leaf, traces []uint32) ([][]pageRun, error) {
	runs, index := make([][]pageRun, len(leaves)), rangecache.Range{Name: s.b.name, Start: s.b.meta.DataBytes, Role: rangecache.Footer}
	var indexed []int
	for i, l := range leaves {
		all := s.pagesRange(l)
		runs[i] = []pageRun{{Range: all}}
		from, to := s.chunk(l).OffsetIndex()
		few := len(traces) < s.b.file.Groups[s.group].Rows/64
		if (s.b.streams || few && all.End-all.Start > smallChunk) && from < to && !s.b.fetcher.Has(all) {
			indexed, index.Start, index.End = append(indexed, i), min(index.Start, from), max(index.End, to)
		}
	}
	data, err := s.b.fetch(ctx, index)
	if err != nil {
		return nil, err
	}
	for _, i := range indexed {
		pages, err := s.b.file.Pages(s.group, leaves[i].index, data, index.Start)
		if err != nil {
			continue // the pages can be read without it
		}
		runs[i] = nil
		for _, p := range pages {
			if k, _ := slices.BinarySearch(traces, uint32(p.First)); k < len(traces) && int(traces[k]) < p.First+p.Rows {
				runs[i] = append(runs[i], pageRun{rangecache.Range{Name: s.b.name, Start: p.At, End: p.At + int64(p.Size)}, p.First})
			}
		}
	}
	return runs, nil
}

// read decodes the entries of trace t into a row.
func (c *cursor) read(ctx context.Context, t int, row *traceRow) error {
	l, p := c.leaf, &c.page
	for {
		if c.entry == len(p.Repetition) {
			if more, err := c.nextPage(ctx, t); !more || err != nil {
				return err
			}
			continue
		}
		r, defined := p.Repetition[c.entry], p.Definition[c.entry] == l.Defined
		switch {
		case r == 0 && c.trace >= t:
			return nil
		case r == 0:
			c.trace++
			clear(c.at[:])
		case c.trace == t:
			c.at[r-1]++
			clear(c.at[r:])
		}
		if defined && c.trace == t {
			if l.IsText() {
				l.set(row, c.at[:], parquetgo.ByteArrayValue(p.Text(c.value)))
			} else {
				l.set(row, c.at[:], parquetgo.Int64Value(p.Ints[c.value])) // a Value converts bits to any kind of number
			}
		}
		c.entry, c.value = c.entry+1, c.value+int(oneIf(defined))
	}
}

// nextPage decodes the next page that does not end before trace t.
func (c *cursor) nextPage(ctx context.Context, t int) (more bool, err error) {
	for ctx.Err() == nil {
		if len(c.data) == 0 {
			if len(c.runs) == 0 {
				return false, nil
			}
			if c.data, err = c.s.b.fetch(ctx, c.runs[0].Range); err != nil {
				return false, err
			}
			c.trace, c.runs = c.runs[0].first-1, c.runs[1:]
		}
		if rows, rest, err := parquet.PageRows(c.data); err == nil && rows > 0 && c.trace+rows < t {
			c.trace, c.data = c.trace+rows, rest
			continue
		}
		c.entry, c.value = 0, 0
		c.data, err = c.NestedPage(&c.page, c.leaf.NestedLeaf, c.s.chunk(c.leaf), c.dict, c.data)
		return true, err
	}
	return false, ctx.Err()
}
