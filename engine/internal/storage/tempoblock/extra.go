package tempoblock

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// extraColumn is the column KeyExtra, with the later values of repeated keys as a converted block has them.
type extraColumn struct{ s *segment }

// Type implements columnar.Column.
func (extraColumn) Type() columnar.Type { return columnar.Bytes }

// Stats implements columnar.Column.
func (extraColumn) Stats() columnar.ColumnStats { return columnar.ColumnStats{} }

// Dict implements columnar.Column.
func (extraColumn) Dict(context.Context) (*columnar.Dict, error) { return nil, nil }

// Read implements columnar.Column.
func (c extraColumn) Read(ctx context.Context, _ columnar.Bitmap, dst *columnar.Vector) (err error) {
	defer c.s.report(ctx, &err)
	v, err := decoded(c.s, columnar.KeyExtra, func() (*columnar.Vector, int, error) { return c.s.laterValues(ctx) })
	if err == nil {
		share(dst, v)
	}
	return err
}

// fieldSpanAttrs is the number of the attributes in a Span message.
const fieldSpanAttrs = 9

// laterValues decodes only the spans that repeat a key, of which most row groups have none.
func (s *segment) laterValues(ctx context.Context) (*columnar.Vector, int, error) {
	rows, err := s.repeatingRows(ctx)
	if err != nil {
		return nil, 0, err
	}
	var found attrValues
	var texts parquet.Interner
	var later []byte
	seen := map[string]bool{}
	err = s.eachRow(ctx, rows, func(r columnar.RawSpan, _ trace.Content, x *trace.Span) bool {
		later = later[:0]
		clear(seen)
		for i := range x.Attrs {
			if seen[string(x.Attrs[i].Key)] {
				later = trace.AppendAttr(later, fieldSpanAttrs, &x.Attrs[i])
			}
			seen[string(x.Attrs[i].Key)] = true
		}
		if len(later) > 0 {
			found.rows = append(found.rows, r.Row)
			found.values = append(found.values, int64(texts.Code(later)))
		}
		return true
	})
	v := found.vector(columnar.Other, dictOf(&texts), s.rows)
	return v, sizeOf(v), err
}

// keyState describes a key while the attribute lists are read. Spans have their numbers in the file.
type keyState struct {
	last  uint32          // the last span with the key, plus 1
	spans columnar.Bitmap // all spans with the key; nil unless it has a leaf of its own
}

// repeatingRows returns the ascending rows that have a key twice in their list, or there and in a leaf of its own.
func (s *segment) repeatingRows(ctx context.Context) (rows []uint32, _ error) {
	defer s.request(ctx, s.missing(nil, columnar.KeyExtra))()
	byKey := map[string]*keyState{}
	named := s.namedLeaves(attrKey{all: true})
	for _, l := range named {
		byKey[l.key] = &keyState{spans: columnar.NewBitmap(s.rows)}
	}
	stateOf := func(key []byte) *keyState {
		if byKey[string(key)] == nil {
			byKey[string(key)] = new(keyState)
		}
		return byKey[string(key)]
	}
	var byCode []*keyState
	repeating := columnar.NewBitmap(s.rows)
	err := s.eachValue(ctx, s.b.spanKey, depthSpan, s.rows, func(p *parquet.NestedPage, owners []uint32) error {
		for p.Coded && len(byCode) < p.Strings.Len() {
			byCode = append(byCode, stateOf(p.Strings.Entry(len(byCode))))
		}
		for i, span := range owners {
			var k *keyState
			if p.Coded {
				k = byCode[p.Codes[i]]
			} else {
				k = stateOf(p.Text(i))
			}
			if k.last == span+1 {
				repeating.Set(span)
			}
			if k.spans != nil {
				k.spans.Set(span)
			}
			k.last = span + 1
		}
		return nil
	})
	for _, l := range named {
		if k := byKey[l.key]; err == nil && k.last > 0 {
			err = s.addOwners(ctx, l, k.spans, repeating)
		}
	}
	if err != nil || repeating.Empty() {
		return nil, err
	}
	o, err := s.order(ctx)
	if err != nil {
		return nil, err
	}
	for span := range repeating.All {
		rows = append(rows, o.rowOf[span])
	}
	slices.Sort(rows)
	return rows, nil
}

// addOwners adds those spans of within to out that have a value in a leaf.
func (s *segment) addOwners(ctx context.Context, l *leaf, within, out columnar.Bitmap) error {
	return s.eachValue(ctx, l, depthSpan, s.rows, func(_ *parquet.NestedPage, owners []uint32) error {
		for _, span := range owners {
			if within.Has(span) {
				out.Set(span)
			}
		}
		return nil
	})
}

// ExcludesAttr implements columnar.AttrExcluder.
func (s *segment) ExcludesAttr(ctx context.Context, key string, text []byte) bool {
	if text != nil {
		return !s.isDecoded(attrName(key, columnar.String)) && s.excludes(ctx, key, text)
	}
	return len(s.namedLeaves(attrKey{name: key})) == 0 && !s.mayList(ctx, attrKey{name: key})
}
