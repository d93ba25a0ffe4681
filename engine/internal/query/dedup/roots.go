package dedup

import (
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// A joined unit reads each column from all its segments once more, and nothing caches its results. That is too much
// for a query that needs only the name and the service of each trace's root, as compare() does with hundreds of
// columns. So the parts of a trace stay in their segments, and those that lack its first root are told about it.
//
// Each part must then show the root that a join would choose: the earliest span without a parent id, and among equals
// that of the first part. That span is also the first root of its own part, so only the parts' own roots compete, and
// their starts are read only if their names or services differ. Copies are masked before this step, because a segment
// without stored roots computes them from its live rows, and must show the same ones here as in its unit.

// rootFinder finds the first root of each split trace.
type rootFinder struct {
	parts []segmentTraces
	texts texts
	own   [][]eval.Root // by part, for each of its traces; the codes are 0 if it has no root
	first []eval.Root   // by index of the shared trace
	// contested has the traces whose parts have different roots, with the start of the one in first.
	contested map[int]int64
}

// sizeRoot is the memory for a shared trace, and for each of its parts.
const sizeRoot = 24

// shareRoots sets the roots of the segments. These list the split traces as shared, and their copies are masked.
func (c *divider) shareRoots(ctx context.Context, segments []*segment, sharedTraces int) error {
	f := rootFinder{parts: sharedParts(segments), contested: map[int]int64{}}
	entries := sharedTraces
	for _, x := range f.parts {
		entries += len(x.traces)
	}
	if err := budget.FromContext(ctx).Take(sizeRoot * int64(entries)); err != nil {
		return err
	}
	f.own, f.first = make([][]eval.Root, len(f.parts)), make([]eval.Root, sharedTraces)
	var summaries, starts readplan.Needs
	summaries.AddSummaries()
	if err := eachPart(ctx, summaries, f.parts, f.readRoots); err != nil {
		return err
	}
	if len(f.contested) > 0 {
		starts.Add(columnar.ScopeIntrinsic, columnar.KeyParentID, columnar.KeyStart)
		if err := eachPart(ctx, starts, f.contestedParts(), f.compareStarts); err != nil {
			return err
		}
	}
	for i, p := range segments {
		p.roots = f.lacking(i, c.SkipsChildren)
	}
	return nil
}

// eachPart visits the parts that have traces, each with a scan and the live rows of its traces.
func eachPart(
	ctx context.Context, needs readplan.Needs, parts []segmentTraces, visit func(int, *eval.Scan, columnar.Bitmap) error,
) error {
	ctx, end := planParts(ctx, readplan.All, needs, parts)
	defer end()
	var scan eval.Scan
	defer scan.End()
	for i, x := range parts {
		if len(x.traces) == 0 {
			continue
		}
		if err := visit(i, &scan, x.begin(ctx, &scan)); err != nil {
			return fmt.Errorf("%s: %w", x.seg.source, err)
		}
	}
	return nil
}

// numbers returns the traces as a set, which is valid during the scan of their segment.
func (x segmentTraces) numbers(scan *eval.Scan) columnar.Bitmap {
	numbers := scan.BitmapOf(len(x.seg.traces.IDs))
	for _, t := range x.traces {
		numbers.Set(t.Number)
	}
	return numbers
}

// readRoots notes the roots that a part has by itself.
func (f *rootFinder) readRoots(part int, scan *eval.Scan, _ columnar.Bitmap) error {
	x, before := f.parts[part], len(f.texts.Arena)
	sum, err := scan.TraceSummaries(x.numbers(scan))
	if err != nil {
		return err
	}
	f.own[part] = make([]eval.Root, len(x.traces))
	for k, t := range x.traces {
		name := sum.RootName(t.Number)
		if name == nil {
			continue
		}
		root := eval.Root{Name: f.texts.code(name), Service: f.texts.code(sum.RootService(t.Number))}
		f.own[part][k] = root
		if first := &f.first[t.Index]; first.Name == 0 {
			*first = root
		} else if *first != root {
			f.contested[t.Index] = math.MaxInt64
		}
	}
	return scan.Memory.Take(int64(len(f.texts.Arena) - before))
}

func (f *rootFinder) contestedParts() []segmentTraces {
	parts := slices.Clone(f.parts)
	for i := range parts {
		parts[i].traces = slices.DeleteFunc(slices.Clone(parts[i].traces), func(t sharedTrace) bool {
			_, contested := f.contested[t.Index]
			return !contested
		})
	}
	return parts
}

// compareStarts lets the earliest root of each contested trace win, and among equals that of the first part.
func (f *rootFinder) compareStarts(part int, scan *eval.Scan, within columnar.Bitmap) error {
	parent, err := scan.Intrinsic(columnar.KeyParentID, within)
	if err != nil {
		return err
	}
	start, err := scan.Intrinsic(columnar.KeyStart, within)
	if err != nil {
		return err
	}
	var rows []uint32
	for k, t := range f.parts[part].traces {
		if _, contested := f.contested[t.Index]; !contested || f.own[part][k].Name == 0 {
			continue
		}
		rows = f.parts[part].seg.appendRows(t.Number, rows[:0])
		for _, row := range rows {
			if parent.Int(row) == 0 && start.Int(row) < f.contested[t.Index] {
				f.contested[t.Index], f.first[t.Index] = start.Int(row), f.own[part][k]
			}
		}
	}
	return nil
}

// sharedRoots holds the roots and times that a segment lacks.
type sharedRoots struct {
	eval.Roots
	hash uint64 // of all that they say, for the keys of cached results
}

// lacking returns the roots that a part does not show by itself, or nil. It can skip traces without a root there.
func (f *rootFinder) lacking(part int, skipChildren bool) *sharedRoots {
	out, hash := &sharedRoots{Roots: eval.Roots{Texts: &f.texts.Dict}}, xxhash.New()
	var key []byte
	for k, t := range f.parts[part].traces {
		own, first := f.own[part][k], f.first[t.Index]
		if own == first || own.Name == 0 && skipChildren {
			continue
		}
		out.Traces, out.Of = append(out.Traces, t.Number), append(out.Of, first)
		key = binary.AppendUvarint(key[:0], uint64(t.Number))
		for _, code := range [...]uint32{first.Name, first.Service} {
			text := f.texts.Bytes(int(code - 1))
			key = append(binary.AppendUvarint(key, uint64(len(text))), text...)
		}
		_, _ = hash.Write(key) // cannot fail
	}
	if len(out.Traces) == 0 {
		return nil
	}
	out.hash = hash.Sum64()
	return out
}
