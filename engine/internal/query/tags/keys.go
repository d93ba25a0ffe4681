package tags

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"unicode/utf8"
	"weak"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Intrinsics returns the names of all intrinsics except nested-set numbers, sorted.
func Intrinsics() []string {
	return []string{
		"duration", "event:name", "event:timeSinceStart", "instrumentation:name", "instrumentation:version", "kind",
		"link:spanID", "link:traceID", "name", "rootName", "rootServiceName", "span:duration", "span:id", "span:kind", "span:name",
		"span:parentID", "span:status", "span:statusMessage", "status", "statusMessage", "trace:duration", "trace:id",
		"trace:rootName", "trace:rootService", "traceDuration",
	}
}

// Keys lists attribute keys on the calling goroutine. Without a filter it reads only metadata. A source that fails
// makes the result partial.
func Keys(ctx context.Context, sources []columnar.Source, req Request) (*Result, error) {
	f, err := newFilter(ctx, req.Query, req.Start, req.End)
	if err != nil {
		return nil, err
	}
	f.share = req.Traces
	res := &Result{Limit: req.Limit, MaxBytes: req.MaxBytes}
	c := keyCollector{req: &req, tables: tableSet{}, noChildren: f.noChildren, filters: f.pipe != nil}
	c.keySet = keySet{seen: map[eval.ColumnKey]struct{}{}, mem: budget.FromContext(ctx)}
	if req.MaxStale == 0 { // that limit must know all keys
		c.maxBytes = req.MaxBytes
	}
	if req.Scope != columnar.ScopeIntrinsic {
		gaps, err := f.each(ctx, sources, &res.Stats, &c)
		if err != nil {
			return nil, err
		}
		res.AddGaps(gaps...)
		if c.unlisted {
			res.AddGaps(gap.New(gap.Rare, "keys may be missing, because there are more than %d, or %d MiB of them",
				columnar.MaxFields, columnar.MaxFieldBytes>>20))
		}
	}
	if c.wants(columnar.ScopeIntrinsic) {
		for _, name := range Intrinsics() {
			c.add(columnar.ScopeIntrinsic, []byte(name))
		}
	}
	for k := range c.seen {
		res.put(k.Scope, k.Key)
	}
	res.trim()
	return res, nil
}

// keyCollector collects distinct keys.
type keyCollector struct {
	keySet
	req    *Request
	tables tableSet // whose entries were all read
	vec    columnar.Vector
	stale  int   // number of known keys since the last new one
	err    error // from the budget

	filters    bool // the request has a filter
	noChildren bool // the rows are root spans

	unlisted bool // a segment may have had further keys
	// lastField identifies the last list of keys that was added. The row groups of a block share theirs.
	lastField *columnar.Field
}

func (c *keyCollector) wants(scope columnar.Scope) bool {
	return c.req.Scope == columnar.ScopeNone || c.req.Scope == scope
}

func (c *keyCollector) add(scope columnar.Scope, key []byte) (fresh bool) {
	if c.knows(scope, string(key)) {
		c.stale++
		return false
	}
	if err := c.put(scope, string(key)); err != nil {
		c.err = err
		return false
	}
	c.stale = 0
	return true
}

// takesUnlisted reports whether there is room for keys that a segment does not list, and otherwise notes that they are
// missing. Each span may have some of its own, so they get the limits of such a list.
func (c *keyCollector) takesUnlisted() bool {
	room := c.hasRoom(1)
	c.unlisted = c.unlisted || !room
	return room
}

// plainLists is the room for span keys without an ID. It is larger, so that those with one cannot displace them.
const plainLists = 2

func (c *keyCollector) done() bool {
	return c.err != nil || c.req.MaxStale > 0 && c.stale >= c.req.MaxStale
}

// visitsAll implements collector.
func (c *keyCollector) visitsAll() bool { return c.req.MaxStale == 0 }

// complete implements collector. With a filter it does not look for new keys, because visit reads only the columns of
// unknown ones.
func (c *keyCollector) complete(s *eval.Scan) (bool, error) {
	if c.filters || c.req.MaxStale != 0 {
		return false, nil
	}
	fields := s.Fields()
	isNew := func(f columnar.Field) bool {
		return f.Type != columnar.Nil && c.wants(f.Scope) && !c.knows(f.Scope, f.Key)
	}
	return s.Info.ListsTableKeys && s.Info.ListsAllKeys() && !slices.ContainsFunc(fields, isNew), nil
}

