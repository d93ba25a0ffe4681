package generator

import (
	"math/rand"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/generator/processor"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// halvesOfRequests returns the spans of calls, messages and Zipkin calls in a random order, each as an export.
func halvesOfRequests(r *rand.Rand) (exports [][]byte) {
	add := func(service string, s trace.Span) {
		var b trace.Builder
		name := trace.Attr{Key: []byte("service.name"), Value: trace.StringValue([]byte(service))}
		b.SetResource(&trace.Group{Raw: trace.AppendAttr(nil, 1, &name)})
		b.SetScope(&trace.Group{})
		s.End, s.StatusCode = uint64(time.Now().UnixNano()), trace.StatusCode(r.Intn(3))
		s.Start = s.End - uint64(r.Intn(1e9))
		b.AddSpan(&s)
		exports = append(exports, b.Append(nil))
	}
	for n := range byte(20) {
		from := trace.Span{TraceID: trace.ID{1, n}, SpanID: trace.SpanID{1}, Kind: trace.SpanKindClient}
		to := trace.Span{TraceID: from.TraceID, SpanID: trace.SpanID{2}, ParentID: from.SpanID, Kind: trace.SpanKindServer}
		switch r.Intn(3) {
		case 0:
			from.Kind, to.Kind = trace.SpanKindProducer, trace.SpanKindConsumer
		case 1:
			to.SpanID, to.ParentID, to.Flags = from.SpanID, trace.SpanID{}, trace.FlagSharedID
		}
		add("web", from)
		add("cart", to)
		if r.Intn(2) == 0 {
			add("mirror", to)
		}
	}
	r.Shuffle(len(exports), func(i, k int) { exports[i], exports[k] = exports[k], exports[i] })
	return exports
}

func TestRestartsChangeNoServiceGraph(t *testing.T) {
	for seed := range testsize.Of(int64(10)) {
		synctest.Test(t, func(t *testing.T) {
			r := rand.New(rand.NewSource(seed))
			exports := halvesOfRequests(r)
			counts := func(restartEvery int) []string {
				dir := t.TempDir()
				g := open(t, dir, nil)
				for i, otlp := range exports {
					if err := g.Push(t.Context(), "t", otlp); err != nil {
						t.Fatal(err)
					}
					if i%restartEvery == restartEvery-1 || i == len(exports)-1 {
						if err := g.stop(); err != nil {
							t.Fatal(err)
						}
						g = open(t, dir, nil)
					}
				}
				return slices.DeleteFunc(strings.Split(scrape(t, g), "\n"), func(line string) bool {
					return !strings.HasPrefix(line, "traces_service_graph") || strings.Contains(line, "_sum{")
				})
			}
			if got, want := counts(3+r.Intn(9)), counts(len(exports)); !slices.Equal(got, want) || len(want) == 0 {
				t.Errorf("seed %d: got\n%s\nwant\n%s", seed, strings.Join(got, "\n"), strings.Join(want, "\n"))
			}
		})
	}
}

func TestExpiredEdgesNameTheKindOfTheirSpan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := open(t, t.TempDir(), nil)
		var b trace.Builder
		name := trace.Attr{Key: []byte("service.name"), Value: trace.StringValue([]byte("shop"))}
		b.SetResource(&trace.Group{Raw: trace.AppendAttr(nil, 1, &name)})
		b.SetScope(&trace.Group{})
		now := uint64(time.Now().UnixNano())
		for i, kind := range []trace.SpanKind{trace.SpanKindServer, trace.SpanKindServer, trace.SpanKindProducer} {
			b.AddSpan(&trace.Span{TraceID: trace.ID{1, byte(i)}, SpanID: trace.SpanID{2}, ParentID: trace.SpanID{1},
				Kind: kind, Start: now, End: now})
		}
		if err := g.Push(t.Context(), "t", b.Append(nil)); err != nil {
			t.Fatal(err)
		}
		graphs := g.instances()[0].graphs
		graphs.Tick(time.Now().Add(time.Hour)) // a span waits for two periods
		graphs.Tick(time.Now().Add(2 * time.Hour))
		got := map[string]int{}
		for kind, n := range graphs.Stats().Expired {
			got[processor.EndKinds[kind]] = n
		}
		if got["SPAN_KIND_SERVER"] != 2 || got["SPAN_KIND_PRODUCER"] != 1 || got["SPAN_KIND_CLIENT"] != 0 {
			t.Errorf("got %v, want two servers and a producer", got)
		}
		if err := g.stop(); err != nil {
			t.Error(err)
		}
	})
}
