package block

import (
	"bufio"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// GroupRows is the default number of rows after which a row group ends. A trace
// lookup reads one row group whole: 65,536 rows of about 40 bytes stay well under 4
// MB. The size matters little for anything else.
const GroupRows = 65536

// groupBytes ends a row group of large spans earlier, so that readers can hold any of its columns in memory. It
// counts bytes before compression, and repeated values once.
const groupBytes = 16 << 20

// WriterOptions configures a Writer.
type WriterOptions struct {
	// Level is the zstd level: 1 (the default) for blocks that are merged soon, 3 for
	// blocks that stay.
	Level int
	// GroupRows replaces the constant of that name; 0 means the constant.
	GroupRows int
	// GroupBytes ends a row group earlier at so many bytes before compression; 0 means 16 MiB.
	GroupBytes int64
	// Blooms adds bloom filters to string columns of many short values, such as ids.
	Blooms bool
	// Clustered stores the columns that most queries read together across row groups.
	Clustered bool
	// Scratch is for blocks that are discarded after a crash. The writer does not wait for the disk then.
	Scratch bool
}

// Writer writes blocks. It is not safe for concurrent use. It keeps a few tens of
// megabytes of memory between blocks.
type Writer struct {
	o        WriterOptions
	enc      *parquet.Encoder
	dec      *parquet.Decoder
	gather   gatherer
	lists    listGatherer
	stripe   stripe
	sorter   sorter
	derived  derivedColumns
	overflow overflow
	ids      parquet.Dict
	strings  parquet.Interner
	fields   FieldSet
	remap    []uint32
	buf      *bufio.Writer
}

// NewWriter returns a Writer.
func NewWriter(o WriterOptions) (*Writer, error) {
	if o.Level == 0 {
		o.Level = 1
	}
	if o.GroupRows == 0 {
		o.GroupRows = GroupRows
	}
	o.GroupBytes = cmp.Or(o.GroupBytes, groupBytes)
	enc, err := parquet.NewEncoder(o.Level)
	if err != nil {
		return nil, err
	}
	dec, err := parquet.NewDecoder()
	if err != nil {
		return nil, err
	}
	return &Writer{o: o, enc: enc, dec: dec, buf: bufio.NewWriterSize(nil, 256<<10)}, nil
}

// Close releases the writer's memory.
func (w *Writer) Close() error { return w.enc.Close() }

// output is a block being written to a local folder.
type output struct {
	dir  string
	data *os.File
	buf  *bufio.Writer
	pq   *parquet.Writer
	schema
	meta Meta

	onlyChildren []leafSet // by row group
}

// create starts a block in dir, which must not exist yet.
func (w *Writer) create(dir string, m Meta) (*output, error) {
	if err := os.MkdirAll(filepath.Dir(dir), 0o700); err != nil {
		return nil, fmt.Errorf("create block: %w", err)
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, fmt.Errorf("create block: %w", err)
	}
	f, err := durable.Create(filepath.Join(dir, DataName))
	if err != nil {
		return nil, fmt.Errorf("create block: %w", err)
	}
	o := &output{dir: dir, data: f, buf: w.buf, meta: m}
	o.buf.Reset(f)
	o.pq = parquet.NewWriter(o.buf, w.enc)
	o.pq.SpoolIn(dir)
	if w.o.Clustered {
		o.pq.Cluster(familyOf)
	}
	o.schema = *newSchema(o.pq, w.o.Blooms)
	return o, nil
}

// abort removes the unfinished block.
func (o *output) abort() {
	_ = o.data.Close()
	_ = o.pq.Discard()
	_ = os.RemoveAll(o.dir)
}

// addGroups writes the row groups of a finished stripe.
func (o *output) addGroups(s *stripe, groups []Group) error {
	for g := range groups {
		groups[g].Bytes = int64(s.groups[g].Size())
		if err := o.pq.AddGroup(&s.groups[g]); err != nil {
			return err
		}
	}
	o.meta.Groups, o.onlyChildren = append(o.meta.Groups, groups...), append(o.onlyChildren, s.onlyChildren...)
	return nil
}

// finish closes the files, writes meta.json last and makes everything durable, unless it is scratch.
func (o *output) finish(w *Writer, fields *FieldSet) (*Meta, error) {
	tail, err := o.pq.Close(childrenEntry(o.onlyChildren))
	if err == nil {
		err = o.buf.Flush()
	}
	if err = cmp.Or(err, w.closeFile(o.data)); err != nil {
		return nil, fmt.Errorf("write %s: %w", DataName, err)
	}
	m := new(o.meta) // a pointer into o would keep its buffers for as long as the block is known
	m.Version, m.DataBytes, m.DataIndex = Version, tail.Size, tail.Index
	m.DataIndexCRC = tail.Checksum
	for a := range o.attrs {
		fields.addColumnKey(a)
	}
	truncated := fields.spanKeys.truncated
	m.Fields, m.FieldsTruncated, m.OtherFieldsTruncated = fields.list(o.attrs), truncated, fields.otherKeys.truncated
	m.ColumnKeysListed, m.PlainKeysListed = truncated, truncated && !fields.lacksPlain
	m.sumGroups()
	b, err := m.Encode()
	if err != nil {
		return nil, err
	}
	if err := w.writeFile(filepath.Join(o.dir, MetaName), b); err != nil {
		return nil, err
	}
	if w.o.Scratch {
		return m, nil
	}
	return m, durable.SyncDir(o.dir)
}

// sumGroups sets the totals from the row groups.
func (m *Meta) sumGroups() {
	var start, end int64
	for i, g := range m.Groups {
		if i == 0 {
			start, end, m.MinTrace = g.Start, g.End, g.Min
		}
		start, end, m.MaxTrace = min(start, g.Start), max(end, g.End), g.Max
		m.Spans += int64(g.Rows)
		m.Traces += int64(g.Traces)
	}
	m.Start, m.End = time.Unix(0, start).UTC(), time.Unix(0, end).UTC()
}

func (w *Writer) writeFile(path string, b []byte) error {
	f, err := durable.Create(path)
	if err == nil {
		_, err = f.Write(b)
		err = cmp.Or(err, w.closeFile(f))
	}
	if err != nil {
		return fmt.Errorf("write block: %w", err)
	}
	return nil
}

// closeFile closes a file of a block, once it is durable if it has to be.
func (w *Writer) closeFile(f *os.File) (err error) {
	if !w.o.Scratch {
		err = f.Sync()
	}
	return cmp.Or(err, f.Close())
}

// codeColumn returns the gathered column of codes. Values that rarely repeat are
// written without a dictionary.
func (w *Writer) codeColumn(d *parquet.Dict, plain bool) *Column {
	c := w.gather.finishCodes(d)
	c.Plain = plain || mostlyUnique(d, w.gather.n)
	return c
}

// mostlyUnique reports whether more than 3 in 5 of n values are distinct.
func mostlyUnique(d *parquet.Dict, n int) bool {
	return d.Len() > 1024 && n > 1024 && d.Len()*5 > n*3
}