// visit adds the keys of the rows (nil: all in the segment).
func (c *keyCollector) visit(s *eval.Scan, rows columnar.Bitmap) (done bool, err error) {
	for _, scope := range [...]columnar.Scope{columnar.ScopeResource, columnar.ScopeInstrumentation} {
		if c.wants(scope) && c.needsTable(s.Info, scope, rows) {
			if err := c.tableKeys(s, scope, rows); err != nil {
				return false, err
			}
		}
	}
	if rows == nil {
		if fields := s.Fields(); len(fields) > 0 {
			if &fields[len(fields)-1] == c.lastField && c.req.MaxStale == 0 {
				return c.done(), c.err
			}
			c.lastField = &fields[len(fields)-1]
		}
		onlyTables := c.req.Scope == columnar.ScopeResource || c.req.Scope == columnar.ScopeInstrumentation
		_, listsAll := listedFields(s, cmp.Or(c.req.Scope, columnar.ScopeSpan))
		c.unlisted = c.unlisted || !onlyTables && !listsAll
		for i := range s.Info.Fields {
			f := &s.Info.Fields[i]
			if f.Type != columnar.Nil && c.wants(f.Scope) && !c.done() {
				c.add(f.Scope, []byte(f.Key))
			}
		}
		return c.done(), c.err
	}
	if c.wants(columnar.ScopeSpan) {
		if err := c.spanKeys(s, rows); err != nil {
			return false, err
		}
	}
	for _, x := range [...]struct {
		scope columnar.Scope
		key   string
	}{{columnar.ScopeEvent, columnar.KeyEvents}, {columnar.ScopeLink, columnar.KeyLinks}} {
		if c.wants(x.scope) {
			if err := c.nestedKeys(s, x.scope, x.key, rows); err != nil {
				return false, err
			}
		}
	}
	return c.done(), c.err
}

// needsTable reports whether the table of a scope must be read for the keys of the rows (nil: all in the segment).
func (c *keyCollector) needsTable(info *columnar.Info, scope columnar.Scope, rows columnar.Bitmap) bool {
	if rows == nil {
		_, promised := info.FieldsWith(scope)
		return !promised
	}
	return c.req.MaxStale != 0 || info.MayHaveNewKey(scope, c.knows) // known keys count towards that limit
}

// listedFields returns a list that includes the fields of spans, events or links, and whether it has all of them.
func listedFields(s *eval.Scan, scope columnar.Scope) (_ []columnar.Field, all bool) {
	s.Fields()
	fields, promised := s.Info.FieldsWith(scope)
	return fields, promised || s.Info.ListsAllKeys()
}

// tableKeys adds the keys of resources or instrumentation scopes.
func (c *keyCollector) tableKeys(s *eval.Scan, scope columnar.Scope, rows columnar.Bitmap) error {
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
		if err := s.Context.Err(); i&63 == 0 && err != nil {
			return err
		}
		if used != nil && !used.Has(uint32(i)) {
			continue
		}
		if c.attrs(scope, t.Attrs(i)); c.done() {
			return nil
		}
	}
	if rows == nil {
		c.tables[weak.Make(t)] = struct{}{}
	}
	return nil
}

// attrs adds the keys of attributes with a value and returns the number of new ones.
func (c *keyCollector) attrs(scope columnar.Scope, attrs []trace.Attr) (fresh int) {
	for i := range attrs {
		if attrs[i].Value.Kind != trace.KindEmpty && firstOf(attrs, i) && c.add(scope, attrs[i].Key) {
			fresh++
		}
	}
	return fresh
}

// usedEntries returns the table entries of the rows; nil rows return nil for all.
func usedEntries(s *eval.Scan, t *columnar.Table, scope columnar.Scope, rows columnar.Bitmap) (columnar.Bitmap, error) {
	if rows == nil {
		return nil, nil
	}
	v, err := s.Entries(scope, rows)
	if err != nil {
		return nil, err
	}
	used := columnar.NewBitmap(t.Len())
	for row, ok := rows.Next(0); ok; row, ok = rows.Next(row + 1) {
		used.Set(v.Codes[row])
	}
	return used, nil
}

