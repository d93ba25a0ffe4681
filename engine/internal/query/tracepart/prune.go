package tracepart

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/cespare/xxhash/v2"
	"github.com/gobwas/glob"

	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Pruner replaces similar spans by summaries, by the rules of the OpenTelemetry Collector's span pruning processor.
//
// Leaves are similar if they agree in their name, kind, status, trace state and chosen attributes, and in the name of
// their parent. Above them, two or more spans are similar if they agree in the first four of these, and all their
// children were replaced. A span without a parent in the trace stays, unless it is a leaf.
type Pruner struct {
	groupBy               []glob.Glob
	minSpans, parentDepth int
}

// NewPruner returns a pruner for groups of at least minSpans leaves that agree in the attributes whose keys match the
// patterns. It also summarizes parentDepth levels of their ancestors.
func NewPruner(patterns []string, minSpans, parentDepth int) (*Pruner, error) {
	p := &Pruner{minSpans: minSpans, parentDepth: parentDepth}
	for _, pattern := range patterns {
		g, err := glob.Compile(pattern)
		if err != nil {
			return nil, fmt.Errorf("pattern %q: %w", pattern, err)
		}
		p.groupBy = append(p.groupBy, g)
	}
	return p, nil
}

// ErrPruned says that a trace has a summary already. Summaries of summaries would have wrong counts.
var ErrPruned = errors.New("the trace was pruned before it arrived")

// Apply returns the pruned trace, and by how many spans it is smaller.
func (p *Pruner) Apply(ctx context.Context, all Spans) (_ []byte, dropped int, err error) {
	memory := budget.FromContext(ctx).Part()
	defer memory.Release()
	r := &pruning{Pruner: p, memory: memory, parents: map[uint64]*parentSpan{}, leaves: map[leafKey]*bundle{}}
	r.unwritten = map[[2]uint64]*bundle{}
	if err := all.walk(&walker{ctx: ctx, choose: r.findParent}); err != nil {
		return nil, 0, err
	}
	needsAttrs := len(p.groupBy) > 0
	if err := all.walk(&walker{ctx: ctx, choose: r.count, needsAttrs: needsAttrs}); err != nil {
		return nil, 0, err
	}
	level := r.groupLeaves()
	for depth := 0; len(level) > 0 && depth != p.parentDepth; depth++ {
		level = r.groupParents(level)
	}
	out := &output{memory: memory}
	write := func(raw []byte) error { return r.write(raw, out) }
	if err := all.walk(&walker{ctx: ctx, choose: r.keeps, needsAttrs: needsAttrs, out: out, write: write}); err != nil {
		return nil, 0, err
	}
	return out.b.Append(nil), r.dropped, nil
}

// pruning holds the state of [Pruner.Apply]. Texts are kept as hashes, so that their size does not matter.
type pruning struct {
	*Pruner
	memory  *budget.Budget
	parents map[uint64]*parentSpan // by the IDs that some span names as its parent
	leaves  map[leafKey]*bundle
	dropped int
	// unwritten has the bundles of the spans that become summaries, by their ID and start, from keeps until write.
	unwritten map[[2]uint64]*bundle

	text []byte
}

// bundle is a set of spans that are replaced together or not at all: the similar leaves of one parent, or a parent.
type bundle struct {
	durations
	parent  uint64
	shape   uint64   // a hash of that in which similar spans agree
	summary *summary // that replaces them; nil if they stay
}

// parentSpan is a span with children.
type parentSpan struct {
	bundle        // has no span if the trace lacks it, and several if they share the ID
	name   uint64 // a hash
	kept   int    // children that no summary replaces
}

type leafKey struct{ parent, shape uint64 }

// sizeBundle is the memory of a bundle with its place in a map.
const sizeBundle = 256

// findParent is the first pass, which tells the leaves from the other spans.
func (r *pruning) findParent(s *trace.Span) (bool, error) {
	for i := range s.Attrs {
		if a := &s.Attrs[i]; string(a.Key) == keyIsSummary && a.Value.Kind == trace.KindBool && a.Value.Bool() {
			return false, ErrPruned
		}
	}
	if s.ParentID.IsZero() || r.parents[number(s.ParentID)] != nil {
		return false, nil
	}
	r.parents[number(s.ParentID)] = new(parentSpan)
	return false, r.memory.Take(sizeBundle)
}

// count is the second pass, which adds each span to its bundle.
func (r *pruning) count(s *trace.Span) (bool, error) {
	parent := number(s.ParentID)
	if above := r.parents[parent]; above != nil {
		above.kept++
	}
	if own := r.parents[number(s.SpanID)]; own != nil {
		own.parent = parent
		own.shape = r.shape(s, nil)
		own.name = xxhash.Sum64(s.Name)
		own.add(s)
		return false, nil
	}
	key := leafKey{parent, r.shape(s, r.groupBy)}
	if b := r.leaves[key]; b != nil {
		b.add(s)
		return false, nil
	}
	r.leaves[key] = &bundle{parent: parent, shape: key.shape}
	r.leaves[key].add(s)
	return false, r.memory.Take(sizeBundle)
}

