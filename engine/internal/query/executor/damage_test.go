package executor_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

const blockSpans = 20000

// writeBlock writes a block of single-span traces with the attributes "n" and "even".
func writeBlock(t *testing.T, dir, id string, first int) {
	t.Helper()
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for n := first; n < first+blockSpans; n++ {
		s := trace.Span{Name: []byte("span"), Start: 1e18 + uint64(n), End: 1e18 + uint64(n) + 1,
			Attrs: []trace.Attr{{Key: []byte("text"), Value: trace.StringValue(fmt.Append(nil, n))}, {Key: []byte("even"), Value: trace.BoolValue(n%2 == 0)}}}
		binary.BigEndian.PutUint64(s.TraceID[:], uint64(n+1))
		binary.BigEndian.PutUint64(s.SpanID[:], uint64(n+1))
		b.AddSpan(&s)
	}
	cols, err := recent.NewColumns(b.Append(nil))
	if err != nil {
		t.Fatal(err)
	}
	w, err := block.NewWriter(block.WriterOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	if _, err := w.Seal(filepath.Join(dir, "t", id), cols, block.SealOptions{Tenant: "t", ID: id}); err != nil {
		t.Fatal(err)
	}
}

// TestDamagedBlock damages one of three blocks in different places. Results must contain
// everything else, and say what is missing if something is.
func TestDamagedBlock(t *testing.T) {
	dir := t.TempDir()
	for i, id := range []string{"a", "b", "c"} {
		writeBlock(t, dir, id, i*blockSpans/2) // half of the traces are in two blocks
	}
	path := filepath.Join(dir, "t", "b", block.DataName)
	sound, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	count := func(q string) (int, []string) {
		t.Helper()
		b, err := local.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		var sources []columnar.Source
		for _, id := range []string{"a", "b", "c"} {
			s, err := block.Open(t.Context(), b, "t", id, block.OpenOptions{})
			if err != nil {
				t.Fatal(err)
			}
			sources = append(sources, s)
		}
		r, err := executor.NewQuery(&query.Request{Search: &search.Request{Query: q, Limit: 1e5}}, nil,
			sources).Run(t.Context(), 2)
		if err != nil {
			t.Fatalf("%s: %v", q, err)
		}
		return len(r.Search.Traces), gap.Texts(append(r.Missing, r.Search.Partial...))
	}
	queries := []string{"{}", "{ .even = true }", "{ .text =~ `.*7` }"}
	want := map[string]int{}
	for _, q := range queries {
		n, missing := count(q)
		if want[q] = n; n == 0 || len(missing) > 0 {
			t.Fatalf("%s: %d, missing %q", q, n, missing)
		}
	}
	for at := 100; at < len(sound)*9/10; at += len(sound) / testsize.Of(12) {
		damaged := bytes.Clone(sound)
		damaged[at] ^= 0x10
		if err := os.WriteFile(path, damaged, 0o600); err != nil {
			t.Fatal(err)
		}
		for _, q := range queries {
			n, missing := count(q)
			if n > want[q] || n < want[q]/2 || n < want[q] && len(missing) == 0 {
				t.Errorf("damage at %d, %s: %d of %d, missing %q", at, q, n, want[q], missing)
			}
		}
	}
}
