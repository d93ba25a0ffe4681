package tracetree_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

const ms = time.Millisecond

func TestClockSkew(t *testing.T) {
	for _, c := range []struct {
		name        string
		kind        trace.SpanKind
		failure     string
		clock, want time.Duration
	}{
		{"same clock", trace.SpanKindServer, "", 0, 0},
		{"behind", trace.SpanKindServer, "", -500 * ms, 500 * ms},
		{"ahead", trace.SpanKindServer, "", time.Hour, -time.Hour},
		{"served after a timeout", trace.SpanKindServer, "timeout", 500 * ms, 0},
		{"consumed later", trace.SpanKindConsumer, "", 500 * ms, 0},
		{"consumed before it was sent", trace.SpanKindConsumer, "", -500 * ms, 490 * ms},
	} {
		tree := build(t, treetest.Span{ID: 1, Service: "a", Kind: trace.SpanKindClient, To: 100 * ms, Error: c.failure},
			treetest.Span{ID: 2, Parent: 1, Service: "b", Kind: c.kind, From: c.clock + 10*ms, To: c.clock + 90*ms},
			treetest.Span{ID: 3, Parent: 2, Service: "b", From: c.clock + 20*ms, To: c.clock + 80*ms})
		leaf := tree.Spans[2]
		if leaf.Skew != c.want || leaf.Offset != c.clock+c.want+20*ms || !tree.Start.Equal(treetest.Start) {
			t.Errorf("%s: got a span at %s that has moved by %s, want it moved by %s", c.name, leaf.Offset, leaf.Skew, c.want)
		}
		if c.want != 0 && (leaf.Critical != 60*ms || tree.Duration != 100*ms || !tree.StartsSkew(1) || tree.StartsSkew(2)) {
			t.Errorf("%s: got %s in %s, want 60ms of 100ms in the leaf, and one mark", c.name, outline(tree), tree.Duration)
		}
	}
}

func TestRunsHideNothingThatMatters(t *testing.T) {
	spans := []treetest.Span{{ID: 1, To: time.Second}}
	for i := range 24 {
		s := treetest.Span{ID: uint64(i + 2), Parent: 1, Name: "query", Kind: trace.SpanKindClient,
			From: time.Duration(i) * ms, To: time.Duration(i+1) * ms,
			Attributes: []string{"db.statement", fmt.Sprint("GET ", i)}}
		switch {
		case i < 3:
			s.Name, s.Kind, s.Attributes = []string{"cors", "auth", "json"}[i], trace.SpanKindInternal, nil
		case i == 9:
			s.Error = "failed"
		case i == 19:
			s.To += 500 * ms
		}
		spans = append(spans, s)
	}
	const want = "map[1:{4 3 short spans cors, ... 0s 3ms 3ms} 4:{10 6x query GET <_> 3ms 6ms 6ms} " +
		"11:{20 9x query GET <_> 10ms 9ms 9ms}]"
	if got := fmt.Sprint(build(t, spans...).Runs()); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
