package tempoblock

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// attrReader turns the attribute lists and the named leaves of spans into one vector per key and type.
type attrReader struct {
	s     *segment
	rowOf []uint32
	key   attrKey
	kind  columnar.Type

	builders []*attrBuilder
	byKey    map[string]uint32 // index in builders
	found    []foundAttr       // by entry
	stored   storedTexts       // of the current leaf
}

// foundAttr is an element of an attribute list with a selected key.
type foundAttr struct {
	entry, row, builder uint32
	array, hasValue     bool
}

// attrBuilder collects the values of one key.
type attrBuilder struct {
	key            string
	texts          parquet.Interner
	entries        []uint32 // see storedTexts
	scalars, lists attrValues
	named          columnar.Bitmap // rows with a value in a named leaf, which hides others; may be nil
	last           uint32          // row+1 of the last element with this key; later ones of a span are in extraColumn
}

// attrValues holds values in the order of the file. Those of a list are consecutive and have the same row.
type attrValues struct {
	rows   []uint32
	values []int64 // numbers, or codes of attrBuilder.texts
}

// readAttrs returns the values of a kind, and their size.
func (s *segment) readAttrs(ctx context.Context, key attrKey, kind columnar.Type) (*attrSet, int, error) {
	leaves := s.attrLeaves(ctx, key, kind)
	decode := func(ctx context.Context) (*attrSet, int, error) { return s.decodeAttrs(ctx, leaves, key, kind) }
	return forStep(ctx, s, fmt.Sprint(key, kind), s.attrBytes(leaves, key), decode)
}

func (s *segment) decodeAttrs(
	ctx context.Context, leaves []*leaf, key attrKey, kind columnar.Type,
) (*attrSet, int, error) {
	set, size := &attrSet{map[columnar.Field]*columnar.Vector{}}, 0
	if len(leaves) == 0 {
		return set, 0, ctx.Err()
	}
	defer s.request(ctx, s.appendLeaves(s.missing(nil, partOrder), leaves...))()
	o, err := s.order(ctx)
	if err != nil {
		return nil, 0, err
	}
	r := attrReader{s: s, rowOf: o.rowOf, key: key, kind: kind, byKey: map[string]uint32{}}
	for _, l := range leaves {
		if l.named {
			err = r.readNamed(ctx, l)
		} else if l == s.b.spanKey { // the last one
			err = r.readLists(ctx)
		}
		if err != nil {
			return nil, 0, err
		}
		r.stored.handOut(!s.b.cache.CanRemember(int64(len(r.stored.dict.Arena)))) // otherwise other reads may have it
	}
	for _, b := range r.builders {
		dict := dictOf(&b.texts)
		dict.Shared = len(b.scalars.rows) > 0 && len(b.lists.rows) > 0
		for typ, values := range map[columnar.Type]*attrValues{kind: &b.scalars, kind | columnar.Array: &b.lists} {
			if len(values.rows) > 0 {
				v := values.vector(typ, dict, s.rows)
				set.vectors[columnar.Field{Key: b.key, Type: typ}], size = v, size+sizeOf(v)
			}
		}
	}
	return set, size, nil
}

// notSelected is the builder of other keys.
const notSelected = math.MaxUint32

func (r *attrReader) builder(key []byte) uint32 {
	if !r.key.has(string(key)) {
		return notSelected
	}
	i, ok := r.byKey[string(key)]
	if !ok {
		i = uint32(len(r.builders))
		r.builders = append(r.builders, &attrBuilder{key: string(key)})
		r.byKey[string(key)] = i
	}
	return i
}

// add adds value i of a page.
func (r *attrReader) add(b *attrBuilder, row uint32, inList bool, p *parquet.NestedPage, i int) {
	switch {
	case r.kind != columnar.String:
		b.add(row, inList, p.Ints[i])
	case !p.Coded:
		b.add(row, inList, int64(b.texts.Code(p.Text(i))))
	default:
		b.add(row, inList, r.stored.use(b, &p.Strings, p.Codes[i]))
	}
}

func (b *attrBuilder) add(row uint32, inList bool, value int64) {
	to := &b.scalars
	if inList {
		to = &b.lists
	}
	to.rows, to.values = append(to.rows, row), append(to.values, value)
}

// readNamed reads a leaf of one attribute. Several values of a span are an array.
func (r *attrReader) readNamed(ctx context.Context, l *leaf) error {
	b := r.builders[r.builder([]byte(l.key))]
	earlier := b.named
	b.named = columnar.NewBitmap(r.s.rows)
	copy(b.named, earlier)
	return r.s.eachValue(ctx, l, depthSpan, r.s.rows, func(p *parquet.NestedPage, owners []uint32) error {
		for i, span := range owners {
			row := r.rowOf[span]
			again := b.named.Has(row)
			if b.named.Set(row); l.kind() != r.kind || earlier != nil && earlier.Has(row) {
				continue
			}
			if one, last := &b.scalars, len(b.scalars.rows)-1; again && last >= 0 && one.rows[last] == row {
				b.add(row, true, one.values[last])
				one.rows, one.values = one.rows[:last], one.values[:last]
			}
			r.add(b, row, again, p, i)
		}
		return nil
	})
}

func (r *attrReader) readLists(ctx context.Context) error {
	if err := r.findKeys(ctx); err != nil || len(r.found) == 0 {
		return err
	}
	err := r.eachFound(ctx, r.s.leaf(nodeSpan+"Attrs.IsArray"), func(a *foundAttr, p *parquet.NestedPage, i int) {
		a.array = p.Ints[i] != 0
	})
	for _, l := range r.s.jsonLeaves(nodeSpan) {
		err = cmp.Or(err, r.readJSON(ctx, l))
	}
	if err != nil {
		return err
	}
	if r.kind == columnar.Other {
		return r.findEmptyArrays(ctx)
	}
	return r.eachFound(ctx, r.s.leaf(nodeSpan+valueLeaves[r.kind]), func(a *foundAttr, p *parquet.NestedPage, i int) {
		if !a.hasValue {
			r.add(r.builders[a.builder], a.row, a.array, p, i)
			a.hasValue = !a.array
		}
	})
}

