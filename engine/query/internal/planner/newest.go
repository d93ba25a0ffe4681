package dedup

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"sort"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/query/budget"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/trace"
)

// A search for a few traces does not have to find all traces that lie in several segments. It chooses traces of the newest
// segments and looks only these up in the other segments.

// maxNewest bounds the traces that are chosen.
const maxNewest = 2000

// oversample is the number of candidates per trace of the result if the pipeline may reject candidates.
const oversample = 8

// maxScanned bounds the segments that are scanned in vain before all segments are evaluated.
const maxScanned = 3

// NewestUnits is [Units] for a search that needs no more than limit traces and prefers new ones. limited reports that the
// units contain only some of the matching traces. If these turn out to be too few, call Units.
func NewestUnits(ctx context.Context, sources []columnar.Source, o Options, limit int) (units []*Unit, limited bool, err error) {
	c := newDivider(o)
	if limit <= maxNewest && o.Candidates != nil && !o.NewestFirst {
		c.limit = limit
	}
	units, err = c.divide(ctx, sources)
	return units, c.limited && c.limit > 0, err
}

// takeNamedTraces returns the ids if each of the ranges is a single trace, and removes the ranges. Bloom filters find such
// traces without reading the ids of every segment.
func (c *divider) takeNamedTraces(sources []columnar.Source) map[trace.ID]struct{} {
	if len(c.IDs) == 0 || slices.ContainsFunc(c.IDs, func(r IDRange) bool { return r.First != r.Last }) ||
		slices.ContainsFunc(sources, func(s columnar.Source) bool { return useOf(s) != UseAll }) {
		return nil
	}
	ids := make(map[trace.ID]struct{}, len(c.IDs))
	for _, r := range c.IDs {
		ids[r.First] = struct{}{}
	}
	c.IDs, c.limit = nil, 0
	return ids
}

// choose restricts the request to the named traces, or else to the newest ones if these suffice.
func (c *divider) choose(ctx context.Context, segments []*segment, named map[trace.ID]struct{}) (sharedTraces int, err error) {
	if named != nil {
		return c.lookUp(ctx, segments, named)
	}
	return c.chooseNewest(ctx, segments)
}

// chooseNewest selects candidates and numbers the shared traces among them. It does nothing if there are probably fewer
// than needed, or if a segment cannot be read, because units report that without failing the others.
func (c *divider) chooseNewest(ctx context.Context, segments []*segment) (sharedTraces int, err error) {
	if c.limit == 0 || slices.ContainsFunc(segments, func(p *segment) bool { return p.use != UseAll }) {
		return 0, nil
	}
	err = c.Run(1, func(int) (err error) {
		ids, err := c.newestCandidates(ctx, segments)
		if err == nil && ids != nil {
			sharedTraces, err = c.lookUp(ctx, segments, ids)
		}
		return err
	})
	if ctx.Err() != nil || budget.IsExceeded(err) {
		return 0, err
	}
	return sharedTraces, nil
}

// newestCandidates returns nil if there are probably fewer than needed.
func (c *divider) newestCandidates(ctx context.Context, segments []*segment) (map[trace.ID]struct{}, error) {
	want := c.limit
	if !c.Candidates.exact {
		want = min(want*oversample, maxNewest)
	}
	ctx, end := c.Candidates.planNewest(ctx, segments)
	defer end()
	ids := map[trace.ID]struct{}{}
	var s eval.Scan
	defer s.End()
	scanned := 0
	for i, p := range newestFirst(segments) {
		s.Begin(ctx, p.seg, p.live)
		traces, read, err := c.Candidates.traces(&s)
		if err == nil && traces != nil {
			err = c.addNewest(&s, traces, ids, want)
		}
		if err != nil {
			return nil, err
		}
		if p.ruledOut = traces == nil && c.Candidates.list == nil; !read {
			continue
		}
		scanned++
		if len(ids) >= want {
			return ids, nil
		}
		if expected := len(ids) * (len(segments) - i - 1) / scanned; scanned >= maxScanned && len(ids)+expected < 2*want {
			break
		}
	}
	if len(ids) == 0 && c.RareShare > 0 {
		c.RareShare = 1 // candidates are rare, whatever the dictionaries suggest
	}
	return nil, nil
}

