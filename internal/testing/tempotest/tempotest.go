// Package tempotest makes small blocks in Tempo's formats, from the public description of
// their columns.
package tempotest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
)

// Formats are the formats of the test blocks.
var Formats = []string{"vParquet4", "vParquet5"}

// Bucket is a store to which blocks can be uploaded.
type Bucket interface {
	Put(ctx context.Context, name string, r io.Reader, size int64) error
}

// Upload uploads a block with Traces, as Tempo does, and returns the size of its
// data.parquet.
func Upload(t testing.TB, b Bucket, format, tenantID, id string) int64 {
	t.Helper()
	data := File(t, format)
	meta := fmt.Sprintf(`{"format":%q,"blockID":%q,"tenantID":%q,"startTime":"2023-11-14T22:13:20Z","endTime":"2023-11-14T22:14:00Z","totalObjects":40,"size":%d,
		"compactionLevel":1,"encoding":"none","indexPageSize":0,"totalRecords":3,"bloomShards":1,"footerSize":100,"dedicatedColumns":%s}`, format, id, tenantID, len(data), dedicated[format])
	objects := [][2]string{{"data.parquet", string(data)}, {"bloom-0", "bloom"}, {"index", "{}"}, {"meta.json", meta}}
	for _, o := range objects {
		err := b.Put(t.Context(), path.Join(tenantID, id, o[0]), strings.NewReader(o[1]), int64(len(o[1])))
		if err != nil {
			t.Fatal(err)
		}
	}
	return int64(len(data))
}

// File returns a data.parquet with Traces.
func File(t testing.TB, format string) []byte {
	t.Helper()
	if format == "vParquet4" {
		return writeFile(t, rowsV4(Traces()))
	}
	return writeFile(t, rowsV5(Traces()))
}

// writeFile returns a data.parquet with small row groups and pages.
func writeFile[T any](t testing.TB, rows []T) []byte {
	t.Helper()
	var out bytes.Buffer
	w := parquet.NewGenericWriter[T](&out, parquet.PageBufferSize(256), parquet.MaxRowsPerRowGroup(15))
	if _, err := w.Write(rows); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func sortByJSON(list []any) {
	key := func(v any) string { b, _ := json.Marshal(v); return string(b) }
	slices.SortFunc(list, func(a, b any) int { return strings.Compare(key(a), key(b)) })
}
