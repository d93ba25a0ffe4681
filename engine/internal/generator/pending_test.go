package generator

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

func TestFairLimit(t *testing.T) {
	for _, c := range []struct {
		sizes []int64
		want  int64
	}{
		{nil, 100}, {[]int64{5}, 100}, {[]int64{10, 20, 30}, 70}, {[]int64{500, 10, 70}, 45},
		{[]int64{90, 90, 90, 90}, 25},
	} {
		if got := fairLimit(c.sizes, 100); got != c.want {
			t.Errorf("%v within 100: got %d, want %d", c.sizes, got, c.want)
		}
	}
}

// unanswered returns an export of n calls whose servers never send a span.
func unanswered(second, n int) []byte {
	var b trace.Builder
	service := trace.Attr{Key: []byte("service.name"), Value: trace.StringValue([]byte("shop"))}
	b.SetResource(&trace.Group{Raw: trace.AppendAttr(nil, 1, &service)})
	b.SetScope(&trace.Group{})
	now := uint64(time.Now().UnixNano())
	for i := range n {
		id := trace.SpanID{1, byte(second), byte(i >> 8), byte(i)}
		b.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: id, Kind: trace.SpanKindClient, Start: now, End: now})
	}
	return b.Append(nil)
}

func TestTenantsShareTheMemoryOfPendingSpans(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const mostWaiting, seconds, busy, perSecond = 4000, 60, 5, 100
		g := open(t, t.TempDir(), nil)
		g.cfg.MaxPendingBytes = 2 * sizeWaiting * mostWaiting
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- g.Run(ctx, nil) }()
		time.Sleep(time.Second / 2) // virtual; between the ticks
		for second := range seconds {
			for n := range busy + 1 {
				if err := g.Push(ctx, fmt.Sprint("t", n), unanswered(second, min(1+n*perSecond, perSecond))); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(time.Second)
		}
		cancel()
		if err := <-done; err != nil {
			t.Fatal(err)
		}
		waiting, dropped, seen := 0, 0, 0
		for _, i := range g.instances() {
			s := i.graphs.Stats()
			waiting, dropped, seen = waiting+s.Waiting, dropped+s.Dropped, seen+i.seen.n
		}
		sent := seconds * (busy*perSecond + 1)
		if waiting > mostWaiting || waiting < mostWaiting*9/10 || waiting+dropped != sent {
			t.Errorf("got %d waiting and %d dropped spans, want nearly %d, and the rest of %d",
				waiting, dropped, mostWaiting, sent)
		}
		if most := int(g.cfg.MaxPendingBytes/2/sizeSeen) + 2*busy*perSecond; seen > most {
			t.Errorf("got %d remembered spans, want at most %d", seen, most)
		}
		if quiet := g.instances()[0]; quiet.graphs.Stats().Waiting != seconds || quiet.seen.n != seconds {
			t.Errorf("the quiet tenant: got %+v and %d remembered spans, want all %d",
				quiet.graphs.Stats(), quiet.seen.n, seconds)
		}
	})
}
