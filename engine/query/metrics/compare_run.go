package metrics

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/query/dedup"
	"github.com/ringctl/ringctl/engine/query/eval"
	"github.com/ringctl/ringctl/engine/trace"
	"github.com/ringctl/ringctl/engine/traceql"
)

// sizeCompared is the estimated memory of a row in compare().
const sizeCompared = 192

// extractPlace locates what a unit caches for compare(). The zero value means that it caches nothing.
//
// The extract depends only on the pipeline. The selected rows have an entry of their own, because a user of Traces
// Drilldown tries one selection after the other.
type extractPlace struct {
	seg          columnar.Recaller
	key, ofSides string
}

func (p *Plan) extractPlace(u *dedup.Unit) extractPlace {
	c := p.comparison()
	if c == nil {
		return extractPlace{}
	}
	seg, rows := u.Recaller()
	key := "compare " + strconv.FormatBool(p.weighted) + " " + c.extractKey + columnar.RecallSeparator + rows
	return extractPlace{seg, key, "sides " + c.selectionKey + key}
}

// recall returns the extract and which of its rows are selected. Either may be nil.
func (k extractPlace) recall() (x *extract, selected []bool) {
	if k.seg != nil {
		x, _ = k.seg.Recall(k.key).(*extract)
		selected, _ = k.seg.Recall(k.ofSides).([]bool)
	}
	return x, selected
}

// comparedUnit evaluates compare() on one unit after the other, and reuses its memory.
type comparedUnit struct {
	extractor
	unit     *dedup.Unit
	overflow overflowReader
	counter  *comparisonCounter
	compared comparedRows
}

// run adds a unit to a counter. find returns the rows of the pipeline, which are needed unless the extract is cached.
func (c *comparison) run(
	s *eval.Scan, counter *comparisonCounter, unit *dedup.Unit, find func() (columnar.Bitmap, error),
) error {
	u, ok := c.units.Get().(*comparedUnit)
	if !ok {
		u = new(comparedUnit)
	}
	defer func() {
		u.resources, u.scopes = tableIndex{}, tableIndex{} // they would keep their tables in memory
		u.overflow.last = nil
		c.units.Put(u)
	}()
	u.s, u.counter, u.unit = s, counter, unit
	place := counter.p.extractPlace(unit)
	x, selected := place.recall()
	var rows columnar.Bitmap
	if x == nil {
		var err error
		if rows, err = find(); err != nil || rows.Empty() {
			return err
		}
	}
	defer func(outer context.Context) { s.Context = outer }(s.Context)
	s.Context = readplan.WithMemo(s.Context, s.Take)
	if x == nil {
		return u.readAndCount(c, rows, place)
	}
	if err := u.divide(c, x, selected, place); err != nil {
		return err
	}
	for _, a := range x.attrs {
		if !c.counts(a.name) {
			continue
		}
		if err := u.count(x, a); err != nil {
			return err
		}
	}
	return u.countOverflow(c, x)
}

// countOverflow adds the attributes without a column to the counter. It reads the labels that are too long for the
// extract afterwards, in one pass for all keys.
func (u *comparedUnit) countOverflow(c *comparison, x *extract) error {
	if x.overflow == nil {
		return nil
	}
	s := u.s
	wanted, rows := map[uint64][]*valueSeries{}, s.Bitmap() // by fingerprint
	for i, named := range x.overflow.attrs {
		if !c.counts(named.name) {
			continue
		}
		a := u.overflow.attr(x.overflow, i)
		unlabelled, err := u.counter.add(a, u.compared.of(a))
		if err := cmp.Or(err, s.Context.Err()); err != nil {
			return err
		}
		for _, series := range unlabelled {
			f := a.fingerprints[series.number-1]
			if wanted[f] == nil {
				rows.Set(x.rows[a.place(series.number)])
			}
			wanted[f] = append(wanted[f], series.valueSeries)
		}
	}
	if len(wanted) == 0 {
		return nil
	}
	return u.readOverflowLabels(rows, wanted)
}

// readOverflowLabels sets the labels of series whose values are in the overflow list of some rows.
func (u *comparedUnit) readOverflowLabels(rows columnar.Bitmap, wanted map[uint64][]*valueSeries) error {
	list, _ := u.s.Overflow()
	ctx, refuse := context.WithCancelCause(u.s.Context) // the rest of the pass may take seconds
	defer refuse(nil)
	err := list.EachOverflow(ctx, rows, func(_ uint32, _ []byte, v *trace.Value) {
		label := u.overflow.compared(*v)
		f := eval.Fingerprint(&label)
		if wanted[f] == nil || ctx.Err() != nil {
			return
		}
		label.Bytes = bytes.Clone(label.Bytes)
		for _, series := range wanted[f] {
			if err := u.counter.setLabel(series, label); err != nil {
				refuse(err)
			}
		}
		delete(wanted, f)
	})
	return cmp.Or(context.Cause(ctx), err)
}

