package tracetree_test

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/tracetree"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

func TestARunCountsNeitherGapsNorOverlaps(t *testing.T) {
	const ms = time.Millisecond
	for distance, want := range map[time.Duration]time.Duration{10 * ms: 12 * ms, ms: 7 * ms, 0: 2 * ms} {
		spans := []treetest.Span{{ID: 1, Name: "GET", To: time.Second}}
		for n := range 6 {
			from := time.Duration(n) * distance
			spans = append(spans, treetest.Span{ID: uint64(n + 2), Parent: 1, Name: "SELECT", From: from, To: from + 2*ms})
		}
		tree, err := tracetree.New(treetest.ID(1), treetest.OTLP(treetest.ID(1), spans...))
		if err != nil {
			t.Fatal(err)
		}
		if got := tree.Runs()[1].Busy; got != want {
			t.Errorf("six queries of 2ms, %s apart: got %s, want %s", distance, got, want)
		}
	}
}

func TestTextAsPeopleExpectIt(t *testing.T) {
	if got := tracetree.Text("at a\r\nat b\rc"); got != "at a\nat b\\rc" {
		t.Errorf("got %q", got)
	}
	if got := tracetree.FormatFloat(1234567.5); got != "1234567.5" {
		t.Errorf("got %q", got)
	}
}
