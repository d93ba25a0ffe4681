package retention

import (
	"log/slog"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
)

// A span arrives, and the clock jumps an hour later. The span must outlast three hours of real time, and then expire.
// The time until a wrong clock is corrected may be added.
func TestJumpOfTheClockDoesNotAgeSpans(t *testing.T) {
	const period, month = 3 * time.Hour, 30 * 24 * time.Hour
	for name, c := range map[string]struct {
		aheadFor time.Duration
		restarts bool
	}{
		"no jump": {}, "stays ahead": {month, false}, "is corrected": {time.Hour, false},
		"stays ahead after a restart": {month, true}, "is corrected after a restart": {time.Hour, true},
	} {
		b, err := local.Open(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		log, arrival := slog.New(slog.DiscardHandler), time.Unix(1_800_000_000, 0)
		clock := NewClock(b, log)
		for age := time.Duration(0); age < 5*time.Hour; age += 5 * time.Minute {
			now := arrival.Add(age)
			if age >= time.Hour && age < time.Hour+c.aheadFor {
				now = now.Add(month)
			}
			if c.restarts {
				clock = NewClock(b, log)
			}
			if now.Sub(arrival) > clock.Extend(now, period) && age <= period {
				t.Fatalf("%s: before the update, the span has expired at the age of %v", name, age)
			}
			if err := clock.Update(t.Context(), now); err != nil {
				t.Fatal(err)
			}
			expired := now.Sub(arrival) > clock.Extend(now, period)
			if (expired && age <= period) || (!expired && age > period+maxStep+c.aheadFor%month) {
				t.Fatalf("%s: at the age of %v got expired = %t", name, age, expired)
			}
		}
	}
}
