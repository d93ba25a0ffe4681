package frontend

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// separateSharedIDs gives each server span that has the ID of a client span (Zipkin) an ID of its own, as Tempo does,
// because viewers find parents by ID. The tree is the one that structural queries see. Other traces stay as they are.
func separateSharedIDs(otlp []byte) ([]byte, error) {
	tree := spanTree{services: map[string]uint32{}, clients: map[uint64]bool{}}
	if err := trace.Walk(otlp, &tree); err != nil {
		return nil, err
	}
	if !tree.flagged && !slices.ContainsFunc(tree.spans, tree.isShared) {
		return otlp, nil
	}
	tree.separate()
	w := idWriter{spans: tree.spans}
	if err := trace.Walk(otlp, &w); err != nil {
		return nil, err
	}
	return w.out.Append(nil), nil
}

// spanTree collects the relations of the spans of a trace.
type spanTree struct {
	spans    []treeSpan
	clients  map[uint64]bool // by span ID
	services map[string]uint32
	service  uint32 // of the current resource
	flagged  bool   // a span has trace.FlagSharedID
}

type treeSpan struct {
	id, parent, start uint64
	kind              trace.SpanKind
	service           uint32
}

// Resource implements trace.Visitor.
func (t *spanTree) Resource(g *trace.Group) error {
	var name [1]trace.Value
	trace.FindResourceAttrs(g.Raw, []string{"service.name"}, name[:])
	var known bool
	if t.service, known = t.services[string(name[0].Bytes)]; !known {
		t.service = uint32(len(t.services))
		t.services[string(name[0].Bytes)] = t.service
	}
	return nil
}

// Scope implements trace.Visitor.
func (*spanTree) Scope(*trace.Group) error { return nil }

// Span implements trace.Visitor.
func (t *spanTree) Span(raw []byte) error {
	var s trace.Summary
	if err := trace.ReadSummary(raw, &s); err != nil {
		return err
	}
	id := binary.BigEndian.Uint64(s.SpanID[:])
	if s.Kind == trace.SpanKindClient {
		t.clients[id] = true
	}
	t.flagged = t.flagged || s.Flags&trace.FlagSharedID != 0
	t.spans = append(t.spans, treeSpan{id, binary.BigEndian.Uint64(s.ParentID[:]), s.Start, s.Kind, t.service})
	return nil
}

func (t *spanTree) isShared(s treeSpan) bool {
	return s.kind == trace.SpanKindServer && t.clients[s.id]
}

// separate changes the IDs of shared server spans, and the parents that follow from that.
func (t *spanTree) separate() {
	byStart := make([]*treeSpan, len(t.spans))
	used := map[uint64]bool{0: true}
	for i := range t.spans {
		s := &t.spans[i]
		byStart[i] = s
		used[s.id] = true
		used[s.parent] = true
	}
	slices.SortStableFunc(byStart, func(a, b *treeSpan) int { return cmp.Compare(a.start, b.start) })
	parents := parentsOf(byStart)
	next := uint64(0)
	for _, s := range byStart {
		if t.isShared(*s) {
			for used[next] {
				next++
			}
			s.parent = s.id
			s.id = next
			used[next] = true
		}
	}
	for i, p := range parents {
		if p != nil {
			byStart[i].parent = p.id
		}
	}
}

// parentsOf returns the parent of each span, nil if the trace does not have it.
func parentsOf(spans []*treeSpan) []*treeSpan {
	n := len(spans)
	ids := make([]uint64, n)
	parentIDs := make([]uint64, n)
	kinds := make([]uint8, n)
	for i, s := range spans {
		ids[i] = s.id
		parentIDs[i] = s.parent
		kinds[i] = uint8(min(uint32(s.kind), math.MaxUint8))
	}
	left := make([]int32, n)
	right := make([]int32, n)
	up := make([]int32, n)
	service := func(i int) uint32 { return spans[i].service }
	new(columnar.Nester).Nest(ids, parentIDs, kinds, service, left, right, up)
	byLeft := make([]*treeSpan, 2*n+1)
	parents := make([]*treeSpan, n)
	for i, s := range spans {
		byLeft[left[i]] = s
	}
	for i, p := range up {
		if p > 0 {
			parents[i] = byLeft[p]
		}
	}
	return parents
}

// idWriter copies a trace with the IDs of a spanTree.
type idWriter struct {
	spans []treeSpan // those that are left
	span  trace.Span
	out   trace.Builder
}

// Resource implements trace.Visitor.
func (w *idWriter) Resource(g *trace.Group) error {
	w.out.SetResource(g)
	return nil
}

// Scope implements trace.Visitor.
func (w *idWriter) Scope(g *trace.Group) error {
	w.out.SetScope(g)
	return nil
}

// Span implements trace.Visitor.
func (w *idWriter) Span(raw []byte) error {
	if err := trace.DecodeSpan(raw, &w.span); err != nil {
		return err
	}
	binary.BigEndian.PutUint64(w.span.SpanID[:], w.spans[0].id)
	binary.BigEndian.PutUint64(w.span.ParentID[:], w.spans[0].parent)
	w.span.Flags &^= trace.FlagSharedID
	w.spans = w.spans[1:]
	w.out.AddSpan(&w.span)
	return nil
}
