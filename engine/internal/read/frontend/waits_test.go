package frontend

import (
	"math/rand"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
)

// Blocks with copies of recent spans grow older than RecentAge while the replicas hold on to theirs.
func TestSpansThatHaveWaitedCountOnce(t *testing.T) {
	req := metrics.Request{
		Query: "{ } | count_over_time()", Start: 1, End: querytest.Epoch + int64(time.Hour), Instant: true,
	}
	plan, err := metrics.Prepare(req)
	if err != nil {
		t.Fatal(err)
	}
	for seed := range int64(6) {
		s := scatter(t, rand.New(rand.NewSource(seed)), querytest.Random(seed, 40))
		s.cached = seed%3 == 1
		count := func() float64 {
			got, err := s.run(t, query.Request{Metrics: &req}, seed%2 == 0)
			if err != nil || len(got.Missing) > 0 {
				t.Fatalf("seed %d: got %v and the error %v, want a complete result", seed, got, err)
			}
			return querytest.Series(t, plan, got.Metrics)[0].Values[0]
		}
		want := count()
		for i := range recentBlocks {
			s.list[i].End, s.list[i].Received = querytest.Epoch-int64(recentAge+query.MaxWait), 0
		}
		if got := count(); got <= want {
			t.Errorf("seed %d: got %v spans if no replica reports the wait, want more than %v", seed, got, want)
		}
		s.waited = "1"
		if got := count(); got != want {
			t.Errorf("seed %d: got %v spans, want %v", seed, got, want)
		}
	}
}
