package blocksize

import (
	"context"
	"encoding/binary"
	"sync"

	"github.com/klauspost/compress/zstd"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A sample has some runs of rows. Rows are sorted by trace ID, so each run has random traces.
const (
	runs           = 4
	maxSampleRows  = 4096
	minSampleRows  = 256
	maxSampleBytes = 2 << 20  // stored
	maxValueBytes  = 64 << 10 // that are kept of a field
	maxFields      = 5000     // further keys count as one
)

// The keys of fields that are no attributes. No column has such a key.
const (
	keyFixed = "\x00fixed" // the IDs, times, kind and status of a span; the name and time of an event; the IDs of a link
	keyMore  = "\x00more"  // beyond maxFields
)

// owner is the service and the name of spans.
type owner struct{ service, name string }

// sample describes some spans of a row group.
type sample struct {
	sizes  map[columnar.StoredColumn]int64
	fields map[columnar.StoredColumn]*field
	spans  int

	owners    []owner
	ownerOf   map[owner]int
	resources map[uint32]*resourceUse
	value     []byte
}

// field describes the values of one attribute in a sample.
type field struct {
	values  []byte          // the first ones
	bytes   int             // of all values
	byOwner map[int]float64 // bytes of the values
	// packed estimates the size of the values after compression. Lengths alone would overrate values that repeat.
	packed float64
}

// resourceUse counts the spans of a resource by their owner.
type resourceUse struct {
	service string
	spans   map[int]float64
}

func sampleOf(ctx context.Context, segment columnar.Measured) (*sample, error) {
	ctx, end := budget.Step(ctx)
	defer end()
	s := &sample{sizes: map[columnar.StoredColumn]int64{}, fields: map[columnar.StoredColumn]*field{},
		ownerOf: map[owner]int{}, resources: map[uint32]*resourceUse{}}
	segment.StoredBytes(s.sizes)
	table, err := segment.Table(ctx, columnar.ScopeResource)
	if err != nil {
		return nil, err
	}
	var span trace.Span
	err = segment.Spans(ctx, sampledRows(segment.Info()), func(raw columnar.RawSpan) error {
		if err := trace.DecodeSpan(raw.Span, &span); err != nil {
			return err
		}
		use := s.resources[raw.Resource]
		if use == nil {
			use = &resourceUse{string(table.Service(int(raw.Resource))), map[int]float64{}}
			s.resources[raw.Resource] = use
		}
		by := s.number(owner{use.service, string(span.Name)})
		use.spans[by]++
		return s.addSpan(&span, by)
	})
	for entry := range table.Len() {
		if use := s.resources[uint32(entry)]; use != nil {
			s.addResource(table.Attrs(entry), use)
		}
	}
	return s, err
}

func sampledRows(info *columnar.Info) (rows []uint32) {
	n := int(min(maxSampleRows, max(minSampleRows, int64(info.Rows)*maxSampleBytes/max(info.Bytes, 1))))
	for run := range runs {
		start, end := run*info.Rows/runs, (run+1)*info.Rows/runs
		for row := start; row < min(start+n/runs, end); row++ {
			rows = append(rows, uint32(row))
		}
	}
	return rows
}

func (s *sample) number(o owner) int {
	n, ok := s.ownerOf[o]
	if !ok {
		n = len(s.owners)
		s.owners, s.ownerOf[o] = append(s.owners, o), n
	}
	return n
}

func (s *sample) addSpan(span *trace.Span, by int) error {
	s.spans++
	add := func(scope columnar.Scope, key string, value []byte) {
		s.add(scope, key, value).byOwner[by] += float64(len(value))
	}
	addAttrs := func(scope columnar.Scope, attrs []trace.Attr) {
		for i := range attrs {
			s.value = trace.AppendValue(s.value[:0], &attrs[i].Value)
			add(scope, string(attrs[i].Key), s.value)
		}
	}
	add(columnar.ScopeIntrinsic, keyFixed, span.SpanID[:])
	add(columnar.ScopeIntrinsic, columnar.KeyName, span.Name)
	add(columnar.ScopeIntrinsic, columnar.KeyStatusMessage, span.StatusMessage)
	addAttrs(columnar.ScopeSpan, span.Attrs)
	for event, err := range trace.EachEvent(span.Events) {
		if err != nil {
			return err
		}
		add(columnar.ScopeEvent, keyFixed, binary.AppendUvarint(append(s.value[:0], event.Name...), event.Time-span.Start))
		addAttrs(columnar.ScopeEvent, event.Attrs)
	}
	for link, err := range trace.EachLink(span.Links) {
		if err != nil {
			return err
		}
		add(columnar.ScopeLink, keyFixed, append(append(s.value[:0], link.TraceID[:]...), link.SpanID[:]...))
		addAttrs(columnar.ScopeLink, link.Attrs)
	}
	return nil
}

// addResource adds the attributes of a resource once, and divides them between its spans.
func (s *sample) addResource(attrs []trace.Attr, use *resourceUse) {
	all := sum(use.spans)
	for i := range attrs {
		s.value = trace.AppendValue(s.value[:0], &attrs[i].Value)
		f := s.add(columnar.ScopeResource, string(attrs[i].Key), s.value)
		for by, spans := range use.spans {
			f.byOwner[by] += float64(len(s.value)) * spans / all
		}
	}
}

// add adds a value to its field.
func (s *sample) add(scope columnar.Scope, key string, value []byte) *field {
	name := columnar.StoredColumn{Scope: scope, Key: key}
	if _, hasColumn := s.sizes[name]; len(s.fields) >= maxFields && s.fields[name] == nil && !hasColumn {
		name.Key = keyMore
	}
	f := s.fields[name]
	if f == nil {
		f = &field{byOwner: map[int]float64{}}
		s.fields[name] = f
	}
	f.bytes += len(value)
	f.values = append(f.values, value[:min(len(value), maxValueBytes-len(f.values))]...)
	return f
}

var packer = sync.OnceValue(func() *zstd.Encoder {
	e, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedDefault), zstd.WithEncoderConcurrency(1),
		zstd.WithEncoderCRC(false), zstd.WithWindowSize(maxValueBytes)) // the options are valid
	return e
})

