package parquet

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"testing"
)

// checkPacked compares the packed row groups of a file with its footer.
func checkPacked(t *testing.T, file []byte, f *File) {
	t.Helper()
	tail := bytes.Clone(file[f.IndexStart():])
	groups := f.Pack(tail, f.IndexStart())
	clear(tail)
	for g := range f.Groups {
		for n, want := range f.Groups[g].Chunks {
			got := groups[g].Chunk(n)
			gotPages, ofPacked := groups[g].Pages(&f.Leaves[n], &got)
			wantPages, ofFile := f.Pages(g, n, file, 0)
			if err := errors.Join(ofPacked, ofFile); err != nil || !reflect.DeepEqual(gotPages, wantPages) {
				t.Fatalf("row group %d, column %d: got %v and %v, want %v", g, n, gotPages, err, wantPages)
			}
			want.offsets.at, want.columns.at = got.offsets.at, got.columns.at
			if !f.Leaves[n].Kind.IsInt() {
				want.Min, want.Max = nil, nil
			}
			if fmt.Sprint(got) != fmt.Sprint(want) { // nil bounds equal empty ones
				t.Fatalf("row group %d, column %d: got %+v, want %+v", g, n, got, want)
			}
		}
	}
}
