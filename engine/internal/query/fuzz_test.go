package query_test

import (
	"math/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// FuzzQuery evaluates every valid query without a panic. The reference agrees on searches, also when the spans are in
// several sources and divided by trace id.
func FuzzQuery(f *testing.F) {
	files, _ := filepath.Glob("testdata/*/*.txt")
	for _, name := range files {
		data, err := os.ReadFile(name)
		if err != nil {
			f.Fatal(err)
		}
		for _, line := range strings.Split(string(data), "\n") {
			if q, ok := strings.CutPrefix(line, "> "); ok {
				f.Add(q)
			}
		}
	}
	otlp := scriptSpans(f)
	src := []columnar.Source{memory(f, otlp...)}
	apart := spread(f, rand.New(rand.NewSource(7)), otlp)
	reference, err := querytest.NewReference(otlp)
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text string) {
		q, err := traceql.Parse(text)
		if err != nil {
			return
		}
		if q.Metric != nil {
			_, _ = answer(t, src, metrics.Request{Query: text, Start: querytest.Epoch, End: querytest.Epoch + 30e9, Step: 10e9})
			return
		}
		res, err := querytest.RunSearch(t.Context(), src, search.Request{Query: text, Limit: 100})
		if err != nil {
			return
		}
		want, err := reference.Search(q)
		if err == nil && want != querytest.Canonical(res) {
			t.Errorf("%s\nwant\n%s\ngot\n%s", text, want, querytest.Canonical(res))
		}
		sum := &search.Result{}
		for _, ids := range [...]dedup.IDRange{{Last: trace.ID{15: 2}}, {First: trace.ID{15: 3}, Last: trace.ID{0: 1}}} {
			part, err := querytest.RunSearch(t.Context(), apart, search.Request{Query: text, Limit: 100,
				IDs: []dedup.IDRange{ids}})
			if err != nil {
				t.Fatalf("%s: %v", text, err)
			}
			sum.Merge(part, 100, 0)
		}
		if err == nil && want != querytest.Canonical(sum) {
			t.Errorf("%s, apart\nwant\n%s\ngot\n%s", text, want, querytest.Canonical(sum))
		}
	})
}
