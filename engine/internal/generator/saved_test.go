package generator

import (
	"fmt"
	"slices"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Series that are not sent are saved in parts. The file has one whole message for each family all the same.
func TestManySeriesAreSavedWhole(t *testing.T) {
	const series = 300
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for n := range series {
		b.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}, Name: fmt.Append(nil, n), Start: 1, End: 2})
	}
	for _, send := range []bool{false, true} {
		g := open(t, t.TempDir(), new(samples))
		push(t, g, b.Append(nil))
		i := g.tenants[tenant.Default]
		if err := i.collect(time.Now(), send); err != nil {
			t.Fatal(err)
		}
		got, err := readFamilies(g.savedPath(tenant.Default))
		want := i.registry.Gather()
		equal := slices.EqualFunc(got, want, func(a, b *dto.MetricFamily) bool { return proto.Equal(a, b) })
		if err != nil || !equal || calls(got) != series {
			t.Errorf("sent: %t: got %d families with %v calls and %v, want the %d of the registry with %d",
				send, len(got), calls(got), err, len(want), series)
		}
	}
}
