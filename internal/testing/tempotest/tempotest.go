// Package tempotest makes small blocks in Tempo's formats, from the public description of
// their columns.
package tempotest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/bucket"
)

// Formats are the formats of the test blocks.
var Formats = []string{"vParquet4", "vParquet5"}

// Upload uploads a block with Traces, as Tempo does, and returns the size of its
// data.parquet.
func Upload(t testing.TB, b bucket.Bucket, format, tenantID, id string) int64 {
	t.Helper()
	data := File(t, format)
	meta := fmt.Sprintf(`{"format":%q,"blockID":%q,"tenantID":%q,"startTime":"2023-11-14T22:13:20Z","endTime":"2023-11-14T22:14:00Z","totalObjects":40,"size":%d,
		"compactionLevel":1,"encoding":"none","indexPageSize":0,"totalRecords":3,"bloomShards":1,"footerSize":100,"dedicatedColumns":%s}`, format, id, tenantID, len(data), dedicated[format])
	for _, o := range [][2]string{{block.DataName, string(data)}, {"bloom-0", "bloom"}, {"index", "{}"}, {block.MetaName, meta}} {
		if err := b.Put(t.Context(), block.Path(tenantID, id)+o[0], strings.NewReader(o[1]), int64(len(o[1]))); err != nil {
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
