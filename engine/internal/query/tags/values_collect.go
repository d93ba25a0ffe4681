package tags

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"weak"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// valueCollector collects the values of an attribute.
type valueCollector struct {
	attr *traceql.Attr
	// recallKey identifies the values of a segment for later requests; it is empty if they depend on other segments.
	recallKey string
	seen      valueSet
	tables    tableSet                             // whose entries were all read
	dicts     map[weak.Pointer[columnar.Dict]]bool // that were read; one may have hundreds of megabytes
	vec       columnar.Vector
	maxStale  int
	stale     int // number of known values since the last new one
	mem       *budget.Budget
	longBytes int // of the long values that were read
	fresh     int // number of new values since the last update of mem
	ctx       context.Context
	err       error // from mem or ctx
}

// add adds a value, or the elements of a list. It ignores values that queries cannot compare, and empty intrinsics.
func (c *valueCollector) add(v eval.Value) {
	if v.List {
		for _, e := range v.Elements {
			c.add(e)
		}
		return
	}
	if v.Type == traceql.TypeString {
		c.addString(v.Text)
		return
	}
	if t, ok := valueOf(v); ok {
		c.put(t)
	}
}

// addString copies the string only if it is new.
func (c *valueCollector) addString(b []byte) {
	if len(b) == 0 && c.attr.Intrinsic != traceql.NotIntrinsic {
		return
	}
	if len(b) >= longValue {
		c.longBytes += len(b)
	}
	b = eval.Shorten(b)
	if c.seen.knows(b) {
		c.stale++
		return
	}
	c.put(Value{Type: String, Str: string(b)})
}

func (c *valueCollector) put(t Value) {
	if c.err != nil {
		return
	}
	var fresh bool
	if fresh, c.err = c.seen.add(c.ctx, t); !fresh {
		c.stale++
		return
	}
	c.stale = 0
	if c.fresh++; c.fresh&(eval.CheckEvery-1) == 0 && c.err == nil {
		c.err = c.mem.Set(c.seen.size())
	}
}

func (c *valueCollector) done() bool {
	return c.err != nil || (c.maxStale > 0 && c.stale >= c.maxStale) || c.hasEnoughText()
}

// An editor asks for the values of a prompt as for any other attribute. A few hundred fill the result, and gigabytes
// more would only change which ones it shows. So a request ends after mostText times its limit in long values.
const longValue, mostText = 512, 16

func (c *valueCollector) hasEnoughText() bool {
	return c.longBytes > mostText*c.seen.maxBytes && c.seen.maxBytes > 0 && c.seen.over != nil
}

// complete implements collector: all values of most attributes are known after a few segments.
func (c *valueCollector) complete(s *eval.Scan) (bool, error) {
	a := c.attr
	scope, key := columnar.ScopeSpan, a.Name
	switch a.Intrinsic {
	case traceql.NotIntrinsic:
		switch a.Scope {
		case traceql.ScopeSpan:
		case traceql.ScopeResource:
			return c.knowsTable(s)
		default:
			return false, nil
		}
	case traceql.Name, traceql.Status, traceql.Kind:
		scope, key = columnar.ScopeIntrinsic, eval.IntrinsicColumns[a.Intrinsic]
	default:
		return false, nil
	}
	for _, col := range s.Columns(scope, key).Columns {
		if known, err := c.knowsColumn(s, col); err != nil || !known {
			return false, err
		}
	}
	return true, nil
}

func (c *valueCollector) knowsColumn(s *eval.Scan, col columnar.Column) (bool, error) {
	typ := col.Type().Elem()
	if typ == columnar.Bytes || typ == columnar.Other {
		return true, nil // without values to list
	}
	d, err := col.Dict(s.Context)
	if err != nil || d == nil {
		return false, err
	}
	used, recalled := c.recall(s, col)
	if !recalled && d.Len() > len(c.seen.have) {
		return false, nil
	}
	for i := range d.Len() {
		if (!recalled || used.Has(uint32(i+1))) && !c.knows(c.entryValue(d, i, typ)) {
			return false, nil
		}
	}
	return true, nil
}

