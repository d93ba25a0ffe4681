package query_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"math/rand"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/testing/script"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func scriptSpans(t testing.TB) [][]byte {
	t.Helper()
	text, err := os.ReadFile("testdata/spans.txt")
	if err != nil {
		t.Fatal(err)
	}
	otlp, err := querytest.ParseSpans(string(text))
	if err != nil {
		t.Fatal(err)
	}
	return otlp
}

// runScripts runs the queries in text scripts.
func runScripts(t *testing.T, pattern string, run func(t *testing.T, q string) string) {
	script.Run(t, pattern, func(t *testing.T) func(args []string) string {
		return func(args []string) string { return run(t, strings.Join(args, " ")) }
	})
}

// TestSearchScripts evaluates each query on one segment, on several sources with other encodings, and with the
// reference.
func TestSearchScripts(t *testing.T) {
	otlp := scriptSpans(t)
	reference, err := querytest.NewReference(otlp)
	if err != nil {
		t.Fatal(err)
	}
	layouts := [][]columnar.Source{{memory(t, otlp...)}}
	for seed := range testsize.Of(int64(3)) {
		layouts = append(layouts, spread(t, rand.New(rand.NewSource(seed)), otlp))
	}
	runScripts(t, "testdata/search/*.txt", func(t *testing.T, q string) string {
		answer := ""
		for i, sources := range layouts {
			res, err := querytest.RunSearch(context.Background(), sources, search.Request{Query: q, Limit: 100})
			if err != nil {
				return "error: " + err.Error()
			}
			got := querytest.Canonical(res)
			if i > 0 && got != answer {
				t.Errorf("%s: layout %d: got\n%s\nwant\n%s", q, i, got, answer)
			}
			answer = got
		}
		parsed, err := traceql.Parse(q)
		if err != nil {
			t.Fatal(err)
		}
		want, err := reference.Search(parsed)
		if err != nil {
			t.Fatal(err)
		}
		if want != answer {
			t.Errorf("%s: reference has\n%s\nengine\n%s", q, want, answer)
		}
		if answer == "" {
			return "nothing"
		}
		return answer
	})
}

// TestShownScripts tests the values shown for traces and spans, with at most two spans per set.
func TestShownScripts(t *testing.T) {
	otlp := scriptSpans(t)
	layouts := [][]columnar.Source{{memory(t, otlp...)}}
	for seed := range int64(3) {
		layouts = append(layouts, spread(t, rand.New(rand.NewSource(seed)), otlp))
	}
	runScripts(t, "testdata/results/*.txt", func(t *testing.T, q string) string {
		text := ""
		for i, sources := range layouts {
			res, err := querytest.RunSearch(context.Background(), sources, search.Request{Query: q, SpansPerSet: 2})
			if err != nil {
				return "error: " + err.Error()
			}
			got := shownText(res)
			if i > 0 && got != text {
				t.Errorf("%s: layout %d: got\n%s\nwant\n%s", q, i, got, text)
			}
			text = got
		}
		return text
	})
}

func shownText(r *search.Result) string {
	var lines []string
	since := func(ns int64) time.Duration { return time.Duration(ns - querytest.Epoch) }
	for _, t := range r.Traces {
		services := ""
		for _, s := range t.Services {
			services += fmt.Sprintf(" %s %d/%d", s.Name, s.Errors, s.Spans)
		}
		lines = append(lines, fmt.Sprintf("%s: %s %q %v+%v;%s", strings.TrimLeft(t.ID.String(), "0"), t.RootService, t.RootName, since(t.Start), time.Duration(t.End-t.Start), services))
		for _, set := range t.Sets {
			lines = append(lines, fmt.Sprintf("  %d matched%s", set.Matched, attrsText(set.Attrs)))
			for _, s := range set.Spans {
				lines = append(lines, fmt.Sprintf("    %d %q %v+%v%s", binary.BigEndian.Uint64(s.ID[:]), s.Name, since(s.Start), time.Duration(s.Duration), attrsText(s.Attrs)))
			}
		}
	}
	if len(lines) == 0 {
		return "nothing"
	}
	return strings.Join(lines, "\n")
}

func attrsText(attrs []eval.Attribute) string {
	text := ""
	for _, a := range attrs {
		text += " " + a.Key + "=" + querytest.ShowValue(a.Value)
	}
	return text
}
