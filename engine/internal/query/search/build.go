package search

import (
	"encoding/binary"
	"slices"
	"sort"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// shownAttrs returns the attributes that a query mentions, without those that are in every result.
func shownAttrs(p *traceql.Pipeline) []*traceql.Attr {
	seen := map[traceql.Attr]bool{}
	var out []*traceql.Attr
	walkAttrs(p, func(a *traceql.Attr) {
		k := a.WithoutPos()
		if seen[k] || !a.Parent && inResult(a.Intrinsic) {
			return
		}
		seen[k] = true
		out = append(out, a)
	})
	return out
}

// inResult reports intrinsics that are in every result or have no value to show.
func inResult(i traceql.Intrinsic) bool {
	switch i {
	case traceql.Duration, traceql.Name, traceql.SpanID, traceql.TraceID, traceql.TraceDuration, traceql.TraceRootName,
		traceql.TraceRootService, traceql.ParentSpan:
		return true
	}
	return false
}

// walkAttrs calls f for every attribute of a pipeline.
func walkAttrs(p *traceql.Pipeline, f func(*traceql.Attr)) {
	traceql.WalkFields(p, func(x traceql.Field) {
		if a, ok := x.(*traceql.Attr); ok {
			f(a)
		}
	})
}

// shownName returns the key of an attribute in results, which has no scope, except for attributes of the parent.
func shownName(a *traceql.Attr) string {
	if a.Parent {
		return a.String()
	}
	if a.Intrinsic != traceql.NotIntrinsic {
		return a.Intrinsic.String()
	}
	return a.Name
}

// resultBuilder reads the values that a result shows. It allocates them in blocks.
type resultBuilder struct {
	s              *eval.Scan
	id, start, dur cursor
	name           texts
	root, service  texts // of traces, if stored
	attrs          []shownGetter
	keys           []string
	names          interner

	sets         arena[SpanSet]
	spans        arena[Span]
	shown        arena[eval.Attribute]
	text         arena[byte]
	serviceStats arena[ServiceStats]
}

// arena divides large allocations into slices.
type arena[T any] struct {
	free []T
	next int // size of the next allocation
}

const maxArena = 1024

// expect announces about how much will be taken.
func (a *arena[T]) expect(n int) { a.next = min(n, maxArena) }

func (a *arena[T]) take(n int) []T {
	if n > len(a.free) {
		a.free = make([]T, max(n, a.next))
	}
	out := a.free[:n:n]
	a.free = a.free[n:]
	return out
}

// interner shares one string between equal values, as long as they are few.
type interner map[string]string

const maxInterned = 1 << 12

func (in interner) of(b []byte) string {
	if s, ok := in[string(b)]; ok {
		return s
	}
	s := string(b)
	if len(in) < maxInterned {
		in[s] = s
	}
	return s
}

// cursor reads a column in roughly ascending order of rows: in sparse columns it continues from its last position.
// Further reads of the column invalidate it.
type cursor struct {
	all   *columnar.Vector
	dense columnar.Vector // all without its rows
	at    int
}

func newCursor(v *columnar.Vector) cursor {
	c := cursor{all: v, dense: *v}
	c.dense.Rows = nil
	return c
}

// entry returns the position of a row in the column.
func (c *cursor) entry(row uint32) (i uint32, ok bool) {
	rows := c.all.Rows
	if rows == nil {
		return row, true
	}
	for range 8 {
		if c.at >= len(rows) || rows[c.at] >= row {
			break
		}
		c.at++
	}
	if c.at >= len(rows) || rows[c.at] != row {
		c.at, ok = slices.BinarySearch(rows, row)
		return uint32(c.at), ok
	}
	return uint32(c.at), true
}

func (c *cursor) number(row uint32) int64 {
	if i, ok := c.entry(row); ok {
		return c.dense.Int(i)
	}
	return 0
}

// texts reads a column of strings and creates one string per dictionary entry.
type texts struct {
	cursor
	byCode []string // of small dictionaries
}

func newTexts(v *columnar.Vector) texts {
	t := texts{cursor: newCursor(v)}
	if v.Dict != nil && v.Present == nil && v.Dict.Len() < maxInterned {
		t.byCode = make([]string, v.Dict.Len()+1)
	}
	return t
}

// text returns the string of a row; ok is false for null.
func (t *texts) text(row uint32, names interner) (s string, ok bool) {
	i, ok := t.entry(row)
	if !ok {
		return "", false
	}
	if t.byCode == nil {
		b := t.dense.Text(i)
		return names.of(b), b != nil
	}
	code := t.dense.Codes[i]
	if code == 0 {
		return "", false
	}
	if t.byCode[code] == "" {
		t.byCode[code] = string(t.dense.Dict.Bytes(int(code - 1)))
	}
	return t.byCode[code], true
}

// takeStep is the memory that results take from the budget at a time, because all goroutines contend for it.
const takeStep = 32 << 10

// buildResult returns the traces found as results.
func (p *Plan) buildResult(s *eval.Scan, found []foundTrace, sum *eval.TraceSummaries, res *Result) error {
	show := s.Bitmap()
	if err := p.trim(s, found, show); err != nil {
		return err
	}
	d := resultBuilder{s: s, names: interner{}}
	if err := d.open(p.shown, show); err != nil {
		return err
	}
	if sum.Services != nil {
		d.root, d.service = newTexts(sum.Names), newTexts(sum.Services)
	}
	spans := show.Count()
	d.sets.expect(len(found))
	d.spans.expect(spans)
	d.shown.expect(spans * len(d.attrs))
	d.text.next = min(16*spans, 16<<10)
	res.Traces = make([]Trace, len(found))
	place, size := newestOrder(found), int64(0)
	for i := range found {
		if err := s.Step(); err != nil {
			return err
		}
		t := &res.Traces[place[i]]
		d.trace(t, &found[i], sum)
		if size += t.size(); size >= takeStep || i == len(found)-1 {
			if err := s.Memory.Take(size); err != nil {
				return err
			}
			size = 0
		}
	}
	if !p.req.SkipServices {
		return d.addServiceStats(found, place, res.Traces, p.req.SpanKeys)
	}
	return nil
}

// open reads the columns for the shown rows. The requested attributes come first, because they may read further rows of
// the same columns, which would invalidate the cursors.
func (d *resultBuilder) open(shown []*traceql.Attr, show columnar.Bitmap) error {
	for _, a := range shown {
		get, err := d.getter(a, show)
		if err != nil {
			return err
		}
		d.attrs = append(d.attrs, get)
		d.keys = append(d.keys, shownName(a))
	}
	for _, part := range [...]struct {
		key string
		dst *cursor
	}{{columnar.KeySpanID, &d.id}, {columnar.KeyStart, &d.start}, {columnar.KeyDuration, &d.dur}} {
		v, err := d.s.Intrinsic(part.key, show)
		if err != nil {
			return err
		}
		*part.dst = newCursor(v)
	}
	v, err := d.s.Intrinsic(columnar.KeyName, show)
	if err != nil {
		return err
	}
	d.name = newTexts(v)
	return nil
}

// shownGetter returns what a result shows of the value in a row, with memory of its own.
type shownGetter func(row uint32) (_ trace.Value, isSet bool)

// getter reads an attribute for the shown rows. It shortens long values a batch at a time, because a few hundred
// prompts would not fit into memory together.
func (d *resultBuilder) getter(a *traceql.Attr, show columnar.Bitmap) (shownGetter, error) {
	if !d.s.IsLong(a) {
		get, err := d.s.ElementGetter(a, show)
		return func(row uint32) (trace.Value, bool) {
			v := get(row)
			return d.owned(v.Attribute()), v.Set
		}, err
	}
	byRow := map[uint32]trace.Value{}
	err := d.s.InBatches(show, []*traceql.Attr{a}, func(part columnar.Bitmap) error {
		get, err := d.s.ElementGetter(a, part)
		if err != nil {
			return err
		}
		for row := range part.All {
			if v := get(row); v.Set {
				byRow[row] = d.owned(v.Attribute())
			}
		}
		return nil
	})
	return func(row uint32) (trace.Value, bool) {
		v, isSet := byRow[row]
		return v, isSet
	}, err
}

// newestOrder returns the position of each trace in the result.
func newestOrder(found []foundTrace) []int {
	order, place := make([]int, len(found)), make([]int, len(found))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return newestFirst(&found[a], &found[b]) })
	for k, i := range order {
		place[i] = k
	}
	return place
}