// weigh estimates the compressed size of each field.
func (s *sample) weigh() {
	const frameBytes = 8
	for _, f := range s.fields {
		if f.bytes > 0 {
			s.value = packer().EncodeAll(f.values, s.value[:0])
			f.packed = float64(max(len(s.value)-frameBytes, 1)) * float64(f.bytes) / float64(len(f.values))
		}
	}
}

// division tells which part of a column belongs to each key, and to each owner. Both maps have the same sum.
type division struct {
	keys   map[string]float64
	owners map[owner]float64
}

// divide adds the sample to the divisions of the columns. The row group stands for weight times its own bytes.
func (s *sample) divide(divisions map[columnar.StoredColumn]*division, weight float64) {
	columnOf := func(name columnar.StoredColumn) columnar.StoredColumn {
		if _, hasColumn := s.sizes[name]; !hasColumn {
			name.Key = ""
		}
		return name
	}
	packed := map[columnar.StoredColumn]float64{}
	for name, f := range s.fields {
		packed[columnOf(name)] += f.packed
	}
	for name, f := range s.fields {
		column := columnOf(name)
		if f.bytes == 0 || s.sizes[column] == 0 {
			continue
		}
		d := divisions[column]
		if d == nil {
			d = &division{map[string]float64{}, map[owner]float64{}}
			divisions[column] = d
		}
		bytes := weight * float64(s.sizes[column]) * f.packed / packed[column]
		d.keys[name.Key] += bytes
		for by, part := range f.byOwner {
			d.owners[s.owners[by]] += bytes * part / float64(f.bytes)
		}
	}
}

func sum[K comparable](parts map[K]float64) (total float64) {
	for _, part := range parts {
		total += part
	}
	return total
}
