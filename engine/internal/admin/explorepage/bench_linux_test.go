package explorepage_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"github.com/ringctl/ringctl/engine/internal/admin/explorepage"
	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// storeTwoMillionSpans sends spans of ten services with 14 attributes. It returns the ID of a trace of 10,000 spans.
func storeTwoMillionSpans(b *testing.B, server exploretest.Server) string {
	start := time.Now().Add(-50 * time.Minute)
	traffic := exploretest.Traffic{Length: 15 * time.Second, Requests: 1000, Spans: 10}
	traffic.Hit = func(rng *rand.Rand, r exploretest.Request, _ bool) bool {
		maps.DeleteFunc(r, func(key string, _ any) bool { return strings.HasPrefix(key, "span.other") })
		r["resource.service.name"] = fmt.Sprint("service-", rng.IntN(10))
		return r["resource.k8s.node.name"] == "node-3"
	}
	for seed := range 200 {
		traffic.Start, traffic.Fail = start.Add(time.Duration(seed)*traffic.Length), seed%4 == 0
		if seed == 199 {
			traffic.Requests, traffic.Spans = 1, 10_000
		}
		otlp, _, _ := traffic.Generate(uint64(seed))
		server.Push(b, "shop", otlp)
	}
	found, err := server.Client(b, "shop").Search(b.Context(),
		traceclient.Search{Query: "{}", Start: start, End: time.Now(), Limit: 1, Order: "newest"})
	if err != nil || len(found.Traces) != 1 || found.Traces[0].Spans != 10_000 {
		b.Fatalf("got %+v and the error %v, want the large trace", found, err)
	}
	return found.Traces[0].ID
}

// BenchmarkViews times each view, and then its recorded queries alone, four at a time. It reports medians. A view
// should take at most a fifth longer than its queries, plus 100 ms.
func BenchmarkViews(b *testing.B) {
	server := exploretest.Start(b)
	id, api := storeTwoMillionSpans(b, server), proxyTo(b, server)
	var mu sync.Mutex
	var recorded []*http.Request
	page, err := explorepage.New(explorepage.Config{API: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		recorded = append(recorded, r.Clone(b.Context()))
		mu.Unlock()
		api.ServeHTTP(w, r)
	})})
	must(b, err)
	for _, view := range [][2]string{
		{"services", ""}, {"service", "service=service-1"}, {"compare", "view=compare&service=service-1"},
		{"traces", "view=traces"}, {"trace", "view=trace"}, {"time", "view=time"}, {"links", "view=links"},
		{"diff", "view=diff"}, {"origin", "view=origin"},
	} {
		b.Run(view[0], func(b *testing.B) {
			r := httptest.NewRequestWithContext(b.Context(), http.MethodGet, "/?id="+id+"&"+view[1], nil)
			r.Header.Set("X-Scope-OrgID", "shop")
			page.ServeHTTP(httptest.NewRecorder(), r) // fills the caches for both sides
			whole, alone := cost{server: server.PID}, cost{server: server.PID}
			for b.Loop() {
				recorded = nil
				w := httptest.NewRecorder()
				whole.add(b, func() { page.ServeHTTP(w, r) })
				if w.Code != http.StatusOK || strings.Contains(w.Body.String(), "is partial") {
					b.Fatalf("got %d %.3000s, want a complete view", w.Code, w.Body)
				}
				alone.add(b, func() { replay(api, recorded) })
			}
			b.ReportMetric(0, "ns/op")
			whole.report(b, "view")
			alone.report(b, "queries")
		})
	}
}

// cost has the times of each run. The CPU time is that of this process and of the server.
type cost struct {
	server       int
	elapsed, cpu []time.Duration
}

func (c *cost) add(b *testing.B, run func()) {
	cpu := func() time.Duration {
		var usage syscall.Rusage
		must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
		var server unix.Timespec
		must(b, unix.ClockGettime(int32(^c.server<<3|2), &server)) // the clock of clock_getcpuclockid(3)
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano() + server.Nano())
	}
	start, before := time.Now(), cpu()
	run()
	c.elapsed, c.cpu = append(c.elapsed, time.Since(start)), append(c.cpu, cpu()-before)
}

func (c *cost) report(b *testing.B, name string) {
	for unit, times := range map[string][]time.Duration{"-ms": c.elapsed, "-cpu-ms": c.cpu} {
		slices.Sort(times)
		b.ReportMetric(times[len(times)/2].Seconds()*1000, name+unit)
	}
}

func replay(api http.Handler, requests []*http.Request) {
	var group errgroup.Group
	group.SetLimit(4)
	for _, r := range requests {
		group.Go(func() error {
			api.ServeHTTP(httptest.NewRecorder(), r)
			return nil
		})
	}
	_ = group.Wait() // nothing fails
}