// trim keeps the first spans of each set by start, as many as requested, and adds their rows to show.
func (p *Plan) trim(s *eval.Scan, found []foundTrace, show columnar.Bitmap) error {
	t, err := s.Traces()
	if err != nil {
		return err
	}
	var start *columnar.Vector
	var keys *keyReader
	if t.Perm != nil || p.req.SpanKeys {
		all := s.Bitmap()
		for i := range found {
			for _, set := range found[i].sets {
				for _, row := range set.Rows {
					all.Set(row)
				}
			}
		}
		if t.Perm != nil { // the rows of a trace are not ordered by start
			if start, err = s.Intrinsic(columnar.KeyStart, all); err != nil {
				return err
			}
		}
		if p.req.SpanKeys {
			if keys, err = newKeyReader(s, all); err != nil {
				return err
			}
		}
	}
	var counts arena[int]
	counts.expect(len(found))
	for i := range found {
		f := &found[i]
		f.matched = counts.take(len(f.sets))
		f.lacksKeys = keys != nil && t.Offsets[f.number+1]-t.Offsets[f.number] > dedup.LargeTrace
		for k := range f.sets {
			rows := f.sets[k].Rows
			f.matched[k] = len(rows)
			if keys != nil && !f.lacksKeys {
				f.keys = append(f.keys, keys.all(rows))
			}
			if start != nil {
				sort.SliceStable(rows, func(a, b int) bool { return start.Int(rows[a]) < start.Int(rows[b]) })
			}
			if p.req.SpansPerSet > 0 && len(rows) > p.req.SpansPerSet {
				rows = rows[:p.req.SpansPerSet]
			}
			f.sets[k].Rows = rows
			for _, row := range rows {
				show.Set(row)
			}
		}
	}
	return nil
}

