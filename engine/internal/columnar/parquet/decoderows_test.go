package parquet

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go/format"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// formatValues formats decoded values as "row value". Without rows, rows are
// counted from first.
func formatValues(v *Values, first, from, to int) (out []string) {
	for i := range max(len(v.Codes), len(v.Ints), v.Plain.Len()) {
		row := first + i
		if v.Rows != nil {
			row = int(v.Rows[i])
		}
		if row < from || row >= to {
			continue
		}
		switch {
		case len(v.Codes) > 0:
			out = append(out, fmt.Sprint(row, v.Codes[i]))
		case len(v.Ints) > 0:
			out = append(out, fmt.Sprint(row, v.Ints[i]))
		default:
			out = append(out, fmt.Sprintf("%d %q", row, v.Plain.Entry(i)))
		}
	}
	return out
}

// TestDecodeRows checks that decoding some rows of a page equals those rows of the
// whole page.
func TestDecodeRows(t *testing.T) {
	for seed := range testsize.Of(uint64(4)) {
		rng := rand.New(rand.NewPCG(seed, 2))
		n := PageValues + rng.IntN(12000)
		first := column{leaf: Leaf{Name: "first", Kind: Int64}}
		for r := range n {
			first.rows, first.ints = append(first.rows, uint32(r)), append(first.ints, int64(r))
		}
		cols := []column{first}
		for i := 1; i < 30; i++ {
			cols = append(cols, randomColumn(rng, i, n))
		}
		file, tail := writeFile(t, [][]column{cols}, -1, 1)
		f, _, err := ParseTail(file[tail.Index:], int64(len(file)))
		if err != nil {
			t.Fatal(err)
		}
		d, err := NewDecoder()
		if err != nil {
			t.Fatal(err)
		}
		for li := range f.Leaves {
			l, c := &f.Leaves[li], &f.Groups[0].Chunks[li]
			if l.List != "" {
				continue // decoded whole
			}
			pages, err := f.Pages(0, li, file[tail.Index:], tail.Index)
			if err != nil {
				t.Fatal(err)
			}
			for _, p := range pages {
				b, err := d.BorrowBody(c, p, file[p.At:])
				if err != nil {
					t.Fatal(err)
				}
				var whole Values
				if err := d.Decode(&whole, l, c, p, b, 1<<30); err != nil {
					t.Fatal(err)
				}
				for range 4 {
					checkSelected(t, rng, l, c, p, b, &whole)
				}
			}
		}
	}
}

// checkSelected decodes a random set of rows of a page.
func checkSelected(t *testing.T, rng *rand.Rand, l *Leaf, c *ChunkInfo, p PageInfo, b *Body, whole *Values) {
	t.Helper()
	rows, oneIn := make([]uint64, (p.First+p.Rows+63)/64), 1<<rng.IntN(8)
	for row := range 64 * len(rows) {
		if rng.IntN(oneIn) == 0 {
			rows[row/64] |= 1 << (row % 64)
		}
	}
	var some Values
	if err := new(Decoder).DecodeSelected(&some, l, c, p, b, 1<<30, rows); err != nil {
		t.Fatal(err)
	}
	want := slices.DeleteFunc(formatValues(whole, p.First, 0, p.First+p.Rows), func(value string) bool {
		number, _, _ := strings.Cut(value, " ")
		row, err := strconv.Atoi(number)
		return err == nil && rows[row/64]>>(row%64)&1 == 0
	})
	if got := formatValues(&some, 0, 0, 1<<30); !slices.Equal(got, want) || some.Count != len(want) {
		t.Fatalf("column %s, one row in %d: got %d values %.300q, want %.300q", l.Name, oneIn, some.Count, got, want)
	}
}

// FuzzDecodeRows checks that decoding some rows of any valid page equals those rows
// of the whole page, and that nothing panics.
func FuzzDecodeRows(f *testing.F) {
	f.Add([]byte{2, 0, 0, 0, 80, 1, 1, 80, 3}, uint8(0), true, uint8(3), uint8(9))
	f.Add([]byte{1, 11, 0xff, 0x0f, 0xf0, 0x55, 0xaa}, uint8(0), false, uint8(13), uint8(20))
	f.Add(make([]byte, 320), uint8(1), false, uint8(13), uint8(20))
	kinds := []Kind{String, Int64, Int32, Bool, Double, Fixed8, Fixed16, Blob}
	f.Fuzz(func(t *testing.T, b []byte, how uint8, optional bool, from, size uint8) {
		d, err := NewDecoder()
		if err != nil {
			t.Fatal(err)
		}
		l := &Leaf{Name: "x", Kind: kinds[int(how>>2)%len(kinds)], Optional: optional}
		body := &Body{[]format.Encoding{format.RLEDictionary, format.Plain, format.DeltaBinaryPacked}[how&3%3], 40, b}
		c, p := &ChunkInfo{Nulls: 1}, PageInfo{First: 100, Rows: 40}
		var whole, some Values
		bad := d.Decode(&whole, l, c, p, body, 5)
		lo := 100 + int(from)%40
		hi := lo + 1 + int(size)%40
		rows := make([]uint64, 3)
		for row := lo; row < hi; row++ {
			rows[row/64] |= 1 << (row % 64)
		}
		if err := d.DecodeSelected(&some, l, c, p, body, 5, rows); bad != nil {
			return
		} else if err != nil {
			t.Fatalf("%v, though the whole page is right", err)
		}
		if got, want := formatValues(&some, lo, lo, hi), formatValues(&whole, 100, lo, hi); !slices.Equal(got, want) {
			t.Fatalf("%q, want %q", got, want)
		}
	})
}
