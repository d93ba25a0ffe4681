package compactor

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// Workers run the jobs of one plan at once, and plan again whenever one has ended.
func TestTheEndOfAJobLeavesTheOtherJobsOfAPlanAsTheyAre(t *testing.T) {
	hour := time.Date(2026, 1, 1, 10, 0, 0, 0, time.UTC)
	var all []*block.Meta
	for n := range 90 { // three copies of each minute, which a job of 16 blocks would separate
		start := hour.Add(time.Duration(n/3) * time.Minute)
		all = append(all, &block.Meta{
			Tenant: "t", ID: fmt.Sprintf("b%02d", n), Spans: 1000, Start: start, End: start.Add(59 * time.Second),
			Created: start.Add(time.Minute + time.Duration(n%3)*time.Second),
		})
	}
	plan := func(blocks []*block.Meta) (jobs []string) {
		for _, j := range Plan(hour.Add(2*time.Hour), blocks, Config{}) {
			jobs = append(jobs, fmt.Sprint(j.Replaces))
		}
		return jobs
	}
	jobs := Plan(hour.Add(2*time.Hour), all, Config{})
	if len(jobs) != 6 {
		t.Fatalf("got %d jobs, want 6 of five minutes each", len(jobs))
	}
	for n, ended := range jobs {
		rest := slices.DeleteFunc(slices.Clone(all), func(m *block.Meta) bool { return slices.Contains(ended.Inputs, m) })
		if got, want := plan(rest), slices.Delete(plan(all), n, n+1); !slices.Equal(got, want) {
			t.Errorf("after job %d: got %v, want %v", n, got, want)
		}
	}
}

func TestLargeMergedBlocksAreMergedAgainOnlyWhenNoReplicaCountsThem(t *testing.T) {
	hour := time.Date(2026, 1, 1, 10, 0, 0, 0, time.UTC)
	for _, tc := range []struct {
		name          string
		level         int
		spans         int64
		recent, after time.Duration
		want          int // inputs
	}{
		{"all are recent", 1, 500_000, 25 * time.Minute, 20 * time.Minute, 0},
		{"more will follow in a moment", 1, 500_000, 25 * time.Minute, 30 * time.Minute, 0},
		{"none is recent", 1, 500_000, 25 * time.Minute, 33 * time.Minute, 6},
		{"small blocks", 1, 100_000, 25 * time.Minute, 20 * time.Minute, 6},
		{"new blocks", 0, 500_000, 25 * time.Minute, 20 * time.Minute, 6},
		{"a single process", 1, 500_000, 0, 20 * time.Minute, 6},
	} {
		var all []*block.Meta
		for n := range 6 {
			end := hour.Add(time.Duration(n+1) * time.Minute)
			all = append(all, &block.Meta{
				Tenant: "t", ID: fmt.Sprint("b", n), Level: tc.level, Spans: tc.spans,
				Start: end.Add(-59 * time.Second), End: end, Received: end, Created: end,
			})
		}
		got := 0
		for _, j := range Plan(hour.Add(tc.after), all, Config{Recent: tc.recent, Settle: time.Minute}) {
			got += len(j.Inputs)
		}
		if got != tc.want {
			t.Errorf("%s: got %d inputs, want %d", tc.name, got, tc.want)
		}
	}
}
