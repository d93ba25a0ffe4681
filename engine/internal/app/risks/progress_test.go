package risks

import (
	"math/rand/v2"
	"testing"
	"time"
)

// A process starts with spans of any age, and uploads each block within 20 seconds until its bucket fails. No stall may
// be reported before that failure, and one must be reported within three block durations and a minute after it.
func TestUploadsStallOnlyWhenTheBucketFails(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		upTo := func(d time.Duration) time.Duration { return time.Duration(random.Int64N(int64(d))) }
		now, usual := time.Unix(1e9, 0), time.Second<<random.IntN(11)
		oldest, upload, failure := now.Add(-upTo(48*time.Hour)), now.Add(upTo(20*time.Second)), now.Add(upTo(time.Hour))
		check := uploadCheck(func() (time.Time, time.Duration) { return oldest, usual })
		for check(now).Stalled == "" && now.Sub(failure) < 24*time.Hour {
			now = now.Add(5 * time.Second)
			if now.After(upload) && now.Before(failure) {
				oldest, upload = now, now.Add(usual+upTo(20*time.Second))
			}
		}
		if got, limit := now.Sub(failure), 3*usual+time.Minute; got < 0 || got > limit {
			t.Errorf("seed %d: got a stall %s after the failure, want one between 0 and %s", seed, got, limit)
		}
	}
}
