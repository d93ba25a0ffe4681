package block_test

import (
	"fmt"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func TestOnlyACompleteListShowsThatAKeyIsAbsent(t *testing.T) {
	testsize.NotShort(t)
	const tooMany = columnar.MaxFields + 1
	for _, c := range []struct{ spanKeys, resourceKeys int }{{1, 1}, {tooMany, 1}, {1, tooMany}} {
		var b trace.Builder
		key := func(n int) []trace.Attr { return []trace.Attr{{Key: fmt.Append(nil, n), Value: trace.IntValue(1)}} }
		for i := range tooMany {
			b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: key(i % c.resourceKeys)})})
			b.SetScope(&trace.Group{})
			id := trace.ID{1, byte(i >> 8), byte(i)}
			b.AddSpan(&trace.Span{TraceID: id, SpanID: trace.SpanID{1}, Start: 1, End: 1, Attrs: key(i % c.spanKeys)})
		}
		merged, _ := mergeExports(t, b.Append(nil))
		lacks := merged.Segments()[0].Info().LacksKey
		if got, want := lacks(columnar.ScopeResource, "absent"), c.resourceKeys < tooMany; got != want {
			t.Errorf("%+v: got %t for an absent key of resources, want %t", c, got, want)
		}
		ofResources, ofSpans := fmt.Sprint(c.resourceKeys-1), fmt.Sprint(c.spanKeys-1)
		if lacks(columnar.ScopeResource, ofResources) || lacks(columnar.ScopeSpan, ofSpans) {
			t.Errorf("%+v: got a last key as absent, want it to be searched", c)
		}
	}
}
