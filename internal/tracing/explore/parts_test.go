package explore_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/testsize"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
)

// TestLongRangeIsComparedInParts hides an incident of ten minutes in twelve hours. Its customer is rare at other times,
// so compare() lists them in one part and leaves them out in the others.
func TestLongRangeIsComparedInParts(t *testing.T) {
	testsize.OnlyLong(t)
	const customer, step = "span.customer.id", 10 * time.Minute
	server, start := exploretest.Start(t), time.Now().Add(-14*time.Hour).Truncate(time.Hour)
	whole, incident := explore.Range{Start: start, End: start.Add(12 * time.Hour)}, start.Add(32*step)
	for _, c := range []struct {
		name, query string
		at          time.Time
	}{
		{name: "counts", query: failed},
		{name: "histogram", query: slow},
		{name: "search", query: `{ span.session = "lost" }`},
		{name: "moment", at: incident.Add(-time.Minute)},
	} {
		for _, n := range []time.Duration{2, 13, 32, 57} {
			traffic := exploretest.Traffic{Start: start.Add(n*step + time.Second), Length: step / 2, Requests: 200,
				Fail: c.query == failed}
			sent := 0
			traffic.Hit = func(rng *rand.Rand, r request, _ bool) bool {
				sent++
				r[customer] = fmt.Sprint("c", sent%60)
				isHit := n == 32 && rng.IntN(2) == 0
				if isHit {
					r["span.session"] = "lost"
				}
				if isHit || sent == 1 || (n == 32 && sent < 20) {
					r[customer] = "rare"
				}
				return isHit
			}
			otlp, _, _ := traffic.Generate(uint64(n))
			server.Push(t, c.name, otlp)
		}
		api := server.Client(t, c.name)
		r := explore.CompareRequest{Query: c.query, At: c.at, Range: whole, Limit: 3}
		if got := must(explore.Compare(t.Context(), api, r)); got.Parts != nil {
			t.Errorf("%s: got the parts %v of a few spans, want the whole range", c.name, got.Parts)
		}
		r.MaxSpans = 100
		got := must(explore.Compare(t.Context(), api, r))
		at := slices.IndexFunc(got.Differences, func(d explore.Difference) bool {
			return d.Condition == customer+` = "rare"`
		})
		if want := "3 parts of the range, 30m of 12h"; got.Extent() != want || at < 0 {
			t.Fatalf("%s: got %q with %+v, want %q with the customer", c.name, got.Extent(), got, want)
		}
		var want int64
		for _, part := range got.Parts {
			m := must(explore.Metrics(t.Context(), api, explore.MetricsRequest{Range: part, Instant: true,
				Query: "{" + got.Differences[at].Condition + "} | count_over_time()"}))
			want += int64(m.Series[0].Points[0].Value)
		}
		if n := got.Differences[at].Spans; n.Selected+n.Others != want || got.Spans.Selected+got.Spans.Others < 600 {
			t.Errorf("%s: got %+v of %+v spans, want %d of three parts with traffic", c.name, n, got.Spans, want)
		}
	}
}
