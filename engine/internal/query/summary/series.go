package summary

import (
	"context"
	"errors"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// seriesKey holds the values that all spans of a series share.
type seriesKey struct {
	resource string // an OTLP Resource with only service.name, which may be absent or have any type
	name     string
	traits
}

type traits struct {
	kind, status int32
	root         bool
	weight       float64
}

// seriesSegment shows each series as a span. The evaluator of spans then filters and groups the series, so a query
// cannot mean something else for a summary.
type seriesSegment struct {
	info      columnar.Info
	columns   map[string]*seriesColumn
	resources *columnar.Table
}

func newSeriesSegment(h Hour, keys []seriesKey) (_ *seriesSegment, err error) {
	names := &seriesColumn{dict: &columnar.Dict{Arena: []byte{}, Offsets: []uint32{0}}}
	var kinds, statuses, parents, entries seriesColumn
	var resources []trace.Group
	nameCodes, entryOf := map[string]uint32{}, map[string]uint32{}
	for _, k := range keys {
		if nameCodes[k.name] == 0 {
			names.dict.Append([]byte(k.name))
			nameCodes[k.name] = uint32(names.dict.Len())
		}
		if _, ok := entryOf[k.resource]; !ok {
			entryOf[k.resource] = uint32(len(resources))
			resources = append(resources, trace.Group{Raw: []byte(k.resource)})
		}
		names.codes, entries.codes = append(names.codes, nameCodes[k.name]), append(entries.codes, entryOf[k.resource])
		kinds.codes, statuses.codes = append(kinds.codes, uint32(k.kind)), append(statuses.codes, uint32(k.status))
		parents.codes = append(parents.codes, -uint32(bit(k.root)))
	}
	s := &seriesSegment{
		info: columnar.Info{Rows: len(keys), Start: h.Start() + 1, End: h.End(), Unique: true, Truncated: true},
		columns: map[string]*seriesColumn{
			columnar.KeyName: names, columnar.KeyKind: &kinds, columnar.KeyStatus: &statuses, columnar.KeyResource: &entries,
			columnar.KeyNestedParent: &parents,
			columnar.KeyNestedLeft:   &parents, // never read; without it, the evaluator would compute the parents
		},
	}
	s.resources, err = columnar.NewTable(columnar.ScopeResource, resources)
	return s, err
}

func bit(set bool) uint64 {
	if set {
		return 1
	}
	return 0
}

var errNoSpans = errors.New("a summary has no spans")

func (*seriesSegment) Name() string                                     { return "summary" }
func (s *seriesSegment) Segments() []columnar.Segment                   { return []columnar.Segment{s} }
func (s *seriesSegment) Info() *columnar.Info                           { return &s.info }
func (*seriesSegment) Traces(context.Context) (*columnar.Traces, error) { return nil, errNoSpans }

func (*seriesSegment) Find(context.Context, trace.ID, []uint32) ([]uint32, error) {
	return nil, errNoSpans
}

func (*seriesSegment) Spans(context.Context, []uint32, func(columnar.RawSpan) error) error {
	return errNoSpans
}

func (s *seriesSegment) Table(context.Context, columnar.Scope) (*columnar.Table, error) {
	return s.resources, nil
}

func (s *seriesSegment) Columns(dst []columnar.Column, scope columnar.Scope, key string) []columnar.Column {
	if c := s.columns[key]; c != nil && scope == columnar.ScopeIntrinsic {
		return append(dst, c)
	}
	return dst
}

// seriesColumn has strings with a dictionary, or numbers as direct codes.
type seriesColumn struct {
	dict  *columnar.Dict
	codes []uint32
}

func (c *seriesColumn) Type() columnar.Type {
	if c.dict != nil {
		return columnar.String
	}
	return columnar.Int
}

func (*seriesColumn) Stats() columnar.ColumnStats                    { return columnar.ColumnStats{} }
func (c *seriesColumn) Dict(context.Context) (*columnar.Dict, error) { return c.dict, nil }

func (c *seriesColumn) Read(_ context.Context, _ columnar.Bitmap, dst *columnar.Vector) error {
	dst.Dict, dst.Codes = c.dict, c.codes
	return nil
}