// newestFirst yields the segments by their end. It sorts them only if the first one is not enough.
func newestFirst(segments []*segment) iter.Seq2[int, *segment] {
	newer := func(a, b *segment) int { return cmp.Compare(b.info.End, a.info.End) }
	return func(yield func(int, *segment) bool) {
		if len(segments) == 0 || !yield(0, slices.MinFunc(segments, newer)) {
			return
		}
		for i, p := range slices.SortedStableFunc(slices.Values(segments), newer) {
			if i > 0 && !yield(i, p) {
				return
			}
		}
	}
}

// candidateTrace is a trace of a segment that can be in the result.
type candidateTrace struct {
	number uint32
	start  int64
}

// addNewest adds the newest traces within the time range of the request until there are want ids.
func (c *divider) addNewest(s *eval.Scan, traces columnar.Bitmap, ids map[trace.ID]struct{}, want int) error {
	times, err := s.TraceTimes(traces)
	if err != nil {
		return err
	}
	list := make([]candidateTrace, 0, want+1) // the newest so far, newest first
	for t := range traces.All {
		start := times.Start(t)
		if len(list) == want && start <= list[want-1].start || c.Start != 0 && times.End(t) < c.Start || c.End != 0 && start > c.End {
			continue
		}
		at := sort.Search(len(list), func(i int) bool { return list[i].start < start })
		list = slices.Insert(list, at, candidateTrace{t, start})
		list = list[:min(len(list), want)]
	}
	for _, t := range list {
		if len(ids) >= want {
			break
		}
		ids[s.TraceID(t.number)] = struct{}{}
	}
	return nil
}

// lookUp masks everything except the traces with the ids in all segments, and numbers those that are shared.
func (c *divider) lookUp(ctx context.Context, segments []*segment, ids map[trace.ID]struct{}) (sharedTraces int, err error) {
	occurrences, err := findTraces(ctx, segments, ids)
	if err != nil {
		return 0, err
	}
	kept := map[*segment]columnar.Bitmap{}
	for _, x := range occurrences {
		if kept[x.seg] == nil {
			kept[x.seg] = columnar.NewBitmap(len(x.seg.traces.IDs))
		}
		kept[x.seg].Set(x.number)
	}
	for p, traces := range kept {
		p.keep(traces)
		p.found = true
	}
	c.candidateIDs, c.limited = ids, true
	return numberShared(ctx, occurrences, 0)
}

// traces returns the traces of one segment that can be in the result, nil for none. It looks only at the spans of the
// segment, so it may miss traces that match because of others. read is false if dictionaries have ruled out the segment.
func (c *Candidates) traces(s *eval.Scan) (out columnar.Bitmap, read bool, err error) {
	if c.list == nil {
		hit := s.Rows()
		if c.condition != nil {
			share, err := c.condition.Share(s)
			if err != nil || share == 0 {
				return nil, false, err
			}
			hit = s.Bitmap()
			if err := c.condition.Eval(s, s.Rows(), hit); err != nil || hit.Empty() {
				return nil, true, err
			}
		}
		out, err = s.TracesOf(hit)
		return out, true, err
	}
	for i, x := range c.list {
		traces, readPart, err := x.traces(s)
		switch read = read || readPart; {
		case err != nil || traces == nil && c.and:
			return nil, readPart, err
		case traces == nil:
		case out == nil && (i == 0 || !c.and):
			out = traces
		case c.and:
			out.And(traces)
		default:
			out.Or(traces)
		}
	}
	return out, read, nil
}
