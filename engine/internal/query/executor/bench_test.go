//go:build unix

package executor_test

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// BenchmarkRun runs queries on one thread over the blocks in RINGCTL_BENCH_BLOCKS, the blocks directory of a tenant. The best
// CPU time depends least on what else the machine does.
func BenchmarkRun(b *testing.B) {
	dir := os.Getenv("RINGCTL_BENCH_BLOCKS")
	if dir == "" {
		b.Skip("RINGCTL_BENCH_BLOCKS is not set")
	}
	sources, start, end := openBlocks(b, dir)
	find := func(text string, limit int) query.Request {
		return query.Request{Search: &search.Request{Query: text, Limit: limit, SpansPerSet: 3, Start: start, End: end}}
	}
	count := func(text string) query.Request {
		return query.Request{Metrics: &metrics.Request{Query: text, Start: start, End: end, Step: 15e9}}
	}
	for _, q := range []struct {
		name string
		req  query.Request
	}{
		{"service", find(`{ resource.service.name = "cart" }`, 20)},
		{"status", find(`{ span.http.status_code = 500 }`, 20)},
		{"regex", find(`{ span.http.url =~ ".*/orders/12[0-9]+.*" }`, 20)},
		{"everything", find(`{ }`, 20)},
		{"errors", find(`{ resource.service.name = "checkout" && status = error }`, 20)},
		{"three", find(`{ resource.service.name = "payment" && span.http.status_code = 500 && duration > 100ms }`, 20)},
		{"status_all", find(`{ span.http.status_code = 500 }`, 200_000)},
		{"regex_all", find(`{ span.http.url =~ ".*/orders/12[0-9]+.*" }`, 200_000)},
		{"values", query.Request{TagValues: &tags.ValuesRequest{Tag: "span.http.status_code", Query: `{ resource.service.name = "cart" }`, Start: start, End: end}}},
		{"rate", count(`{ } | rate() by (resource.service.name)`)},
		{"quantile", count(`{ } | quantile_over_time(duration, .99)`)},
	} {
		b.Run(q.name, func(b *testing.B) {
			best := time.Hour
			for b.Loop() {
				began := cpu()
				if _, err := executor.NewQuery(&q.req, nil, sources).Run(b.Context(), 1); err != nil {
					b.Fatal(err)
				}
				best = min(best, cpu()-began)
			}
			b.ReportMetric(best.Seconds()*1e3, "best-cpu-ms")
		})
	}
}

// cpu returns the CPU time of this process so far.
func cpu() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func openBlocks(b *testing.B, dir string) (sources []columnar.Source, start, end int64) {
	b.Helper()
	root, tenantID := filepath.Split(filepath.Clean(dir))
	bucket, err := local.Open(root)
	if err != nil {
		b.Fatal(err)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		b.Fatal(err)
	}
	cache := block.NewCache(256 << 20)
	for _, e := range entries {
		x, err := block.Open(b.Context(), bucket, tenantID, e.Name(), block.OpenOptions{Cache: cache})
		if err != nil {
			b.Fatal(err)
		}
		if first := x.Meta().Start.UnixNano(); start == 0 || first < start {
			start = first
		}
		end = max(end, x.Meta().End.UnixNano())
		sources = append(sources, x)
	}
	return sources, start, end
}

// BenchmarkFirst opens the blocks in RINGCTL_BENCH_BLOCKS and runs a first search, as a new process does.
func BenchmarkFirst(b *testing.B) {
	dir := os.Getenv("RINGCTL_BENCH_BLOCKS")
	if dir == "" {
		b.Skip("RINGCTL_BENCH_BLOCKS is not set")
	}
	best := time.Hour
	for b.Loop() {
		began := cpu()
		sources, start, end := openBlocks(b, dir)
		req := query.Request{Search: &search.Request{Query: `{ resource.service.name = "cart" }`, SpansPerSet: 3, Start: start, End: end}}
		if _, err := executor.NewQuery(&req, nil, sources).Run(b.Context(), 1); err != nil {
			b.Fatal(err)
		}
		best = min(best, cpu()-began)
	}
	b.ReportMetric(best.Seconds()*1e3, "best-cpu-ms")
}

// BenchmarkFirstShare opens the blocks in RINGCTL_BENCH_BLOCKS and counts the spans of some tokens, as a replica does
// after it has gained these tokens. The blocks should be the uploads of several replicas, so that they hold copies.
func BenchmarkFirstShare(b *testing.B) {
	dir := os.Getenv("RINGCTL_BENCH_BLOCKS")
	if dir == "" {
		b.Skip("RINGCTL_BENCH_BLOCKS is not set")
	}
	for _, percent := range []uint32{4, 20, 50, 100} {
		b.Run(fmt.Sprint(percent, "%"), func(b *testing.B) {
			best := time.Hour
			for b.Loop() {
				began := cpu()
				sources, start, end := openBlocks(b, dir)
				req := query.Request{Metrics: &metrics.Request{Query: `{ } | rate()`, Start: start, End: end, Step: 15e9}}
				share := []ring.TokenRange{{Last: math.MaxUint32 / 100 * percent}}
				if _, err := executor.NewQuery(req.WithTokens(share, nil), nil, sources).Run(b.Context(), 1); err != nil {
					b.Fatal(err)
				}
				best = min(best, cpu()-began)
			}
			b.ReportMetric(best.Seconds()*1e3, "best-cpu-ms")
		})
	}
}