// shape returns a hash of a span, with the attributes whose keys match a pattern.
func (r *pruning) shape(s *trace.Span, patterns []glob.Glob) uint64 {
	b := binary.AppendUvarint(r.text[:0], uint64(s.Kind))
	b = binary.AppendUvarint(b, uint64(s.StatusCode))
	for _, text := range [...][]byte{s.Name, s.TraceState} {
		b = append(binary.AppendUvarint(b, uint64(len(text))), text...)
	}
	var chosen []trace.Attr
	for i := 0; i < len(s.Attrs) && len(patterns) > 0; i++ {
		key := string(s.Attrs[i].Key)
		if slices.ContainsFunc(patterns, func(g glob.Glob) bool { return g.Match(key) }) {
			chosen = append(chosen, s.Attrs[i])
		}
	}
	slices.SortStableFunc(chosen, func(x, y trace.Attr) int { return bytes.Compare(x.Key, y.Key) })
	for i := range chosen {
		b = trace.AppendAttr(b, 1, &chosen[i])
	}
	r.text = b
	return xxhash.Sum64(b)
}

// storedParent returns the parent of a bundle, or nil if the trace does not have it.
func (r *pruning) storedParent(b *bundle) *parentSpan {
	if p := r.parents[b.parent]; p != nil && p.spans > 0 {
		return p
	}
	return nil
}

// groupLeaves replaces the large groups of leaves, and returns the parents of these.
func (r *pruning) groupLeaves() map[*parentSpan]bool {
	groups := map[[2]uint64][]*bundle{}
	for _, b := range r.leaves {
		key := [2]uint64{b.shape}
		if p := r.storedParent(b); p != nil {
			key[1] = p.name
		}
		groups[key] = append(groups[key], b)
	}
	return r.replace(slices.Collect(maps.Values(groups)), r.minSpans)
}

// groupParents replaces the similar spans of one level that have no children left, and returns their parents.
func (r *pruning) groupParents(level map[*parentSpan]bool) map[*parentSpan]bool {
	groups := map[uint64][]*bundle{}
	for p := range level {
		if p.kept == 0 && p.spans == 1 && p.summary == nil && r.storedParent(&p.bundle) != nil {
			groups[p.shape] = append(groups[p.shape], &p.bundle)
		}
	}
	return r.replace(slices.Collect(maps.Values(groups)), 2)
}

// replace gives a summary to each group with enough spans, and returns the parents of these spans.
func (r *pruning) replace(groups [][]*bundle, least int) map[*parentSpan]bool {
	above := map[*parentSpan]bool{}
	for _, group := range groups {
		sum := new(summary)
		for _, b := range group {
			sum.merge(&b.durations)
		}
		if sum.spans < int64(least) {
			continue
		}
		r.dropped += int(sum.spans) - 1
		for _, b := range group {
			b.summary = sum
			if p := r.storedParent(b); p != nil {
				p.kept -= int(b.spans)
				above[p] = true
			}
		}
	}
	return above
}

// keeps is the last pass. The slowest span of each group becomes its summary, and keeps its ID.
func (r *pruning) keeps(s *trace.Span) (bool, error) {
	var b *bundle
	if own := r.parents[number(s.SpanID)]; own != nil {
		b = &own.bundle
	} else {
		b = r.leaves[leafKey{number(s.ParentID), r.shape(s, r.groupBy)}]
	}
	if b == nil || b.summary == nil {
		return true, nil
	}
	if b.summary.hasSpan || timed(s) != b.summary.slowest {
		return false, nil
	}
	b.summary.hasSpan = true
	r.unwritten[[2]uint64{number(s.SpanID), s.Start}] = b
	return true, nil
}

// write adds a span that is kept to the result.
func (r *pruning) write(raw []byte, out *output) error {
	s := new(trace.Span)
	if err := trace.DecodeSpan(raw, s); err != nil {
		return err
	}
	key := [2]uint64{number(s.SpanID), s.Start}
	b := r.unwritten[key]
	if b == nil {
		return out.add(raw)
	}
	delete(r.unwritten, key)
	if p := r.parents[b.parent]; p != nil && p.summary != nil {
		binary.BigEndian.PutUint64(s.ParentID[:], p.summary.slowest.id)
	}
	b.summary.describe(s)
	r.text = trace.AppendSpan(r.text[:0], s)
	return out.add(r.text)
}