func (c *valueCollector) knowsTable(s *eval.Scan) (bool, error) {
	t, err := s.Table(s.TableScope(c.attr))
	if err != nil {
		return false, err
	}
	for i := range t.Len() {
		if !c.knows(eval.TableValue(t, i, c.attr)) {
			return false, nil
		}
	}
	return true, nil
}

// knows reports whether add would change nothing.
func (c *valueCollector) knows(v eval.Value) bool {
	if v.List {
		return !slices.ContainsFunc(v.Elements, func(e eval.Value) bool { return !c.knows(e) })
	}
	if v.Type == traceql.TypeString {
		isIgnored := len(v.Text) == 0 && c.attr.Intrinsic != traceql.NotIntrinsic
		return isIgnored || c.seen.knows(eval.Shorten(v.Text))
	}
	t, ok := valueOf(v)
	if !ok {
		return true
	}
	_, known := c.seen.have[t]
	return known
}

// visit adds the values of the rows (nil: all in the segment).
func (c *valueCollector) visit(s *eval.Scan, rows columnar.Bitmap) (done bool, err error) {
	switch a := c.attr; a.Intrinsic {
	case traceql.NotIntrinsic:
		err = c.attribute(s, rows)
	case traceql.Name, traceql.StatusMessage, traceql.Status, traceql.Kind, traceql.Duration:
		err = c.columns(s, columnar.ScopeIntrinsic, eval.IntrinsicColumns[a.Intrinsic], rows)
	case traceql.InstrumentationName, traceql.InstrumentationVersion:
		err = c.table(s, columnar.ScopeInstrumentation, rows)
	case traceql.TraceRootName:
		err = c.traceLevel(s, columnar.KeyTraceRootName, rows)
	case traceql.TraceRootService:
		err = c.traceLevel(s, columnar.KeyTraceRootService, rows)
	case traceql.TraceDuration:
		err = c.traceLevel(s, "", rows)
	default:
		err = c.byRow(s, rows)
	}
	return c.done(), cmp.Or(err, c.err)
}

func (c *valueCollector) attribute(s *eval.Scan, rows columnar.Bitmap) error {
	switch c.attr.Scope {
	case traceql.ScopeSpan:
		return c.columns(s, columnar.ScopeSpan, c.attr.Name, rows)
	case traceql.ScopeResource:
		return c.table(s, columnar.ScopeResource, rows)
	case traceql.ScopeInstrumentation:
		return c.table(s, columnar.ScopeInstrumentation, rows)
	case traceql.ScopeEvent:
		return c.nested(s, columnar.ScopeEvent, rows)
	case traceql.ScopeLink:
		return c.nested(s, columnar.ScopeLink, rows)
	}
	if err := c.columns(s, columnar.ScopeSpan, c.attr.Name, rows); err != nil || c.done() {
		return err
	}
	return c.table(s, columnar.ScopeResource, rows)
}

// columns adds the values of all columns of a key.
func (c *valueCollector) columns(s *eval.Scan, scope columnar.Scope, key string, rows columnar.Bitmap) error {
	for _, col := range s.Columns(scope, key).Columns {
		if err := c.column(s, col, rows); err != nil || c.done() {
			return err
		}
	}
	return nil
}

// column adds the values of a column; of all rows, its dictionary.
func (c *valueCollector) column(s *eval.Scan, col columnar.Column, rows columnar.Bitmap) error {
	switch col.Type().Elem() {
	case columnar.Bytes, columnar.Other:
		return nil
	}
	if listed, err := c.listed(s, col, rows); err != nil || listed {
		return err
	}
	dict, err := col.Dict(s.Context)
	if err != nil {
		return err
	}
	b, ok := col.(columnar.Batcher)
	if dict != nil || !ok || b.Batches() == nil {
		return c.values(s, col, dict, rows)
	}
	if rows == nil {
		rows = s.Rows()
	}
	for part := range rows.Split(b.Batches()) {
		if err := c.values(s, col, nil, part); err != nil || c.done() {
			return err
		}
	}
	return nil
}

