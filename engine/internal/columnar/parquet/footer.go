package parquet

import (
	"bytes"
	"encoding/binary"

	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
)

// The footer is a [format.FileMetaData]. That struct takes 400 bytes for each chunk, and a file may have hundreds of
// thousands. So the row groups, its field 4, are encoded one at a time between the other fields.

// footerStart has the fields before the row groups.
type footerStart struct {
	Version int32                              `thrift:"1,required"`
	Schema  thrift.Slice[format.SchemaElement] `thrift:"2,required"`
	NumRows int64                              `thrift:"3,required"`
}

// footerEnd has the fields 5 to 7. The protocol stores only the distance to the previous field, so they count from 1.
type footerEnd struct {
	KeyValueMetadata thrift.Slice[KeyValue]           `thrift:"1,required"`
	CreatedBy        string                           `thrift:"2,required"`
	ColumnOrders     thrift.Slice[format.ColumnOrder] `thrift:"3,optional"`
}

// writeFooter writes the page indexes and the footer, and returns the size of the footer.
func (f *Writer) writeFooter(kv []KeyValue) int {
	// Readers fetch all column indexes at once, then all offset indexes.
	columns := f.writeIndexes(f.columnIndex)
	offsets := f.writeIndexes(f.offsetIndex)
	start := f.off
	f.write(f.startOfFooter())
	for i := range f.groups {
		g := f.rowGroup(&f.groups[i], i)
		for j := range g.Columns {
			c := &g.Columns[j]
			c.ColumnIndexOffset, c.ColumnIndexLength = columns.next()
			c.OffsetIndexOffset, c.OffsetIndexLength = offsets.next()
		}
		f.write(f.marshal(&g))
	}
	end := footerEnd{KeyValueMetadata: kv, CreatedBy: "ringctl"}
	for range f.leaves {
		end.ColumnOrders = append(end.ColumnOrders, format.ColumnOrder{Value: new(format.TypeDefinedOrder)})
	}
	f.write(f.marshal(&end))
	f.write(append(binary.LittleEndian.AppendUint32(nil, uint32(f.off-start)), magic...))
	return int(f.off - start)
}

// startOfFooter returns the bytes before the first row group.
func (f *Writer) startOfFooter() []byte {
	const endOfStruct, nextIsList = 0, 1<<4 | tList
	start := footerStart{Version: 2, Schema: schema(f.leaves)}
	for i := range f.groups {
		start.NumRows += int64(f.groups[i].rows)
	}
	b := bytes.NewBuffer(append(bytes.TrimSuffix(f.marshal(&start), []byte{endOfStruct}), nextIsList))
	f.fail(f.enc.proto.NewWriter(b).WriteList(thrift.List{Size: int32(len(f.groups)), Type: thrift.STRUCT}))
	return b.Bytes()
}

func (f *Writer) marshal(v any) []byte {
	b, err := thrift.Marshal(&f.enc.proto, v)
	f.fail(err)
	return b
}

// writtenIndexes locates the indexes of one kind, which are adjacent and in the order of their chunks.
type writtenIndexes struct {
	at    int64
	sizes []int32
}

// next returns the place of the index of the next chunk, or zeros if it has none.
func (x *writtenIndexes) next() (at int64, size int32) {
	size, x.sizes = x.sizes[0], x.sizes[1:]
	if size > 0 {
		at, x.at = x.at, x.at+int64(size)
	}
	return at, size
}

func (f *Writer) writeIndexes(indexOf func(*encoded) []byte) writtenIndexes {
	x := writtenIndexes{at: f.off}
	for _, g := range f.groups {
		for j := range g.chunks {
			index := indexOf(&g.chunks[j])
			f.write(index)
			x.sizes = append(x.sizes, int32(len(index)))
		}
	}
	return x
}

// columnIndex returns the bounds of a chunk's pages, if it has any.
func (f *Writer) columnIndex(c *encoded) []byte {
	if !c.pageBounded || len(c.pages) < 2 {
		return nil
	}
	return f.marshal(&format.ColumnIndex{
		NullPages: make([]bool, len(c.pages)), MinValues: c.pageMin, MaxValues: c.pageMax, NullCounts: c.pageNulls,
	})
}

// offsetIndex returns the offsets of a chunk's pages.
func (f *Writer) offsetIndex(c *encoded) []byte {
	return f.marshal(&format.OffsetIndex{PageLocations: c.pages})
}
