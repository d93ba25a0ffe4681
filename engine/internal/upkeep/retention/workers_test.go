package retention

import (
	"errors"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
)

func TestTheLongestRetentionOfRunningWorkersApplies(t *testing.T) {
	b, err := local.Open(t.TempDir())
	first, second := NewWorkers(b, "tempod", "/a"), NewWorkers(b, "tempod", "/b")
	update := func(w *Workers, after, period time.Duration) error {
		return w.Update(t.Context(), time.Now().Add(after), Settings{Shared: Setting{Period: period}})
	}
	check := func(when string, want time.Duration, errs ...error) {
		t.Helper()
		if got := second.Period("t", time.Hour); got != want || errors.Join(errs...) != nil {
			t.Errorf("%s: got %s and %v, want %s", when, got, errs, want)
		}
	}
	check("before the bucket is read", 0, err)
	check("beside a longer one", 9*time.Hour, update(first, 0, 9*time.Hour), update(second, 0, time.Hour))
	check("beside one without a limit", 0, update(first, 0, 0), update(second, 0, time.Hour))
	check("long after it was killed", time.Hour, update(second, claimFor+time.Minute, time.Hour))
	check("after it has left", time.Hour, first.Leave(t.Context()), update(second, 0, time.Hour))
}