// values adds the values that some rows have in a column. dict is that of the column, if it has one.
func (c *valueCollector) values(
	s *eval.Scan, col columnar.Column, dict *columnar.Dict, rows columnar.Bitmap,
) (err error) {
	used, recalled := c.recall(s, col)
	if !recalled || dict == nil {
		if used, err = c.read(s, col, rows); err != nil {
			return err
		}
		if dict != nil && c.recallKey != "" && !s.NearHidden() { // the codes of other columns change with each read
			c.slotOf(s, col).Put(s.Context, used, 8*len(used))
		}
		dict = c.vec.Dict
	}
	for code, ok := used.Next(1); ok && !c.done(); code, ok = used.Next(code + 1) {
		c.add(c.entryValue(dict, int(code)-1, col.Type().Elem()))
	}
	return nil
}

// recall returns the codes that the matching rows use, if an earlier request read the column.
func (c *valueCollector) recall(s *eval.Scan, col columnar.Column) (used columnar.Bitmap, ok bool) {
	used, ok = c.slotOf(s, col).Get()
	return used, ok && !s.NearHidden()
}

const usedCodes columnar.ResultKind[columnar.Bitmap] = "codes"

func (c *valueCollector) slotOf(s *eval.Scan, col columnar.Column) columnar.ResultSlot[columnar.Bitmap] {
	return usedCodes.In(s.Segment(), c.recallKey, strconv.Itoa(int(col.Type())))
}

// listed adds the values of a column without reading data pages; it returns false if they must be read.
func (c *valueCollector) listed(s *eval.Scan, col columnar.Column, rows columnar.Bitmap) (bool, error) {
	typ := col.Type().Elem()
	if st := col.Stats(); st.Bounded && typ == columnar.Int && st.Max-st.Min >= 0 && st.Max-st.Min < 16 {
		known := true
		for n := st.Min; n <= st.Max && known; n++ {
			t, _ := valueOf(c.number(n))
			_, known = c.seen.have[t]
		}
		if known {
			return true, nil
		}
	}
	if rows != nil {
		return false, nil
	}
	d, err := col.Dict(s.Context)
	if err != nil || d == nil || d.Shared {
		return false, err
	}
	if c.dicts[weak.Make(d)] {
		return true, nil
	}
	c.dicts[weak.Make(d)] = true
	for i := range d.Len() {
		if err := s.Step(); err != nil || c.done() {
			return true, err
		}
		c.add(c.entryValue(d, i, typ))
	}
	return true, nil
}

// number converts a number of a column; those of intrinsics may stand for a word.
func (c *valueCollector) number(n int64) eval.Value {
	if c.attr.Intrinsic != traceql.NotIntrinsic {
		return eval.IntValue(c.attr.Intrinsic.Type(), n)
	}
	return eval.IntValue(traceql.TypeInt, n)
}

// entryValue returns entry i of a dictionary.
func (c *valueCollector) entryValue(d *columnar.Dict, i int, typ columnar.Type) eval.Value {
	switch typ {
	case columnar.String:
		return eval.StringValue(d.Bytes(i))
	case columnar.Float:
		return eval.FloatValue(d.Floats[i])
	case columnar.Bool:
		return eval.IntValue(traceql.TypeBool, d.Ints[i])
	}
	return c.number(d.Ints[i])
}

// read adds the values of the rows, or returns their codes if the column has a dictionary.
func (c *valueCollector) read(s *eval.Scan, col columnar.Column, rows columnar.Bitmap) (used columnar.Bitmap, err error) {
	v, typ := &c.vec, col.Type().Elem()
	v.Reset()
	if err := col.Read(s.Context, rows, v); err != nil {
		return nil, err
	}
	if rows == nil {
		rows = s.Rows()
	}
	if v.Dict != nil {
		used = columnar.NewBitmap(v.Dict.Len() + 1)
	}
	one := func(k uint32) {
		if used != nil {
			used.Set(v.Codes[k])
			return
		}
		x := eval.ValueAt(v, k, typ)
		if x.Type == traceql.TypeInt {
			x = c.number(x.Int)
		}
		c.add(x)
	}
	if used != nil && v.Rows == nil && v.Lists == nil && v.Present == nil { // one code per row, the usual case
		for row := range rows.All {
			used.Set(v.Codes[row])
		}
		return used, nil
	}
	return used, eachValue(s, v, rows, one)
}

