package compactor

import (
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/testing/tempotest"
)

const tempoID = "b6dd0b2b-6a5e-4c5a-9c0d-3a7f7f0f1a2b"

// TestTempoBlocks reads blocks in a bucket that Tempo used, converts them, and deletes the
// originals.
func TestTempoBlocks(t *testing.T) {
	for _, format := range tempotest.Formats {
		t.Run(format, func(t *testing.T) {
			b := new(catalogtest.Bucket)
			tempotest.Upload(t, b, format, "t", tempoID)
			checkTempoTraces(t, b)
			now := time.Date(2023, 11, 14, 23, 0, 0, 0, time.UTC)
			if jobs := Plan(now, blocksOf(t, b).Metas(), Config{}); len(jobs) != 0 {
				t.Fatalf("not asked for: %v", jobs)
			}
			jobs := Plan(now, blocksOf(t, b).Metas(), Config{ConvertTempo: true})
			if len(jobs) != 1 {
				t.Fatalf("%d jobs", len(jobs))
			}
			if _, err := execute(t.Context(), b, "t", jobs[0], t.TempDir()); err != nil {
				t.Fatal(err)
			}
			checkTempoTraces(t, b)
			for _, m := range blocksOf(t, b).Metas() {
				if want := jobs[0].Inputs[0].End; !m.KeptSince().Equal(want) {
					t.Errorf("block %s is kept since %v, want the end of the original, %v", m.ID, m.KeptSince(), want)
				}
			}
			if err := block.Delete(t.Context(), b, "t", tempoID); err != nil {
				t.Fatal(err)
			}
			if left := slices.DeleteFunc(b.Names(), func(n string) bool { return !strings.Contains(n, tempoID) }); len(left) > 0 {
				t.Errorf("left: %v", left)
			}
			checkTempoTraces(t, b)
		})
	}
}

func blocksOf(t *testing.T, b bucket.Bucket) *catalog.TenantBlocks {
	t.Helper()
	found, err := catalog.NewScanner(b).Scan(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	return found["t"]
}

// checkTempoTraces checks that a new catalog returns every trace, both by itself and from
// the whole block.
func checkTempoTraces(t *testing.T, b bucket.Bucket) {
	t.Helper()
	c, err := catalog.Open(b, catalog.Config{}, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	blocks := c.Blocks("t")
	if len(blocks) != 1 {
		t.Fatalf("%d blocks", len(blocks))
	}
	open, err := c.OpenSource(t.Context(), "t", blocks[0].ID)
	if err != nil {
		t.Fatal(err)
	}
	for _, one := range tempotest.Traces() {
		want, err := tempotest.Describe(one.OTLP())
		if err != nil {
			t.Fatal(err)
		}
		otlp, _, err := search.LookUp(t.Context(), []columnar.Source{open}, one.ID())
		if err != nil {
			t.Fatal(err)
		}
		if got, err := tempotest.Describe(otlp); err != nil || got != want {
			t.Fatalf("%v\n%s\nwant\n%s", err, got, want)
		}
		src, err := c.OpenTrace(t.Context(), "t", blocks[0].ID, one.ID())
		if err != nil || len(src.Segments()) == 0 {
			t.Fatalf("trace is missing: %v", err)
		}
	}
}

// TestForeignBlocks checks that blocks of unknown formats are left alone.
func TestForeignBlocks(t *testing.T) {
	b := new(catalogtest.Bucket)
	put := func(name, content string) {
		if err := b.Put(t.Context(), "t/"+tempoID+"/"+name, strings.NewReader(content), int64(len(content))); err != nil {
			t.Fatal(err)
		}
	}
	put("data.parquet", "x")
	put("bloom-0", "x")
	if found := blocksOf(t, b); len(found.Unfinished)+len(found.Damaged)+len(found.Blocks) != 0 {
		t.Errorf("an unfinished block of another program: %+v", found)
	}
	for _, meta := range []string{`{"format":"v2","blockID":"` + tempoID + `","tenantID":"t"}`, `{"version":99,"tenant":"t","id":"` + tempoID + `"}`} {
		put("meta.json", meta)
		found := blocksOf(t, b)
		if len(found.Foreign) != 1 || len(found.Unfinished)+len(found.Damaged)+len(found.Blocks) != 0 || found.ReadError != nil {
			t.Errorf("%s: %+v", meta, found)
		}
	}
	var foreign *block.ForeignError
	if _, err := block.Open(t.Context(), b, "t", tempoID, block.OpenOptions{}); !errors.As(err, &foreign) {
		t.Error(err)
	}
}
