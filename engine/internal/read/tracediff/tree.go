// Package tracediff compares two traces, in the experimental formats of Tempo's /api/v2/traces/diff.
//
// Start with [Compare], which pairs the spans. [Diff.Patch] lists their changes, and [Diff.Summary] adds them up by service.
package tracediff

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"math"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// operation identifies the spans of different traces that can be paired.
type operation struct {
	Service string `json:"service"`
	Name    string `json:"name"`
	Kind    string `json:"kind"`
}

// node is a span in the tree of its trace.
type node struct {
	operation
	id, parentID trace.SpanID
	start, end   uint64
	status       string
	attrs        map[string]any

	parent       *node // nil for a root, an orphan and the first span of a cycle
	index, depth int   // among its siblings, and its number of ancestors
	placed       bool
	twin         *node // in the other trace; nil: none
}

// timed reports whether the span has a duration.
func (n *node) timed() bool { return n.start > 0 && n.end >= n.start && n.end-n.start <= math.MaxInt64 }

func (n *node) duration() int64 {
	if !n.timed() {
		return 0
	}
	return int64(n.end - n.start)
}

func (n *node) failed() bool { return n.status == "error" }

// path returns the indexes of the span and its ancestors, from the root on. It is empty for nil.
func (n *node) path() []int {
	if n == nil {
		return nil
	}
	path := make([]int, n.depth+1)
	for ; n != nil; n = n.parent {
		path[n.depth] = n.index
	}
	return path
}

// edge is an operation with that of its parent.
type edge struct {
	operation
	parent operation
	isRoot bool
}

func (n *node) edge() edge {
	if n.parent == nil {
		return edge{operation: n.operation, isRoot: true}
	}
	return edge{operation: n.operation, parent: n.parent.operation}
}

// tree is a trace. After parseTree, each span precedes its children, and siblings are sorted by start.
type tree struct {
	id      trace.ID
	spans   []*node
	service string // of the resource that is being read
}

// Resource implements trace.Visitor.
func (t *tree) Resource(g *trace.Group) error {
	var name [1]trace.Value
	trace.FindResourceAttrs(g.Raw, []string{"service.name"}, name[:])
	t.service = string(name[0].Bytes)
	return nil
}

// Scope implements trace.Visitor.
func (*tree) Scope(*trace.Group) error { return nil }

// Span implements trace.Visitor.
func (t *tree) Span(raw []byte) error {
	var s trace.Span
	if err := trace.DecodeSpan(raw, &s); err != nil {
		return err
	}
	attrs := trace.PlainAttrsWith(s.Attrs, base64.StdEncoding.EncodeToString)
	own, _ := attrs["service.name"].(string)
	t.id = s.TraceID
	t.spans = append(t.spans, &node{
		operation: operation{cmp.Or(own, t.service), string(s.Name), traceql.KindName(int64(s.Kind))},
		id:        s.SpanID, parentID: s.ParentID, start: s.Start, end: s.End, status: traceql.StatusName(int64(s.StatusCode)), attrs: attrs,
	})
	return nil
}

func parseTree(otlp []byte) (*tree, error) {
	t := new(tree)
	if err := trace.Walk(otlp, t); err != nil {
		return nil, err
	}
	sorted := t.spans
	slices.SortStableFunc(sorted, func(a, b *node) int { return cmp.Or(cmp.Compare(a.start, b.start), bytes.Compare(a.id[:], b.id[:])) })
	known := map[trace.SpanID]bool{}
	children := map[trace.SpanID][]*node{}
	for _, n := range sorted {
		if known[n.id] = n.id != (trace.SpanID{}); n.parentID != (trace.SpanID{}) {
			children[n.parentID] = append(children[n.parentID], n)
		}
	}
	t.spans = make([]*node, 0, len(sorted))
	roots := 0
	for _, inCycles := range []bool{false, true} {
		for _, n := range sorted {
			if !n.placed && (inCycles || !known[n.parentID]) {
				n.index = roots
				n.placed = true
				t.place(n, children)
				roots++
			}
		}
	}
	return t, nil
}

// place appends a root and its descendants. Of several spans with one id, the first gets the children.
func (t *tree) place(root *node, children map[trace.SpanID][]*node) {
	for stack := []*node{root}; len(stack) > 0; {
		n := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		t.spans = append(t.spans, n)
		below := slices.DeleteFunc(children[n.id], func(c *node) bool { return c.placed })
		delete(children, n.id)
		for i, c := range slices.Backward(below) {
			c.parent = n
			c.index = i
			c.depth = n.depth + 1
			c.placed = true
			stack = append(stack, c)
		}
	}
}