// readAndCount reads and counts one attribute after the other, and leaves the extract at a place if it is small.
func (u *comparedUnit) readAndCount(c *comparison, rows columnar.Bitmap, place extractPlace) error {
	s, size := u.s, sizeExtractedRow*rows.Count()
	keep := place.seg != nil && c.recount == nil && 10*size <= maxExtract(s.Info)
	if !keep {
		place = extractPlace{}
	}
	x, err := u.readRows(u.counter.p, rows, !keep)
	if err != nil || len(x.rows) == 0 {
		return err
	}
	if err := u.divide(c, x, nil, place); err != nil {
		return err
	}
	list, keys := s.Overflow()
	attrs, err := c.attrs(&u.extractor, list != nil, keys)
	if err != nil {
		return err
	}
	omitted := u.resources.omitted || u.scopes.omitted
	if list != nil && c.countsOthers(keys) {
		var others []*traceql.Attr
		x.overflow, others, err = u.overflow.read(&u.extractor, c, list, keys)
		if err != nil {
			return err
		}
		attrs, size, omitted = append(attrs, others...), size+x.overflow.size(), omitted || x.overflow.omitted
	}
	if omitted {
		u.counter.omitted.Store(true)
	}
	keep = keep && size <= maxExtract(s.Info) && !omitted
	mark := s.Mark() // the memory of each attribute is reused for the next
	for attr := range u.readingAhead(attrs) {
		a, err := u.read(c, attr)
		if err == nil && len(a.fingerprints) > 0 {
			err = u.count(x, a)
			if keep {
				x.attrs, size = append(x.attrs, a.clone()), size+a.size()
				keep = size <= maxExtract(s.Info)
			}
		}
		if err := cmp.Or(err, s.Context.Err()); err != nil {
			return err
		}
		s.Reset(mark)
		s.Forget(attr)
	}
	if keep {
		s.Remember(place.key, x, size+len(u.patterns)*len(x.rows))
	}
	return u.countOverflow(c, x)
}

// divide finds the step and the side of each row. If selected is nil, it evaluates the selection and caches that.
func (u *comparedUnit) divide(c *comparison, x *extract, selected []bool, place extractPlace) error {
	s := u.s
	if err := s.TakeRows(sizeCompared, len(x.rows)); err != nil {
		return err
	}
	if selected == nil {
		within, matches := s.Bitmap(), s.Bitmap()
		for _, row := range x.rows {
			within.Set(row)
		}
		if err := c.selection.Eval(s, within, matches); err != nil {
			return err
		}
		selected = make([]bool, len(x.rows))
		for i, row := range x.rows {
			selected[i] = matches.Has(row)
		}
		if place.seg != nil {
			s.Remember(place.ofSides, selected, len(selected))
		}
	}
	u.compared.set(u.counter.p, x, selected)
	return nil
}

// count adds an attribute to the counter, and reads the labels that are too long for the extract.
func (u *comparedUnit) count(x *extract, a *extractedAttr) error {
	s := u.s
	unlabelled, err := u.counter.add(a, u.compared.of(a))
	if err != nil || len(unlabelled) == 0 {
		return cmp.Or(err, s.Context.Err())
	}
	defer s.Reset(s.Mark())
	defer s.Forget(a.attr)
	within, rows := s.Bitmap(), make([]uint32, len(unlabelled))
	for i, series := range unlabelled {
		rows[i] = x.rows[a.place(series.number)]
		within.Set(rows[i])
	}
	return s.InBatches(within, []*traceql.Attr{a.attr}, func(part columnar.Bitmap) error {
		if !slices.ContainsFunc(rows, part.Has) {
			return nil
		}
		get, err := s.AttributeGetter(a.attr, part)
		if err != nil {
			return err
		}
		get = s.Elements.Choose(s.Context, a.attr, get)
		for i := 0; i < len(rows) && err == nil; i++ {
			if part.Has(rows[i]) {
				err = u.counter.setLabel(unlabelled[i].valueSeries, comparedValue(get(rows[i]).OwnedAttribute()))
			}
		}
		return err
	})
}
