package metrics

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// sizeCompared is the estimated memory of a row in compare().
const sizeCompared = 192

const extracts columnar.ResultKind[*extract] = "compare"

// extractSlot returns the place of a unit's extract. That depends only on the pipeline, because a user of Traces
// Drilldown tries one selection after the other.
func (p *Plan) extractSlot(u *dedup.Unit) columnar.ResultSlot[*extract] {
	c := p.comparison()
	if c == nil {
		return columnar.ResultSlot[*extract]{}
	}
	seg, rows := u.Recaller()
	return extracts.In(seg, strconv.FormatBool(p.weighted), c.extractKey, rows)
}

// listScopes has the scopes of [extract].lists.
var listScopes = [...]traceql.Scope{traceql.ScopeResource, traceql.ScopeInstrumentation, traceql.ScopeSpan}

// comparedUnit evaluates compare() on one unit after the other, and reuses its memory.
type comparedUnit struct {
	extractor
	unit     *dedup.Unit
	lists    [len(listScopes)]listReader
	counter  *comparisonCounter
	compared comparedRows
}

// run adds a unit to a counter. find returns the rows of the pipeline, which are needed unless the extract is cached.
func (c *comparison) run(
	s *eval.Scan, counter *comparisonCounter, unit *dedup.Unit, find func() (columnar.Bitmap, error),
) error {
	u := c.units.Get()
	defer c.units.Put(u)
	u.s, u.counter, u.unit = s, counter, unit
	slot := counter.p.extractSlot(unit)
	x, cached := slot.Get()
	var rows columnar.Bitmap
	if !cached {
		var err error
		if rows, err = find(); err != nil || rows.Empty() {
			return err
		}
	}
	defer func(outer context.Context) { s.Context = outer }(s.Context)
	s.Context = readplan.WithMemo(s.Context, s.Take)
	if !cached {
		return u.readAndCount(c, rows, slot)
	}
	if err := u.divide(c, x); err != nil {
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
	return u.countLists(c, x)
}

// readAndCount reads and counts one attribute after the other, and leaves the extract in a slot if it is small.
func (u *comparedUnit) readAndCount(c *comparison, rows columnar.Bitmap, slot columnar.ResultSlot[*extract]) error {
	s, size := u.s, sizeExtractedRow*rows.Count()
	keep := slot.Exists() && c.recount == nil && 10*size <= maxExtract(s.Info)
	x, err := u.readRows(u.counter.p, rows, !keep)
	if err != nil || len(x.rows) == 0 {
		return err
	}
	if err := u.divide(c, x); err != nil {
		return err
	}
	overflow, keys := s.Overflow()
	attrs := c.columnAttrs(s, overflow != nil, keys)
	for i, scope := range listScopes {
		if (scope == traceql.ScopeSpan && overflow == nil) || !c.countsListed(scope, keys) {
			continue
		}
		list, others, err := u.lists[i].read(&u.extractor, scope, c.recountedKeys[scope], keys)
		if err != nil {
			return err
		}
		x.lists[i], attrs, size = list, append(attrs, others...), size+list.size()
		if list.omitted {
			u.counter.omitted.Store(true)
			keep = false
		}
	}
	mark := s.Mark() // the memory of each attribute is reused for the next
	for attr := range u.readingAhead(attrs) {
		a, err := u.read(c, attr)
		if err == nil && len(a.fingerprints) > 0 {
			err = u.count(x, a)
			if size += a.size(); keep && size <= maxExtract(s.Info) {
				x.attrs = append(x.attrs, a.clone())
			}
		}
		if err := cmp.Or(err, s.Context.Err()); err != nil {
			return err
		}
		s.Reset(mark)
		s.Forget(attr)
	}
	if keep && size <= maxExtract(s.Info) {
		slot.Put(s.Context, x, size)
	}
	return u.countLists(c, x)
}

// divide finds the step and the side of each row.
func (u *comparedUnit) divide(c *comparison, x *extract) error {
	s := u.s
	if err := s.TakeRows(sizeCompared, len(x.rows)); err != nil {
		return err
	}
	within, selected := s.Bitmap(), s.Bitmap()
	for _, row := range x.rows {
		within.Set(row)
	}
	err := c.selection.Eval(s, within, selected)
	u.compared.set(u.counter.p, x, selected)
	return err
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

// countLists adds the attributes without a column to the counter.
func (u *comparedUnit) countLists(c *comparison, x *extract) error {
	// The labels in the overflow list that are too long for the extract are read in one pass for all keys.
	wanted, rows := map[uint64][]*valueSeries{}, u.s.Bitmap() // by fingerprint
	countOverflow := func(x *extract, a *extractedAttr) error {
		unlabelled, err := u.counter.add(a, u.compared.of(a))
		for _, series := range unlabelled {
			f := a.fingerprints[series.number-1]
			if wanted[f] == nil {
				rows.Set(x.rows[a.place(series.number)])
			}
			wanted[f] = append(wanted[f], series.valueSeries)
		}
		return cmp.Or(err, u.s.Context.Err())
	}
	for i, list := range x.lists {
		count := u.count
		if listScopes[i] == traceql.ScopeSpan {
			count = countOverflow
		}
		for k := 0; list != nil && k < len(list.attrs); k++ {
			if !c.counts(list.attrs[k].name) {
				continue
			}
			if err := count(x, u.lists[i].attr(list, k)); err != nil {
				return err
			}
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
		label := u.lists[0].compared(*v)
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
