package tempoblock

import (
	"bytes"
	"context"
	"encoding/binary"
	"slices"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

type intrinsicKey struct {
	scope columnar.Scope
	key   string
}

// intrinsic describes a column with a Key constant.
type intrinsic struct {
	typ    columnar.Type
	exists func(*segment) bool // nil: always
	read   func(ctx context.Context, s *segment, key string, o *order) (*columnar.Vector, error)
}

// spanLeaves holds the leaf of the intrinsics that have one.
var spanLeaves = map[string]string{
	columnar.KeySpanID: nodeSpan + "SpanID", columnar.KeyParentID: nodeSpan + "ParentSpanID",
	columnar.KeyDuration: nodeSpan + "DurationNano", columnar.KeyName: nodeSpan + "Name",
	columnar.KeyKind: nodeSpan + "Kind", columnar.KeyStatus: nodeSpan + "StatusCode",
	columnar.KeyStatusMessage: nodeSpan + "StatusMessage", columnar.KeyTraceState: nodeSpan + "TraceState",
}

// Tempo's nested sets and roots follow other rules for orphans and several roots, so they are computed from the spans.
var intrinsics = map[intrinsicKey]intrinsic{
	{columnar.ScopeIntrinsic, columnar.KeyStart}:         {typ: columnar.Int, read: readStart},
	{columnar.ScopeIntrinsic, columnar.KeySpanID}:        {typ: columnar.Int, read: readNumbers},
	{columnar.ScopeIntrinsic, columnar.KeyParentID}:      {typ: columnar.Int, read: readNumbers},
	{columnar.ScopeIntrinsic, columnar.KeyDuration}:      {typ: columnar.Int, read: readNumbers},
	{columnar.ScopeIntrinsic, columnar.KeyKind}:          {typ: columnar.Int, read: readNumbers},
	{columnar.ScopeIntrinsic, columnar.KeyStatus}:        {typ: columnar.Int, read: readNumbers},
	{columnar.ScopeIntrinsic, columnar.KeyName}:          {typ: columnar.String, read: readTexts},
	{columnar.ScopeIntrinsic, columnar.KeyStatusMessage}: {typ: columnar.String, read: readTexts},
	{columnar.ScopeIntrinsic, columnar.KeyTraceState}:    {typ: columnar.String, read: readTexts},
	{columnar.ScopeIntrinsic, columnar.KeyResource}:      {typ: columnar.Int, read: readEntries},
	{columnar.ScopeIntrinsic, columnar.KeyService}:       {typ: columnar.Int, read: readEntries},
	{columnar.ScopeIntrinsic, columnar.KeyScope}:         {typ: columnar.Int, read: readEntries},
	{columnar.ScopeIntrinsic, columnar.KeyEvents}:        {typ: columnar.Bytes, read: readMessages, exists: hasEvents},
	{columnar.ScopeIntrinsic, columnar.KeyLinks}:         {typ: columnar.Bytes, read: readMessages, exists: hasLinks},
	{columnar.ScopeTrace, columnar.KeyTraceStart}:        {typ: columnar.Int, read: readTraceTimes},
	{columnar.ScopeTrace, columnar.KeyTraceEnd}:          {typ: columnar.Int, read: readTraceTimes},
	{columnar.ScopeTrace, columnar.KeyTraceRootName}:     {typ: columnar.String, read: readRoots},
	{columnar.ScopeTrace, columnar.KeyTraceRootService}:  {typ: columnar.String, read: readRoots},
}

// messageNodes holds the start of the paths of events and links. Links are one leaf in vParquet3.
var messageNodes = map[string]string{columnar.KeyEvents: nodeEvent, columnar.KeyLinks: nodeSpan + "Links"}

func hasEvents(s *segment) bool { return len(s.under(messageNodes[columnar.KeyEvents])) > 0 }
func hasLinks(s *segment) bool  { return len(s.under(messageNodes[columnar.KeyLinks])) > 0 }

// intrinsicColumn implements columnar.Column.
type intrinsicColumn struct {
	s   *segment
	key string
	intrinsic
}

// Type implements columnar.Column.
func (c *intrinsicColumn) Type() columnar.Type { return c.typ }

// Stats implements columnar.Column.
func (c *intrinsicColumn) Stats() (stats columnar.ColumnStats) {
	l := c.s.leaf(spanLeaves[c.key])
	if l == nil {
		return stats
	}
	chunk := c.s.chunk(l)
	if stats.Bytes = chunk.End - chunk.Start; !l.IsText() {
		stats.Min, stats.Max, stats.Bounded = chunk.Ints(parquet.Int64)
		stats.Bounded = stats.Bounded && stats.Min >= 0 && stats.Max >= stats.Min && (c.key == columnar.KeyDuration || stats.Max < 1<<31)
	}
	return stats
}

// Dict implements columnar.Column.
func (c *intrinsicColumn) Dict(ctx context.Context) (_ *columnar.Dict, err error) {
	if c.typ != columnar.String {
		return nil, nil
	}
	defer c.s.report(ctx, &err)
	v, err := c.s.vector(ctx, c.key, c.read)
	if err != nil {
		return nil, err
	}
	return v.Dict, nil
}

// Excludes implements columnar.Excluder.
func (c *intrinsicColumn) Excludes(ctx context.Context, value []byte) bool {
	l := c.s.leaf(spanLeaves[c.key])
	return l != nil && !c.s.isDecoded(c.key) && !bytes.ContainsRune(value, utf8.RuneError) && c.s.lacks(ctx, l, value)
}

// Read implements columnar.Column.
func (c *intrinsicColumn) Read(ctx context.Context, _ columnar.Bitmap, dst *columnar.Vector) (err error) {
	defer c.s.report(ctx, &err)
	v, err := c.s.vector(ctx, c.key, c.read)
	if err == nil {
		share(dst, v)
	}
	return err
}

// share makes dst refer to the values of v.
func share(dst, v *columnar.Vector) {
	dst.Reset()
	dst.Dict, dst.Codes, dst.Ints, dst.Floats, dst.Arena, dst.Offsets = v.Dict, v.Codes, v.Ints, v.Floats, v.Arena, v.Offsets
	dst.Present, dst.Rows, dst.Lists = v.Present, v.Rows, v.Lists
}

func sizeOf(v *columnar.Vector) int {
	n := 4*(cap(v.Codes)+cap(v.Offsets)+cap(v.Rows)+cap(v.Lists)) + 8*(cap(v.Ints)+cap(v.Floats)+cap(v.Present)) + cap(v.Arena)
	if v.Dict != nil {
		n += cap(v.Dict.Arena) + 4*cap(v.Dict.Offsets)
	}
	return n
}

// vector returns the values of an intrinsic for all rows.
func (s *segment) vector(
	ctx context.Context, key string, read func(context.Context, *segment, string, *order) (*columnar.Vector, error),
) (*columnar.Vector, error) {
	build := func(ctx context.Context) (*columnar.Vector, int, error) {
		defer s.request(ctx, s.missing(nil, key))()
		o, err := s.order(ctx)
		if err != nil {
			return nil, 0, err
		}
		v, err := read(ctx, s, key, o)
		if err != nil {
			return nil, 0, err
		}
		return v, sizeOf(v), nil
	}
	return decoded(s, key, func() (*columnar.Vector, int, error) {
		return forStep(ctx, s, key, s.textBytes(s.ownLeaves(key)...), build)
	})
}

func readStart(_ context.Context, _ *segment, _ string, o *order) (*columnar.Vector, error) {
	return &columnar.Vector{Ints: o.start.Ints}, nil
}

func readNumbers(ctx context.Context, s *segment, key string, o *order) (*columnar.Vector, error) {
	l, out := s.leaf(spanLeaves[key]), make([]int64, s.rows)
	err := s.eachValue(ctx, l, depthSpan, s.rows, func(p *parquet.NestedPage, owners []uint32) error {
		switch {
		case l.IsText():
			for i, span := range owners {
				var id trace.SpanID
				copy(id[:], p.Text(i))
				out[o.rowOf[span]] = int64(binary.BigEndian.Uint64(id[:]))
			}
		case key == columnar.KeyDuration:
			for i, span := range owners {
				out[o.rowOf[span]] = max(p.Ints[i], 0)
			}
		default:
			for i, span := range owners {
				out[o.rowOf[span]] = int64(int32(p.Ints[i]))
			}
		}
		return nil
	})
	return &columnar.Vector{Ints: out}, err
}

// readTexts reads a name, or a text that is null if it is empty.
func readTexts(ctx context.Context, s *segment, key string, o *order) (*columnar.Vector, error) {
	var texts parquet.Interner
	var known []uint32 // code by entry of the stored dictionary
	codes := make([]uint32, s.rows)
	code := func(text []byte) uint32 {
		if len(text) == 0 && key != columnar.KeyName {
			return 0
		}
		if !utf8.Valid(text) {
			text = bytes.ToValidUTF8(text, []byte("\uFFFD"))
		}
		return texts.Code(text)
	}
	err := s.eachValue(ctx, s.leaf(spanLeaves[key]), depthSpan, s.rows, func(p *parquet.NestedPage, owners []uint32) error {
		if p.Coded && known == nil {
			known = make([]uint32, p.Strings.Len())
		}
		for i, span := range owners {
			if !p.Coded {
				codes[o.rowOf[span]] = code(p.Text(i))
				continue
			}
			if known[p.Codes[i]] == 0 {
				known[p.Codes[i]] = code(p.Text(i))
			}
			codes[o.rowOf[span]] = known[p.Codes[i]]
		}
		return nil
	})
	return &columnar.Vector{Dict: dictOf(&texts), Codes: codes}, err
}

func dictOf(texts *parquet.Interner) *columnar.Dict {
	if texts.Len() == 0 {
		return &columnar.Dict{Arena: []byte{}, Offsets: []uint32{0}}
	}
	if texts.Arena == nil { // a nil text is null
		texts.Arena = []byte{}
	}
	return &columnar.Dict{Arena: texts.Arena, Offsets: texts.Offsets}
}

// readEntries reads the resource or the scope of each row.
func readEntries(ctx context.Context, s *segment, key string, o *order) (*columnar.Vector, error) {
	kind := tableKinds[key]
	t, err := s.table(ctx, kind)
	if err != nil {
		return nil, err
	}
	codes := make([]uint32, s.rows)
	for i, entry := range t.entryOf {
		for _, row := range o.rowOf[o.firstSpan(kind.depth, uint32(i)):o.firstSpan(kind.depth, uint32(i+1))] {
			codes[row] = entry
		}
	}
	return &columnar.Vector{Codes: codes}, nil
}

func readTraceTimes(ctx context.Context, s *segment, key string, o *order) (*columnar.Vector, error) {
	var durations *columnar.Vector
	if key == columnar.KeyTraceEnd {
		var err error
		if durations, err = s.vector(ctx, columnar.KeyDuration, readNumbers); err != nil {
			return nil, err
		}
	}
	out := make([]int64, 0, o.count(0))
	for t := range o.count(0) {
		from, to := o.spans[t], o.spans[t+1]
		if from == to {
			continue
		}
		at := o.start.Ints[from]
		for row := from; row < to && durations != nil; row++ {
			at = max(at, columnar.SpanEnd(o.start.Ints[row], durations.Ints[row]))
		}
		out = append(out, at)
	}
	return &columnar.Vector{Ints: out}, nil
}

// readRoots reads the name or the service of the earliest span without a parent.
func readRoots(ctx context.Context, s *segment, key string, o *order) (*columnar.Vector, error) {
	parents, err := s.vector(ctx, columnar.KeyParentID, readNumbers)
	if err != nil {
		return nil, err
	}
	var text func(row uint32) []byte
	if key == columnar.KeyTraceRootName {
		names, err := s.vector(ctx, columnar.KeyName, readTexts)
		if err != nil {
			return nil, err
		}
		text = names.Text
	} else {
		entries, err := s.vector(ctx, columnar.KeyService, readEntries)
		if err != nil {
			return nil, err
		}
		resources, err := s.table(ctx, &serviceTable)
		if err != nil {
			return nil, err
		}
		text = func(row uint32) []byte { return resources.Service(int(entries.Codes[row])) }
	}
	var texts parquet.Interner
	codes := make([]uint32, 0, o.count(0))
	for t := range o.count(0) {
		from, to := o.spans[t], o.spans[t+1]
		if from == to {
			continue
		}
		code := uint32(0)
		if i := slices.Index(parents.Ints[from:to], 0); i >= 0 {
			if value := text(from + uint32(i)); value != nil {
				code = texts.Code(value)
			}
		}
		codes = append(codes, code)
	}
	return &columnar.Vector{Dict: dictOf(&texts), Codes: codes}, nil
}

// readMessages encodes the events or the links of each row.
func readMessages(ctx context.Context, s *segment, key string, o *order) (*columnar.Vector, error) {
	traces := firstNumbers(o.count(0))
	v := &columnar.Vector{Arena: []byte{}, Offsets: make([]uint32, 1, s.rows+1), Present: columnar.NewBitmap(s.rows)}
	var byRow [][]byte // of a trace
	return v, s.eachTrace(ctx, s.under(messageNodes[key]), traces, func(t uint32, row *traceRow) error {
		first := o.spans[t]
		byRow = append(byRow[:0], make([][]byte, o.spans[t+1]-first)...)
		err := o.eachSpan(t, row, func(_, _, number uint32, x *span) error {
			x.Start = uint64(o.start.Ints[o.rowOf[number]])
			err := x.complete(trace.ID{})
			byRow[o.rowOf[number]-first] = append(x.Events, x.Links...) // only one of them is decoded
			return err
		})
		for i, messages := range byRow {
			if len(messages) > 0 {
				v.Present.Set(first + uint32(i))
			}
			v.Arena = append(v.Arena, messages...)
			v.Offsets = append(v.Offsets, uint32(len(v.Arena)))
		}
		return err
	})
}
