package tempoblock

import (
	"context"
	"slices"
	"sync/atomic"
	"weak"

	"github.com/parquet-go/parquet-go/format"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
)

// The attributes of spans are read by kind: the element type of their columns.
var kinds = [...]columnar.Type{columnar.String, columnar.Int, columnar.Float, columnar.Bool, columnar.Other}

// valueLeaves names the leaves of an attribute list by the kind of their values.
var valueLeaves = map[columnar.Type]string{
	columnar.String: "Attrs.Value", columnar.Int: "Attrs.ValueInt",
	columnar.Float: "Attrs.ValueDouble", columnar.Bool: "Attrs.ValueBool",
}

// jsonLeaves returns the leaves of a node's attribute list whose values are JSON.
func (s *segment) jsonLeaves(node string) (out []*leaf) {
	for _, name := range [...]string{"Attrs.ValueUnsupported", "Attrs.ValueArray", "Attrs.ValueKVList"} {
		if l := s.leaf(node + name); l != nil {
			out = append(out, l)
		}
	}
	return out
}

// kind returns the kind of a named leaf.
func (l *leaf) kind() columnar.Type {
	if l.Type == format.ByteArray {
		return columnar.String
	}
	return columnar.Int
}

// attrKey selects one attribute, or all.
type attrKey struct {
	name string
	all  bool
}

func (k attrKey) has(name string) bool { return k.all || k.name == name }

// namedLeaves returns the leaves that hold selected attributes of spans.
func (s *segment) namedLeaves(key attrKey) (out []*leaf) {
	for i := range s.b.leaves {
		if l := &s.b.leaves[i]; l.named && key.has(l.key) && depthOf(l.path) == depthSpan && !s.isEmpty(l) {
			out = append(out, l)
		}
	}
	return out
}

// attrColumns appends a column for each type that an attribute may have.
func (s *segment) attrColumns(dst []columnar.Column, key string) []columnar.Column {
	named := s.namedLeaves(attrKey{name: key})
	listed := s.values(s.b.spanKey) > 0
	if keys, ok := s.cached(keysName(nodeSpan)).(keySet); ok {
		listed = keys[key]
	}
	json, arrays := listed && len(s.jsonLeaves(nodeSpan)) > 0, listed && s.leaf(nodeSpan+"Attrs.IsArray") != nil
	for _, kind := range kinds {
		scalars := listed && kind != columnar.Other && s.leaf(nodeSpan+valueLeaves[kind]) != nil
		lists := scalars && arrays || json
		for _, l := range named {
			scalars = scalars || l.kind() == kind
			lists = lists || l.kind() == kind && s.chunk(l).Values > s.chunk(s.b.start).Values
		}
		if kind == columnar.Other {
			scalars, lists = json || arrays, false
		}
		if scalars {
			dst = append(dst, &attrColumn{s: s, key: key, typ: kind})
		}
		if lists {
			dst = append(dst, &attrColumn{s: s, key: key, typ: kind | columnar.Array})
		}
	}
	return dst
}

// attrColumn implements columnar.Column.
type attrColumn struct {
	s   *segment
	key string
	typ columnar.Type
	set atomic.Pointer[attrSet] // keeps it in memory during a scan
}

// attrSet holds the vectors of attributes. Those without values are missing.
type attrSet struct {
	vectors map[columnar.Field]*columnar.Vector
}

// Type implements columnar.Column.
func (c *attrColumn) Type() columnar.Type { return c.typ }

// Stats implements columnar.Column.
func (c *attrColumn) Stats() columnar.ColumnStats { return columnar.ColumnStats{} }

// Dict implements columnar.Column. Attributes share a stored dictionary, so it reads their pages too.
func (c *attrColumn) Dict(ctx context.Context) (*columnar.Dict, error) {
	if c.typ.Elem() != columnar.String {
		return nil, nil
	}
	v, err := c.vector(ctx)
	if err != nil {
		return nil, err
	}
	return v.Dict, nil
}

// Read implements columnar.Column.
func (c *attrColumn) Read(ctx context.Context, _ columnar.Bitmap, dst *columnar.Vector) error {
	v, err := c.vector(ctx)
	if err == nil {
		share(dst, v)
	}
	return err
}

// Excludes implements columnar.Excluder.
func (c *attrColumn) Excludes(ctx context.Context, value []byte) bool {
	return !c.s.isDecoded(attrName(c.key, columnar.String)) && c.s.excludes(ctx, c.key, value)
}

