package parquet

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/parquet-go/parquet-go"
)

const idsPerGroup, idColumns = 20_000, 3

// writeIDs adds row groups of random IDs to a new writer, and returns the first ID of each chunk. All columns have
// filters, and two are in families.
func writeIDs(t *testing.T, to io.Writer, dir string, groups int) (w *Writer, first [][]byte, err error) {
	t.Helper()
	enc, err := NewEncoder(1)
	if err != nil {
		t.Fatal(err)
	}
	w = NewWriter(to, enc)
	w.SpoolIn(dir)
	w.Cluster(func(leaf, _ int) int { return leaf })
	for n := range idColumns {
		w.AddLeaf(Leaf{Name: string(rune('a' + n)), Kind: String, Hint: Raw, Bloom: true})
	}
	r := rand.New(rand.NewPCG(1, 1))
	for range groups {
		g := Group{Rows: idsPerGroup}
		for n := range idColumns {
			c := Chunk{Dict: new(Dict), Plain: true}
			for i := range uint32(idsPerGroup) {
				c.Dict.Append(binary.BigEndian.AppendUint64([]byte("order-id"), r.Uint64()))
				c.Codes = append(c.Codes, i+1)
			}
			first, err = append(first, c.Dict.Entry(0)), errors.Join(err, enc.Encode(&g, n, w.Leaf(n), c))
		}
		err = errors.Join(err, w.AddGroup(&g))
	}
	return w, first, err
}

func wantFiles(t *testing.T, dir string, want int) {
	t.Helper()
	if files, err := os.ReadDir(dir); err != nil || len(files) != want {
		t.Errorf("got the files %v and %v, want %d files", files, err, want)
	}
}

func TestSpooledChunksAndFiltersReachTheirPlaces(t *testing.T) {
	const groups = 25 // more than maxDeferred bytes of families, and than spoolBytes of filters
	var file bytes.Buffer
	dir := t.TempDir()
	w, first, err := writeIDs(t, &file, dir, groups)
	wantFiles(t, dir, 2)
	if _, failed := w.Close(); err != nil || failed != nil {
		t.Fatal(err, failed)
	}
	wantFiles(t, dir, 0)
	f, _, err := ParseTail(file.Bytes(), int64(file.Len()))
	if err != nil {
		t.Fatal(err)
	}
	checkPacked(t, file.Bytes(), f)
	for i, want := range first {
		g, n := i/idColumns, i%idColumns
		if v, _, _ := readColumn(t, file.Bytes(), f, g, n); !bytes.Equal(v.Plain.Entry(0), want) {
			t.Errorf("row group %d, column %d: got %x, want %x", g, n, v.Plain.Entry(0), want)
		}
		c := &f.Groups[g].Chunks[n]
		if b := Bloom(file.Bytes()[c.Bloom:][:c.BloomLen]); len(b) == 0 || !c.IsSoundBloom(b) || b.Excludes(want) {
			t.Errorf("row group %d, column %d: got a wrong filter of %d bytes, want one with %x", g, n, len(b), want)
		}
	}
}

func TestSpoolOfAFailedWriter(t *testing.T) {
	dir := t.TempDir()
	w, _, err := writeIDs(t, io.Discard, dir, 2)
	wantFiles(t, dir, 1)
	if err := errors.Join(err, w.Discard()); err != nil {
		t.Fatal(err)
	}
	wantFiles(t, dir, 0)

	w, _, ofGroups := writeIDs(t, io.Discard, filepath.Join(dir, "missing"), 2)
	if _, ofClose := w.Close(); !errors.Is(ofGroups, fs.ErrNotExist) || !errors.Is(ofClose, fs.ErrNotExist) {
		t.Errorf("got %v and %v, want a missing folder twice", ofGroups, ofClose)
	}
}

// The header of a list has another form from 15 elements on.
func TestAnotherReaderFindsTheFieldsAroundTheRowGroups(t *testing.T) {
	for _, groups := range []int{0, 14, 15} {
		var file bytes.Buffer
		w, _, err := writeIDs(t, &file, "", groups)
		if _, failed := w.Close(KeyValue{Key: "k", Value: "v"}); err != nil || failed != nil {
			t.Fatal(err, failed)
		}
		f, err := parquet.OpenFile(bytes.NewReader(file.Bytes()), int64(file.Len()))
		if err != nil {
			t.Fatalf("%d row groups: %v", groups, err)
		}
		value, _ := f.Lookup("k")
		m := f.Metadata()
		got := [...]any{int(m.NumRows), len(m.RowGroups), value, m.CreatedBy, len(m.ColumnOrders)}
		if want := [...]any{groups * idsPerGroup, groups, "v", "ringctl", idColumns}; got != want {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}
