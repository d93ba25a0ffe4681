package replica

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/storage/wal"
	"github.com/ringctl/ringctl/engine/internal/storage/wal/waltest"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// BenchmarkDigest adds exports of 500 spans in traces of 5 to the digests of a ring of 30 instances. Compare it with
// BenchmarkPush, which stores the same spans.
func BenchmarkDigest(b *testing.B) {
	d := ring.NewDesc()
	for n := range 30 {
		id := fmt.Sprintf("ingester-%d", n)
		i := ring.Instance{ID: id, Addr: id, Zone: fmt.Sprint(n % 3), State: ring.Active}
		for t := range 128 {
			i.Tokens = append(i.Tokens, uint32(n*7+t*1_000_003)*2_654_435_761)
		}
		d.Instances[id] = i
	}
	r := ring.New(d, ring.Config{ReplicationFactor: 3, ZoneAwareness: true})
	digests, placed := newDigests("ingester-0", time.Now), snapshot{ring: r}
	arrivals := make([]recent.Arrival, 100)
	for i := range arrivals {
		arrivals[i] = recent.Arrival{Trace: trace.ID{byte(i), 1, 2, 3}, Keys: uint64(i) * 977}
	}
	for b.Loop() {
		digests.add(&placed, "t", time.Now(), arrivals)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/500, "ns/span")
}

// BenchmarkPush stores exports of 500 spans in traces of 5, each span with ten attributes, on a disk in memory.
func BenchmarkPush(b *testing.B) {
	store, err := recent.Open(recent.Config{Dir: b.TempDir(), TenantBytes: 1 << 40, NodeBytes: 1 << 40, MaxRows: 1 << 17, WAL: wal.Options{FS: waltest.New()}}, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		b.Fatal(err)
	}
	defer store.Close()
	spans := 0
	for b.Loop() {
		b.StopTimer()
		var export trace.Builder
		export.SetResource(&trace.Group{})
		export.SetScope(&trace.Group{})
		for i := range 500 {
			span := trace.Span{TraceID: trace.ID{byte(spans >> 16), byte(spans >> 8), byte(i / 5), 1}, SpanID: trace.SpanID{byte(i), byte(i >> 8), 1}, Name: []byte("GET /cart"), Start: 1e18, End: 1e18 + 5}
			for a := range 10 {
				span.Attrs = append(span.Attrs, trace.Attr{Key: fmt.Appendf(nil, "http.key.%d", a), Value: trace.StringValue(fmt.Appendf(nil, "value %d", (i*a)%50))})
			}
			export.AddSpan(&span)
		}
		otlp := export.Append(nil)
		if spans += 500; spans%(1<<17) < 500 {
			if err := store.Flush(b.Context()); err != nil {
				b.Fatal(err)
			}
		}
		b.StartTimer()
		if err := store.Push(b.Context(), "t", otlp); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/500, "ns/span")
}
