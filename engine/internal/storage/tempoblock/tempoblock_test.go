package tempoblock_test

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/tempoblock"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/tempotest"
)

// difference returns the lines around the first difference.
func difference(got, want string) string {
	g, w := strings.Split(got, "\n"), strings.Split(want, "\n")
	i := 0
	for i < min(len(g), len(w)) && g[i] == w[i] {
		i++
	}
	part := func(l []string) string { return strings.Join(l[max(i-8, 0):min(i+8, len(l))], "\n") }
	return part(g) + "\nwant\n" + part(w)
}

// TestReadTempoBlocks converts blocks of both formats and reads single traces from them.
func TestReadTempoBlocks(t *testing.T) {
	for _, format := range tempotest.Formats {
		t.Run(format, func(t *testing.T) {
			dir := t.TempDir()
			b, err := local.Open(dir)
			if err != nil {
				t.Fatal(err)
			}
			const id = "b6dd0b2b-6a5e-4c5a-9c0d-3a7f7f0f1a2b"
			size := tempotest.Upload(t, b, format, "t", id)
			m, err := tempoblock.Convert(t.Context(), b, "t", id, filepath.Join(dir, "u", id))
			if err != nil {
				t.Fatal(err)
			}
			traces := tempotest.Traces()
			if m.ID != id || m.Traces != int64(len(traces)) {
				t.Errorf("converted block: %+v", m)
			}
			converted, err := block.Open(t.Context(), b, "u", id, block.OpenOptions{Meta: m})
			if err != nil {
				t.Fatal(err)
			}
			meta := &block.Meta{Tenant: "t", ID: id, DataBytes: size}
			for i := range traces {
				want, err := tempotest.Describe(traces[i].OTLP())
				if err != nil {
					t.Fatal(err)
				}
				otlp, err := converted.Find(t.Context(), traces[i].ID())
				if err != nil {
					t.Fatal(err)
				}
				if got, err := tempotest.Describe(otlp); err != nil || got != want {
					t.Fatalf("trace %d of the converted block: %v\n%s", i, err, difference(got, want))
				}
				src, err := openTrace(t.Context(), b, meta, traces[i].ID())
				if err != nil {
					t.Fatal(err)
				}
				var found trace.Builder
				for _, s := range src.Segments() {
					if err := block.AppendTrace(t.Context(), s, traces[i].ID(), &found); err != nil {
						t.Fatal(err)
					}
				}
				if got, err := tempotest.Describe(found.Append(nil)); err != nil || got != want {
					t.Fatalf("trace %d: %v\n%s", i, err, difference(got, want))
				}
			}
			if src, err := openTrace(t.Context(), b, meta, trace.ID{9}); err != nil || len(src.Segments()) != 0 {
				t.Errorf("an absent trace: %v", err)
			}
		})
	}
}

func FuzzOpen(f *testing.F) {
	f.Add([]byte("PAR1PAR1"), 0, byte(0))
	for i, format := range tempotest.Formats {
		f.Add(tempotest.File(f, format), 100*i, byte(i))
	}
	f.Fuzz(func(t *testing.T, data []byte, at int, flip byte) {
		if len(data) > 0 {
			data = bytes.Clone(data)
			data[max(at, 0)%len(data)] ^= flip
		}
		file, err := tempoblock.Open(bytes.NewReader(data), int64(len(data)), nil)
		if err == nil {
			_ = file.Each(t.Context(), func(trace.ID, *trace.Builder) error { return nil })
		}
	})
}

// TestFileOfAnotherWriter reads a vParquet4 file with 12 traces that Apache Arrow wrote, without column indexes.
func TestFileOfAnotherWriter(t *testing.T) {
	data, err := os.ReadFile("testdata/arrow.parquet")
	if err != nil {
		t.Fatal(err)
	}
	f, err := tempoblock.Open(bytes.NewReader(data), int64(len(data)), []tempoblock.DedicatedColumn{{Scope: "resource", Name: "cpu.arch"}, {Name: "http.route"}})
	if err != nil {
		t.Fatal(err)
	}
	for i := range byte(14) {
		otlp, err := find(t.Context(), f, trace.ID{15: i})
		if err != nil || (otlp != nil) != (i >= 1 && i <= 12) {
			t.Fatalf("trace %d: %d bytes, %v", i, len(otlp), err)
		}
		for _, text := range []string{"cpu.arch", "x86", "http.route", "/r", "retries", "region", "GET /"} {
			if otlp != nil && !bytes.Contains(otlp, []byte(text)) {
				t.Errorf("trace %d has no %q", i, text)
			}
		}
	}
}

func TestBlockThatTempoHasJustMerged(t *testing.T) {
	dir := t.TempDir()
	b, err := local.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	m := &block.Meta{Tenant: "t", ID: "b", DataBytes: tempotest.Upload(t, b, "vParquet4", "t", "b")}
	if err := os.Rename(filepath.Join(dir, "t/b/meta.json"), filepath.Join(dir, "t/b/meta.compacted.json")); err != nil {
		t.Fatal(err)
	}
	if src, err := openTrace(t.Context(), b, m, tempotest.Traces()[0].ID()); err != nil || len(src.Segments()) == 0 {
		t.Errorf("got no spans and error %v, want the trace", err)
	}
}

// openTrace opens a block for the lookup of one trace.
func openTrace(ctx context.Context, b bucket.Bucket, m *block.Meta, id trace.ID) (columnar.Source, error) {
	open, err := tempoblock.OpenBlock(ctx, b, m, block.NewCache(0))
	if err != nil {
		return nil, err
	}
	return open.OpenTrace(ctx, id)
}

// find returns a trace as a conversion reads it, or nil.
func find(ctx context.Context, f *tempoblock.File, wanted trace.ID) (otlp []byte, err error) {
	err = f.Each(ctx, func(id trace.ID, b *trace.Builder) error {
		if id == wanted {
			otlp = b.Append(nil)
		}
		return nil
	})
	return otlp, err
}
