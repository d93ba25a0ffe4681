//go:build unix

package generator

import (
	"errors"
	"io"
	"math"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	coltrace "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/bench/gen"
)

// BenchmarkPush makes span metrics and service graphs of the load of bench/gen. Spans are not remembered from round to round.
func BenchmarkPush(b *testing.B) {
	exports, spans := benchExports(b)
	var t testing.T
	g := open(&t, b.TempDir(), &samples{})
	b.ReportAllocs()
	began := processorTime(b)
	for b.Loop() {
		for _, e := range exports {
			if err := g.Push(b.Context(), "single-tenant", e); err != nil {
				b.Fatal(err)
			}
		}
		g.tenants["single-tenant"].seen = spanSet{}
	}
	perRound := (processorTime(b) - began) / time.Duration(b.N)
	b.ReportMetric(float64(perRound.Nanoseconds())/float64(spans), "ns/span")
	b.ReportMetric(float64(perRound)/float64(yardstick(b, exports)), "yardsticks")
}

// processorTime returns that of the process, which does not depend on others as much as time does.
func processorTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// yardstick returns the processor time in which Google's protobuf decodes the exports, the unit of bench/RESULTS.md.
func yardstick(b *testing.B, exports [][]byte) time.Duration {
	best := time.Duration(math.MaxInt64)
	for range 5 {
		began := processorTime(b)
		for _, e := range exports {
			if err := proto.Unmarshal(e, &coltrace.ExportTraceServiceRequest{}); err != nil {
				b.Fatal(err)
			}
		}
		best = min(best, processorTime(b)-began)
	}
	return best
}

func benchExports(b *testing.B) (exports [][]byte, spans int) {
	path := filepath.Join(b.TempDir(), "load")
	if _, err := gen.Create(path, 40_000, 1); err != nil {
		b.Fatal(err)
	}
	load, err := gen.Open(path, time.Now().Add(-gen.Window))
	if err != nil {
		b.Fatal(err)
	}
	defer load.Close()
	for {
		r, err := load.Next()
		if errors.Is(err, io.EOF) {
			return exports, spans
		}
		if err != nil {
			b.Fatal(err)
		}
		exports, spans = append(exports, r.Body), spans+r.Spans
	}
}