// eachValue calls one with the position of every value of the rows.
func eachValue(s *eval.Scan, v *columnar.Vector, rows columnar.Bitmap, one func(k uint32)) error {
	entry := func(i uint32) error {
		if v.Lists == nil {
			one(i)
		} else {
			for k := v.Lists[i]; k < v.Lists[i+1]; k++ {
				one(k)
			}
		}
		return s.Step()
	}
	if v.Rows != nil {
		for i, row := range v.Rows {
			if rows.Has(row) {
				if err := entry(uint32(i)); err != nil {
					return err
				}
			}
		}
		return nil
	}
	for row, ok := rows.Next(0); ok; row, ok = rows.Next(row + 1) {
		if !v.Has(row) {
			continue
		}
		if err := entry(row); err != nil {
			return err
		}
	}
	return nil
}

// table adds the values in resources or instrumentation scopes.
func (c *valueCollector) table(s *eval.Scan, scope columnar.Scope, rows columnar.Bitmap) error {
	if scope == columnar.ScopeResource {
		if s.Info.LacksKey(scope, c.attr.Name) {
			return nil
		}
		scope = s.TableScope(c.attr)
	}
	t, err := s.Table(scope)
	if err != nil {
		return err
	}
	if _, ok := c.tables[weak.Make(t)]; ok {
		return nil
	}
	used, err := usedEntries(s, t, scope, rows)
	if err != nil {
		return err
	}
	for i := range t.Len() {
		if err := s.Step(); err != nil || c.done() {
			return err
		}
		if used == nil || used.Has(uint32(i)) {
			c.add(eval.TableValue(t, i, c.attr))
		}
	}
	if rows == nil {
		c.tables[weak.Make(t)] = struct{}{}
	}
	return nil
}

// nested adds the values in events or links: from their own columns, or decoded if the segment has the key.
func (c *valueCollector) nested(s *eval.Scan, scope columnar.Scope, rows columnar.Bitmap) error {
	fields, listsAll := listedFields(s, scope)
	known := !listsAll
	for _, f := range fields {
		known = known || f.Scope == scope && f.Key == c.attr.Name
	}
	cols := s.Columns(scope, c.attr.Name).Columns
	if !known && len(cols) == 0 {
		return nil
	}
	for _, col := range cols {
		if listed, err := c.listed(s, col, rows); err != nil || c.done() {
			return err
		} else if !listed {
			return c.byRow(s, rows)
		}
	}
	if len(cols) > 0 {
		return nil
	}
	return c.byRow(s, rows)
}

// byRow evaluates the attribute for each row.
func (c *valueCollector) byRow(s *eval.Scan, rows columnar.Bitmap) error {
	if rows == nil {
		rows = s.Rows()
	}
	return s.InBatches(rows, []*traceql.Attr{c.attr}, func(part columnar.Bitmap) error {
		if c.done() {
			return nil
		}
		return s.EachValue(c.attr, part, c.add, c.done)
	})
}

// traceLevel adds a property of the rows' traces.
func (c *valueCollector) traceLevel(s *eval.Scan, key string, rows columnar.Bitmap) error {
	if key != "" {
		for _, col := range s.Columns(columnar.ScopeTrace, key).Columns {
			if listed, err := c.listed(s, col, rows); err != nil || listed {
				return err
			}
		}
	}
	if rows == nil {
		rows = s.Rows()
	}
	get, err := s.TraceGetter(c.attr.Intrinsic)
	if err != nil {
		return err
	}
	traces, err := s.TracesOf(rows)
	if err != nil {
		return err
	}
	for t, ok := traces.Next(0); ok && !c.done(); t, ok = traces.Next(t + 1) {
		if err := s.Step(); err != nil {
			return err
		}
		c.add(get(t))
	}
	return nil
}
