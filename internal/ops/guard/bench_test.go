package guard

import (
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"
)

// BenchmarkEvictions evicts pods of 300 ingesters with 128 tokens each, at the same time and with the chart's timeout.
// Like kubectl drain, it repeats what has timed out. The nodes run in this process and take a part of its CPU time.
func BenchmarkEvictions(b *testing.B) {
	w := startWorld(b, 300, 128)
	for _, pods := range []int{1, 30, 300} {
		b.Run(fmt.Sprint(pods, " pods"), func(b *testing.B) {
			g := w.guard(enforce)
			g.cfg.Log = slog.New(slog.DiscardHandler)
			g.record.cfg = g.cfg
			var slowest time.Duration
			var allowed, repeated int
			evict := func(pod int) (again bool) {
				began := time.Now()
				response := w.post(g, "25s", fmt.Sprintf(`"name": "ingester-%d"`, pod))
				again = strings.Contains(response, errTimeout.Error())
				w.change(func() {
					slowest = max(slowest, time.Since(began))
					if again {
						repeated++
					} else if strings.HasPrefix(response, "allowed") {
						allowed++
					}
				})
				return again
			}
			for b.Loop() {
				var all sync.WaitGroup
				for pod := range pods {
					all.Go(func() {
						for try := 0; try < 5 && evict(pod); try++ {
						}
					})
				}
				all.Wait()
				b.StopTimer()
				views, err := w.client.Views(b.Context())
				w.must(err)
				for _, l := range views[0].Probes().Leases {
					w.must(w.client.ReleaseLease(b.Context(), views, l))
				}
				b.StartTimer()
			}
			b.ReportMetric(slowest.Seconds(), "s-slowest")
			b.ReportMetric(float64(allowed)/float64(b.N), "allowed/op")
			b.ReportMetric(float64(repeated)/float64(b.N), "repeated/op")
		})
	}
}