func (d *resultBuilder) trace(t *Trace, f *foundTrace, sum *eval.TraceSummaries) {
	t.ID, t.Start, t.End, t.Sets = d.s.TraceID(f.number), f.start, f.end, d.sets.take(len(f.sets))
	t.Unsure = f.lacksKeys
	if sum.Services != nil {
		var named, served bool
		t.RootName, named = d.root.text(f.number, d.names)
		t.RootService, served = d.service.text(f.number, d.names)
		t.HasRoot = named || served
	} else {
		name, service := sum.RootName(f.number), sum.RootService(f.number)
		t.HasRoot, t.RootName, t.RootService = name != nil || service != nil, d.names.of(name), d.names.of(service)
	}
	for i := range f.sets {
		set, out := &f.sets[i], &t.Sets[i]
		out.Matched, out.Attrs, out.Spans = f.matched[i], set.Attrs, d.spans.take(len(set.Rows))
		if f.keys != nil {
			out.Keys, out.Contents = f.keys[i].keys, f.keys[i].contents
		}
		for k, row := range set.Rows {
			d.span(&out.Spans[k], row)
		}
	}
}

func (d *resultBuilder) span(sp *Span, row uint32) {
	sp.Start, sp.Duration = d.start.number(row), d.dur.number(row)
	sp.Name, _ = d.name.text(row, d.names)
	binary.BigEndian.PutUint64(sp.ID[:], uint64(d.id.number(row)))
	list := d.shown.take(len(d.attrs))
	n := 0
	for i, get := range d.attrs {
		if v, ok := get(row); ok {
			list[n] = eval.Attribute{Key: d.keys[i], Value: v}
			n++
		}
	}
	if n > 0 {
		sp.Attrs = list[:n:n]
	}
}

