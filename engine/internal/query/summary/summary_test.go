package summary

import (
	"flag"
	"fmt"
	"math"
	"math/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

var rewrite = flag.Bool("rewrite", false, "write the golden summary if there is none")

const testHour Hour = 490_000

var testBlocks = []Block{{ID: "testdata", Extent: Extent{testHour.Start() + 1, testHour.End(), Hours{testHour}}}}

// counted returns a counter with two series. It calls limitCells after each span.
func counted(spans, cells int) *counter {
	c, r := newCounter(testHour, true), rand.New(rand.NewSource(1))
	for i := range spans {
		x := c.find(seriesKey{name: "get", traits: traits{kind: 2, root: i%2 == 0, weight: 4}})
		c.add(x, testHour.End()-r.Int63n(hour), 1000+r.Int63n(1000), func() trace.ID { return trace.ID{byte(i), 15: 1} })
		c.limitCells(cells)
	}
	return c
}

// printed returns the header and then each table as text; that of a missing table is empty.
func printed(t *testing.T, name Name, data []byte) []string {
	t.Helper()
	s, err := Open(t.Context(), name, Bytes(data))
	if err != nil {
		t.Fatal(err)
	}
	out := []string{fmt.Sprintln(s.Blocks, s.Spans, s.Weights)}
	for i, l := range tables {
		var text strings.Builder
		only := *s
		only.Name.contents &= 1 << i
		if only.Name.contents != 0 {
			decompress, err := only.Fetch(t.Context(), &Needs{End: testHour.End(), Step: hour}, Measure{l.kind, true})
			if err != nil {
				t.Fatal(err)
			}
			table, err := decompress()
			for series := 0; err == nil && series < len(s.Weights); series++ {
				err = table.Each(uint32(series), func(r *Row) { fmt.Fprintln(&text, i, series, *r) })
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		out = append(out, text.String())
	}
	return out
}

func TestGoldenSummaryHasTheRowsOfANewOne(t *testing.T) {
	name, data := counted(40, maxCells).encode(testBlocks, 1e6)
	files, _ := filepath.Glob("testdata/" + Prefix + "1-*") // the pattern is valid
	if len(files) == 0 && *rewrite {
		t.Fatalf("writing %s: %v", name, os.WriteFile(name.String(), data, 0o600))
	}
	goldenName, ok := ParseName(filepath.ToSlash(strings.Join(files, " ")))
	golden, err := os.ReadFile(goldenName.String())
	if !ok || err != nil {
		t.Fatalf("got %v and %v, want one golden summary", files, err)
	}
	if got, want := fmt.Sprint(printed(t, goldenName, golden)), fmt.Sprint(printed(t, name, data)); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	for i := range golden {
		golden[i]++
		if s, err := Open(t.Context(), goldenName, Bytes(golden)); err == nil && s.Verify(t.Context()) == nil {
			t.Errorf("got no error with byte %d changed, want one", i)
		}
		golden[i]--
	}
}

func TestLessMemoryDropsTablesAndChangesNone(t *testing.T) {
	name, data := counted(20_000, maxCells).encode(testBlocks, 1e6)
	want := printed(t, name, data)
	for cells, wantMissing := range map[int]int{6000: 2, 1000: 3, 200: 4} {
		name, data := counted(20_000, cells).encode(testBlocks, 1e6)
		missing := 0
		for i, got := range printed(t, name, data) {
			if got == "" {
				missing++
			} else if got != want[i] {
				t.Errorf("%d cells: got\n%s\nwant\n%s", cells, got, want[i])
			}
		}
		if missing != wantMissing {
			t.Errorf("%d cells: got %d missing tables, want %d", cells, missing, wantMissing)
		}
	}
}

func TestOverflowDropsTotals(t *testing.T) {
	c := counted(1, maxCells)
	for range 3 {
		c.add(c.series[0], testHour.End(), math.MaxInt64, func() trace.ID { return trace.ID{} })
	}
	name, data := c.encode(testBlocks, 1e6)
	for i, got := range printed(t, name, data)[1:] {
		if (got == "") != (tables[i].kind == Totals) {
			t.Errorf("table %d: got %q, want all but the totals", i, got)
		}
	}
}

func FuzzDecode(f *testing.F) {
	c := counted(9, maxCells)
	f.Add(append(make([]byte, 4+3*len(tables)), c.encodeLists(testBlocks)...))
	f.Add(c.encodeTables()[1][1:])
	f.Fuzz(func(t *testing.T, data []byte) {
		if s := new(Summary); s.decodeHeader(data) && s.series.info.Rows != len(s.Weights) {
			t.Errorf("got %d series, want %d", s.series.info.Rows, len(s.Weights))
		}
		for _, l := range tables {
			_ = (&Table{l, 0, [][]byte{data}}).Each(0, func(r *Row) { // damage is expected
				if r.End <= 0 || r.End > hour || r.Code >= Codes {
					t.Errorf("got %+v, want a row of the hour", r)
				}
			})
		}
	})
}
