package tracetree_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/tracetree"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

func build(t testing.TB, spans ...treetest.Span) *tracetree.Trace {
	t.Helper()
	tree, err := tracetree.New(treetest.ID(1), treetest.OTLP(treetest.ID(1), spans...))
	if err != nil {
		t.Fatal(err)
	}
	return tree
}

// outline lists depth, name and critical time of each span.
func outline(tree *tracetree.Trace) string {
	var out []string
	for _, s := range tree.Spans {
		out = append(out, fmt.Sprintf("%s%s=%d", strings.Repeat(">", s.Depth), s.Name, s.Critical))
	}
	return strings.Join(out, " ")
}

func TestTreeAndCriticalPath(t *testing.T) {
	span := func(name string, id, parent uint64, from, to time.Duration) treetest.Span {
		return treetest.Span{Name: name, ID: id, Parent: parent, From: from, To: to}
	}
	root := span("r", 1, 0, 0, 100)
	cases := []struct {
		name  string
		spans []treetest.Span
		want  string
	}{
		{"calls in a row", []treetest.Span{span("b", 3, 1, 50, 90), root, span("a", 2, 1, 10, 40)}, "r=30 >a=30 >b=40"},
		{"parallel calls", []treetest.Span{root, span("a", 2, 1, 10, 40), span("b", 3, 1, 10, 90)}, "r=20 >a=0 >b=80"},
		{"calls that overlap a little", []treetest.Span{root, span("a", 2, 1, 10, 83), span("b", 3, 1, 80, 90)},
			"r=20 >a=70 >b=10"},
		{"child outlives its parent", []treetest.Span{root, span("a", 2, 1, 60, 500)}, "r=60 >a=40"},
		{"child after its parent", []treetest.Span{root, span("a", 2, 1, 200, 500)}, "r=100 >a=0"},
		{"end before start", []treetest.Span{root, span("a", 2, 1, 60, 50)}, "r=100 >a=0"},
		{"missing parent", []treetest.Span{span("a", 2, 9, 0, 10), span("b", 3, 2, 1, 2), root}, "r=100 a=0 >b=0"},
		{"cycle", []treetest.Span{span("a", 2, 3, 0, 10), span("b", 3, 2, 1, 2)}, "a=9 >b=1"},
		{"its own parent", []treetest.Span{span("a", 2, 2, 0, 10)}, "a=10"},
		{"one ID twice", []treetest.Span{root, span("a", 2, 1, 0, 10), span("b", 2, 1, 20, 30), span("c", 3, 2, 1, 2)},
			"r=80 >a=9 >>c=1 >b=10"},
	}
	for _, c := range cases {
		if got := outline(build(t, c.spans...)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

// TestProperties checks random trees: the order of the input does not matter, and the critical path covers the root once.
func TestProperties(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 1))
		spans := treetest.Random(r, 1+r.IntN(60))
		tree := build(t, spans...)
		r.Shuffle(len(spans), func(i, j int) { spans[i], spans[j] = spans[j], spans[i] })
		if got, want := outline(build(t, spans...)), outline(tree); got != want || len(tree.Spans) != len(spans) {
			t.Fatalf("seed %d: %d of %d spans; shuffled got %s, want %s", seed, len(tree.Spans), len(spans), got, want)
		}
		var path []tracetree.Segment
		for i, s := range tree.Spans {
			path = append(path, s.Segments...)
			if s.Parent >= 0 && (tree.Spans[s.Parent].ID != s.ParentID || s.End > tree.Spans[s.Parent].End) {
				t.Fatalf("seed %d: span %s is not below its parent %s", seed, s.ID, s.ParentID)
			}
			failed := slices.DeleteFunc(slices.Clone(tree.Spans[i+1:s.End]), func(s tracetree.Span) bool { return !s.Failed() })
			if s.ErrorsBelow != len(failed) {
				t.Fatalf("seed %d: got %d errors below %s, want %d", seed, s.ErrorsBelow, s.ID, len(failed))
			}
		}
		slices.SortFunc(path, func(a, b tracetree.Segment) int { return int(a.From - b.From) })
		at := time.Duration(0)
		for _, segment := range append(path, tracetree.Segment{From: time.Second}) {
			if segment.From != at {
				t.Fatalf("seed %d: the path continues at %s, want %s", seed, segment.From, at)
			}
			at = segment.To
		}
	}
}

func TestTextIsPrintable(t *testing.T) {
	h := treetest.Hostile
	tree := build(t, treetest.Span{ID: 1, Service: h, Name: h, Error: h, Attributes: []string{h, h}})
	if got, want := tree.Spans[0].Name, `\x1b[2J\x1b]0;x\a\u009b31m\u202eab\r\n\x00\xff注文`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	raw, err := json.Marshal(tree)
	var all any
	if err != nil || json.Unmarshal(raw, &all) != nil {
		t.Fatal(err)
	}
	if text := fmt.Sprint(all); strings.ContainsAny(text, "\x1b\a\u009b\u202e\r\x00\ufffd") {
		t.Errorf("got %q, want no control characters", text)
	}
}

func TestFormatDuration(t *testing.T) {
	for d, want := range map[time.Duration]string{
		0: "0", 999: "999ns", 1000: "1.00us", 999_600: "1.00ms", 12_340_000: "12.3ms", -5000: "-5.00us", 1200 * time.Millisecond: "1.20s",
		252 * time.Second: "4m12s", 26 * time.Hour: "26h00m", math.MinInt64: "-2562047h47m",
	} {
		if got := tracetree.FormatDuration(d); got != want {
			t.Errorf("%d ns: got %s, want %s", d, got, want)
		}
	}
}

func BenchmarkNew10000(b *testing.B) {
	otlp := treetest.OTLP(treetest.ID(1), treetest.Random(rand.New(rand.NewPCG(1, 1)), 10_000)...)
	for b.Loop() {
		if _, err := tracetree.New(treetest.ID(1), otlp); err != nil {
			b.Fatal(err)
		}
	}
}