// owned copies a value that points into a column, or the beginning of a long text.
func (d *resultBuilder) owned(v trace.Value) trace.Value {
	switch {
	case v.Kind == trace.KindString && len(v.Bytes) > eval.MaxShown:
		v.Bytes = eval.Shorten(v.Bytes)
	case len(v.Bytes) > 0:
		b := d.text.take(len(v.Bytes))
		copy(b, v.Bytes)
		v.Bytes = b
	case v.Bytes != nil:
		v.Bytes = []byte{}
	}
	return v
}

// serviceCounts counts the spans of one trace by service.
type serviceCounts struct {
	spans, errors []int32         // by service number
	seen          columnar.Bitmap // service numbers with spans
	keys          []spanKeys      // of the spans, by service number; nil without them
}

func newServiceCounts(services int) *serviceCounts {
	return &serviceCounts{spans: make([]int32, services), errors: make([]int32, services), seen: columnar.NewBitmap(services)}
}

func (t *serviceCounts) add(service uint32, failed bool) {
	t.seen.Set(service)
	t.spans[service]++
	if failed {
		t.errors[service]++
	}
}

// addServiceStats counts the live spans and errors of the traces by service.
func (d *resultBuilder) addServiceStats(found []foundTrace, place []int, out []Trace, withKeys bool) error {
	s := d.s
	all, err := s.Traces()
	if err != nil {
		return err
	}
	traces := s.BitmapOf(len(all.IDs))
	for i := range found {
		traces.Set(found[i].number)
	}
	rows, err := s.RowsOf(traces)
	if err != nil {
		return err
	}
	resource, err := s.Entries(s.ServiceScope(), rows)
	if err != nil {
		return err
	}
	status, err := s.Intrinsic(columnar.KeyStatus, rows)
	if err != nil {
		return err
	}
	table, err := s.Table(s.ServiceScope())
	if err != nil {
		return err
	}
	services := table.Services()
	failed := failedSpans(s, status)
	count := newServiceCounts(len(services.Names))
	var keys *keyReader
	if withKeys {
		if keys, err = newKeyReader(s, rows); err != nil {
			return err
		}
		count.keys = make([]spanKeys, len(services.Names))
	}
	d.serviceStats.expect(4 * len(found))
	for i := range found {
		if err := s.Step(); err != nil {
			return err
		}
		lo, hi := all.Offsets[found[i].number], all.Offsets[found[i].number+1]
		for k := lo; k < hi; k++ {
			row := k
			if all.Perm != nil {
				row = all.Perm[k]
			}
			if rows.Has(row) {
				service, failed := services.Of[resource.Codes[row]], failed(row)
				count.add(service, failed)
				if keys != nil && !found[i].lacksKeys {
					keys.add(&count.keys[service], row, keyBit(failed))
				}
			}
		}
		out[place[i]].Services = d.services(count, services.Names)
	}
	return nil
}

// services converts the counts and resets them. The numbers are in the order of the names.
func (d *resultBuilder) services(t *serviceCounts, names []string) []ServiceStats {
	out := d.serviceStats.take(t.seen.Count())
	i := 0
	for n, ok := t.seen.Next(0); ok; n, ok = t.seen.Next(n + 1) {
		out[i] = ServiceStats{Name: names[n], Spans: int(t.spans[n]), Errors: int(t.errors[n])}
		t.spans[n], t.errors[n] = 0, 0
		if t.keys != nil {
			out[i].Keys, out[i].Contents, t.keys[n] = t.keys[n].keys, t.keys[n].contents, spanKeys{}
		}
		i++
	}
	clear(t.seen)
	return out
}

// failedSpans returns a test for spans with an error. It converts sparse columns to a bitmap first.
func failedSpans(s *eval.Scan, status *columnar.Vector) func(row uint32) bool {
	if status.Rows == nil {
		return func(row uint32) bool { return status.Int(row) == int64(trace.StatusError) }
	}
	in, c := s.Bitmap(), newCursor(status)
	for i, row := range status.Rows {
		if c.dense.Int(uint32(i)) == int64(trace.StatusError) {
			in.Set(row)
		}
	}
	return in.Has
}