// excludes reports whether dictionaries show that no span has an attribute with a string.
func (s *segment) excludes(ctx context.Context, key string, value []byte) bool {
	for _, l := range s.namedLeaves(attrKey{name: key}) {
		if l.IsText() && !s.lacks(ctx, l, value) {
			return false
		}
	}
	if !s.mayList(ctx, attrKey{name: key}) {
		return true
	}
	l := s.leaf(nodeSpan + valueLeaves[columnar.String])
	return s.leaf(nodeSpan+"Attrs.ValueArray") == nil && (l == nil || s.lacks(ctx, l, value))
}

// maxFilter is the stored size up to which a dictionary is read just to rule out a string. A larger one, as with long
// text, is most of its column and too large for caches. Reading the column once is cheaper then, and is remembered.
const maxFilter = 4 << 20

// isFilter reports whether the dictionary of a leaf is used to rule out strings.
func (s *segment) isFilter(l *leaf) bool {
	c := s.chunk(l)
	return c.AllCoded() && c.Data-c.Start <= max(maxFilter, c.End-c.Data)
}

// lacks reports whether the dictionary of a leaf rules out a string.
func (s *segment) lacks(ctx context.Context, l *leaf, value []byte) bool {
	if !s.isFilter(l) {
		return false
	}
	// A query asks several times, and the dictionary may not stay in the cache.
	lacks, _ := decoded(s, dictName(l)+" lacks "+string(value), func() (bool, int, error) {
		d, err := s.dictionary(ctx, l)
		for i := 0; err == nil && i < d.Strings.Len(); i++ {
			if string(d.Strings.Entry(i)) == string(value) {
				return false, 0, nil
			}
		}
		return err == nil, 0, err // reading the column reports an error
	})
	return lacks
}

// mayList reports whether the attribute lists of spans may have a key. It reads at most a dictionary.
func (s *segment) mayList(ctx context.Context, key attrKey) bool {
	if key.all || !s.chunk(s.b.spanKey).AllCoded() {
		return s.values(s.b.spanKey) > 0
	}
	keys, err := s.keys(ctx, nodeSpan)
	return err != nil || keys[key.name]
}

func attrName(key string, kind columnar.Type) string {
	return "attribute " + string(rune('0'+kind)) + key
}

func (c *attrColumn) vector(ctx context.Context) (_ *columnar.Vector, err error) {
	defer c.s.report(ctx, &err)
	set, s, kind := c.set.Load(), c.s, c.typ.Elem()
	switch name := attrName(c.key, kind); {
	case set != nil:
	case readsAllAttributes(ctx) && !s.isDecoded(name):
		set, err = s.allAttrs(ctx, kind)
	default:
		set, err = decoded(s, name, func() (*attrSet, int, error) { return s.readAttrs(ctx, attrKey{name: c.key}, kind) })
	}
	if err != nil {
		return nil, err
	}
	c.set.Store(set)
	if v := set.vectors[columnar.Field{Key: c.key, Type: c.typ}]; v != nil {
		return v, nil
	}
	return new(attrValues).vector(c.typ, dictOf(new(parquet.Interner)), 0), nil
}

func readsAllAttributes(ctx context.Context) bool {
	for p := readplan.From(ctx); p != nil; p = p.Outer {
		if p.Attributes || p.Wide {
			return true
		}
	}
	return false
}

// allAttrs reads all attributes of a kind at once. They are too large for the cache.
func (s *segment) allAttrs(ctx context.Context, kind columnar.Type) (*attrSet, error) {
	s.mu.Lock()
	set := s.wide[kind].Value()
	s.mu.Unlock()
	if set != nil {
		return set, nil
	}
	set, _, err := s.readAttrs(ctx, attrKey{all: true}, kind)
	if err == nil {
		s.mu.Lock()
		s.wide[kind] = weak.Make(set)
		s.mu.Unlock()
	}
	return set, err
}

// attrLeaves returns the leaves that readAttrs reads, except those that only empty arrays need.
func (s *segment) attrLeaves(ctx context.Context, key attrKey, kind columnar.Type) []*leaf {
	named, values := s.namedLeaves(key), s.jsonLeaves(nodeSpan)
	if kind != columnar.Other {
		values = append(values, s.leaf(nodeSpan+valueLeaves[kind]))
	}
	isNil := func(l *leaf) bool { return l == nil }
	if values = slices.DeleteFunc(append(values, s.leaf(nodeSpan+"Attrs.IsArray")), isNil); len(values) > 0 && s.mayList(ctx, key) {
		return slices.Concat(named, values, []*leaf{s.b.spanKey})
	}
	return slices.DeleteFunc(named, func(l *leaf) bool { return l.kind() != kind })
}