// spanKeys adds the unknown keys for which one of the rows has a value. It reads each column of such a key, and the
// overflow list once.
func (c *keyCollector) spanKeys(s *eval.Scan, rows columnar.Bitmap) error {
	ctx := readplan.WithMemo(s.Context, s.Take)
	list, columnKeys := s.Overflow()
	fields, listsAll := listedFields(s, columnar.ScopeSpan)
	inList := false // an unknown key that is worth a read may be in the overflow list
	for _, f := range fields {
		if f.Scope != columnar.ScopeSpan || f.Type == columnar.Nil || c.knows(f.Scope, f.Key) {
			continue
		}
		if _, hasColumn := slices.BinarySearch(columnKeys, f.Key); !hasColumn && list != nil {
			inList = inList || listsAll || (!columnar.KeyHasID(f.Key) && c.hasRoom(plainLists))
			continue
		}
		found, err := c.inColumns(ctx, s, f.Key, rows)
		if err != nil {
			return err
		}
		if found {
			c.add(columnar.ScopeSpan, []byte(f.Key))
		}
	}
	if list == nil {
		c.unlisted = c.unlisted || !listsAll
		return nil
	}
	if (listsAll || !c.takesUnlisted()) && !inList {
		return nil
	}
	return list.EachOverflow(ctx, rows, func(_ uint32, key []byte, _ *trace.Value) { c.addOverflowKey(key, listsAll) })
}

// addOverflowKey adds a key of an overflow list. listsAll says that its source lists all its keys.
func (c *keyCollector) addOverflowKey(key []byte, listsAll bool) {
	if c.knows(columnar.ScopeSpan, string(key)) || !utf8.Valid(key) {
		return
	}
	takesAny := listsAll || c.takesUnlisted()
	if takesAny || (!columnar.KeyHasID(key) && c.hasRoom(plainLists)) {
		c.add(columnar.ScopeSpan, key)
	}
}

// inColumns reports whether one of the rows has a value for a key.
func (c *keyCollector) inColumns(ctx context.Context, s *eval.Scan, key string, rows columnar.Bitmap) (bool, error) {
	if c.noChildren && s.RootsLack(key) {
		return false, ctx.Err()
	}
	for _, col := range s.Columns(columnar.ScopeSpan, key).Columns {
		if col.Stats().Values == s.Len {
			return true, nil
		}
		var starts []uint32
		if long, ok := col.(columnar.Batcher); ok {
			starts = long.Batches()
		}
		for part := range rows.Split(starts) {
			c.vec.Reset()
			if err := col.Read(ctx, part, &c.vec); err != nil || c.vec.AnyOf(part) {
				return err == nil, err
			}
		}
	}
	return false, ctx.Err()
}

// nestedKeys decodes events or links of the rows until all keys of the segment are known.
func (c *keyCollector) nestedKeys(s *eval.Scan, scope columnar.Scope, column string, rows columnar.Bitmap) error {
	unknown := map[string]struct{}{}
	fields, listsAll := listedFields(s, scope)
	for _, f := range fields {
		if f.Scope == scope && f.Type != columnar.Nil && !c.knows(scope, f.Key) {
			unknown[f.Key] = struct{}{}
		}
	}
	left := len(unknown)
	more := func() bool { return (listsAll && left > 0) || (!listsAll && c.takesUnlisted()) }
	field := &traceql.Attr{Scope: traceql.ScopeEvent}
	if scope == columnar.ScopeLink {
		field.Scope = traceql.ScopeLink
	}
	return s.InBatches(rows, []*traceql.Attr{field}, func(part columnar.Bitmap) error {
		if !more() || c.done() {
			return nil
		}
		v, err := s.Optional(column, part)
		for row, ok := part.Next(0); ok && v != nil && err == nil && more() && !c.done(); row, ok = part.Next(row + 1) {
			left -= c.nested(scope, v.Text(row))
			err = s.Step()
		}
		return err
	})
}

// nested adds the keys of one span's events or links. They were validated on receipt, so it ignores malformed ones.
func (c *keyCollector) nested(scope columnar.Scope, blob []byte) (fresh int) {
	if scope == columnar.ScopeLink {
		for l, err := range trace.EachLink(blob) {
			if err != nil {
				break
			}
			fresh += c.attrs(scope, l.Attrs)
		}
		return fresh
	}
	for e, err := range trace.EachEvent(blob) {
		if err != nil {
			break
		}
		fresh += c.attrs(scope, e.Attrs)
	}
	return fresh
}

// firstOf reports whether no earlier attribute has the key of attribute i.
func firstOf(attrs []trace.Attr, i int) bool {
	for k := range i {
		if bytes.Equal(attrs[k].Key, attrs[i].Key) {
			return false
		}
	}
	return true
}

// tableSet holds tables without keeping them in memory.
type tableSet map[weak.Pointer[columnar.Table]]struct{}
