package catalog

import (
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
)

func TestForeignBlocksAreMissingFromTheirTime(t *testing.T) {
	for meta, want := range map[string]struct{ from, to int }{
		`{"format":"v2","startTime":"2020-06-01T00:00:00Z","endTime":"2021-06-01T00:00:00Z"}`: {2020, 2021},
		`{"version":99,"start":"2022-06-01T00:00:00Z","end":"2023-06-01T00:00:00Z"}`:          {2022, 2023},
		`{"format":"vParquet9"}`: {from: 1970}, // until it was written
	} {
		const name = "t/11111111-1111-4111-8111-111111111111/meta.json"
		b := new(catalogtest.Bucket)
		if err := b.Put(t.Context(), name, strings.NewReader(meta), int64(len(meta))); err != nil {
			t.Fatal(err)
		}
		if o, err := b.Stat(t.Context(), name); err == nil && want.to == 0 {
			want.to = o.Modified.Year()
		}
		found, err := NewScanner(b).Scan(t.Context(), "t")
		if err != nil {
			t.Fatal(err)
		}
		got := found["t"].Visible()
		if len(got) != 1 {
			t.Fatalf("%s: %d blocks are visible, want 1", meta, len(got))
		}
		if m := got[0]; !isPlaceholder(m) || m.Start.Year() != want.from || m.End.Year() != want.to {
			t.Errorf("%s: got %+v, want a placeholder for the years %v", meta, m, want)
		}
	}
}