func (r *attrReader) findKeys(ctx context.Context) error {
	var byCode []uint32 // builder by entry of the dictionary
	if r.key.all {
		r.found = make([]foundAttr, 0, r.s.values(r.s.b.spanKey))
	}
	entry := uint32(0)
	return r.s.eachValue(ctx, r.s.b.spanKey, depthSpan, r.s.rows, func(p *parquet.NestedPage, owners []uint32) error {
		for p.Coded && len(byCode) < p.Strings.Len() {
			byCode = append(byCode, r.builder(p.Strings.Entry(len(byCode))))
		}
		for i, span := range owners {
			var index uint32
			if p.Coded {
				index = byCode[p.Codes[i]]
			} else {
				index = r.builder(p.Text(i))
			}
			if index == notSelected {
				continue
			}
			if b, row := r.builders[index], r.rowOf[span]; b.last != row+1 && (b.named == nil || !b.named.Has(row)) {
				b.last, r.found = row+1, append(r.found, foundAttr{entry: entry + uint32(i), row: row, builder: index})
			}
		}
		entry += uint32(len(owners))
		return nil
	})
}

// eachFound calls visit for the values that the found attributes have in a leaf, which may be nil.
func (r *attrReader) eachFound(ctx context.Context, l *leaf, visit func(a *foundAttr, p *parquet.NestedPage, i int)) error {
	found := r.found
	return r.s.eachValue(ctx, l, depthSpan+1, r.s.values(r.s.b.spanKey), func(p *parquet.NestedPage, owners []uint32) error {
		for i, entry := range owners {
			for len(found) > 0 && found[0].entry < entry {
				found = found[1:]
			}
			if len(found) > 0 && found[0].entry == entry {
				visit(&found[0], p, i)
			}
		}
		return nil
	})
}

func (r *attrReader) readJSON(ctx context.Context, l *leaf) error {
	var bad error
	err := r.eachFound(ctx, l, func(a *foundAttr, p *parquet.NestedPage, i int) {
		if len(p.Text(i)) == 0 || a.hasValue || bad != nil {
			return
		}
		var v trace.Value
		v, bad = parseJSON(p.Text(i))
		a.hasValue = true
		switch b, typ := r.builders[a.builder], block.TypeOf(&v); {
		case typ.Elem() != r.kind:
		case typ == columnar.Other:
			b.add(a.row, false, int64(b.texts.Code(trace.AppendValue(nil, &v))))
		default:
			for e := range v.Elements() {
				if r.kind == columnar.String {
					e.Int = int64(b.texts.Code(e.Bytes))
				}
				b.add(a.row, true, e.Int)
			}
		}
	})
	return cmp.Or(err, l.wrapError(bad))
}

// findEmptyArrays adds the arrays that have a value in no leaf.
func (r *attrReader) findEmptyArrays(ctx context.Context) error {
	for _, kind := range kinds[:len(valueLeaves)] {
		if r.found = slices.DeleteFunc(r.found, func(a foundAttr) bool { return !a.array || a.hasValue }); len(r.found) == 0 {
			return nil
		}
		err := r.eachFound(ctx, r.s.leaf(nodeSpan+valueLeaves[kind]), func(a *foundAttr, _ *parquet.NestedPage, _ int) { a.hasValue = true })
		if err != nil {
			return err
		}
	}
	empty := trace.AppendValue(nil, &trace.Value{Kind: trace.KindArray})
	for _, a := range r.found {
		if b := r.builders[a.builder]; !a.hasValue {
			b.add(a.row, false, int64(b.texts.Code(empty)))
		}
	}
	return nil
}

// vector returns the values by row: dense if many rows of the segment have one, else sparse.
func (a *attrValues) vector(typ columnar.Type, dict *columnar.Dict, segmentRows int) *columnar.Vector {
	v, values := new(columnar.Vector), make([]int64, 0, len(a.values))
	coded := typ.Elem() == columnar.String || typ == columnar.Other
	if typ&columnar.Array == 0 && len(a.rows) > segmentRows/8 {
		values, v.Present = make([]int64, segmentRows), columnar.NewBitmap(segmentRows)
		for i, row := range a.rows {
			values[row] = a.values[i]
			v.Present.Set(row)
		}
		if coded {
			v.Present = nil
		}
	} else {
		byRow := make([]uint64, len(a.rows))
		for i, row := range a.rows {
			byRow[i] = uint64(row)<<32 | uint64(i)
		}
		slices.Sort(byRow)
		v.Rows = make([]uint32, 0, len(byRow))
		for i, x := range byRow {
			if i == 0 || x>>32 != byRow[i-1]>>32 {
				if v.Rows = append(v.Rows, uint32(x>>32)); typ&columnar.Array != 0 {
					v.Lists = append(v.Lists, uint32(i))
				}
			}
			values = append(values, a.values[uint32(x)])
		}
		if typ&columnar.Array != 0 {
			v.Lists = append(v.Lists, uint32(len(values)))
		}
	}
	switch {
	case coded:
		v.Dict, v.Codes = dict, make([]uint32, len(values))
		for i, x := range values {
			v.Codes[i] = uint32(x)
		}
	case typ.Elem() == columnar.Float:
		v.Floats = make([]float64, len(values))
		for i, x := range values {
			v.Floats[i] = parquet.Float(x)
		}
	default:
		v.Ints = values
	}
	return v
}
