package retention

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
)

const (
	// ClockPrefix starts the name of the object in which a [Clock] keeps its [Timeline].
	ClockPrefix = "~clock/"
	clockName   = ClockPrefix + "timeline.json"

	// maxStep is the longest time between two readings of the clock that counts as having passed.
	maxStep = 10 * time.Minute
	// maxJumps bounds a timeline. Beyond it, the two oldest jumps become one, which can only keep data longer.
	maxJumps = 1000
)

// Timeline says which times on a clock a backend worker has seen pass.
//
// A local directory has no clock of its own to compare with, and a clock that was set a month ahead looks just like a
// machine that was off for a month. So only the time during which a worker has watched the clock counts as age. All
// times are wall clock readings, because the times of spans are.
type Timeline struct {
	Seen  time.Time `json:"seen"`            // the last reading; zero if there was none
	Jumps []Jump    `json:"jumps,omitempty"` // oldest first, and never modified
}

// Jump is a range of time that no worker has seen pass.
type Jump struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// At returns the timeline after a further reading of the clock. A clock that was set back undoes the jumps beyond it.
func (t Timeline) At(now time.Time) Timeline {
	now = now.Round(0).UTC()
	next := Timeline{Seen: now}
	for _, j := range t.Jumps {
		if j.To.After(now) {
			j.To = now
		}
		if j.From.Before(j.To) {
			next.Jumps = append(next.Jumps, j)
		}
	}
	if !t.Seen.IsZero() && now.Sub(t.Seen) > maxStep {
		next.Jumps = append(next.Jumps, Jump{t.Seen, now})
	}
	if len(next.Jumps) > maxJumps {
		next.Jumps[1].From = next.Jumps[0].From
		next.Jumps = next.Jumps[1:]
	}
	return next
}

// Extend returns how far back from the last reading a period reaches, if jumps do not count. Zero stays zero.
func (t Timeline) Extend(period time.Duration) time.Duration {
	if period <= 0 {
		return period
	}
	start := t.Seen.Add(-period)
	for _, j := range slices.Backward(t.Jumps) {
		if j.To.After(start) {
			start = start.Add(-j.To.Sub(j.From))
		}
	}
	return min(t.Seen.Sub(start), max(period, longestExtension))
}

// longestExtension leaves room to add further delays to an extended period without an overflow.
const longestExtension = 200 * 365 * 24 * time.Hour

// ReadTimeline returns the timeline of a bucket. It is zero if no worker has written one. The timeline of a damaged
// object has one jump that covers all earlier time.
func ReadTimeline(ctx context.Context, b bucket.Bucket) (Timeline, error) {
	var t Timeline
	raw, err := bucket.ReadAll(ctx, b, clockName, maxObject)
	switch {
	case errors.Is(err, bucket.ErrNotFound):
		return t, nil
	case err != nil && !errors.Is(err, bucket.ErrTooLarge):
		return t, fmt.Errorf("read the timeline of the clock: %w", err)
	case err != nil || checksum.CheckJSON(raw) != nil || json.Unmarshal(raw, &t) != nil:
		return Timeline{Seen: time.Unix(0, 0)}, nil
	}
	return t, nil
}

// Clock keeps the timeline of a bucket in a local directory.
type Clock struct {
	b        bucket.Bucket
	log      *slog.Logger
	timeline atomic.Pointer[Timeline] // nil until the bucket has been read
}

// NewClock returns a Clock that has not read the bucket yet.
func NewClock(b bucket.Bucket, log *slog.Logger) *Clock { return &Clock{b: b, log: log} }

// Extend is [Timeline.Extend] at the present time, so it also covers a jump since the last update. Until the timeline
// has been read, no time counts as having passed.
func (c *Clock) Extend(now time.Time, period time.Duration) time.Duration {
	t := c.timeline.Load()
	if t == nil {
		t = &Timeline{Seen: time.Unix(0, 0)}
	}
	return t.At(now).Extend(period)
}

// Update notes a reading of the clock. Call it about once a minute. Calls must not overlap.
func (c *Clock) Update(ctx context.Context, now time.Time) error {
	last := c.timeline.Load()
	if last == nil {
		stored, err := ReadTimeline(ctx, c.b)
		if err != nil {
			return err
		}
		last = &stored
	} else if now.Round(0).Sub(last.Seen).Abs() < RenewEvery {
		return nil
	}
	next := last.At(now)
	if unseen := next.Seen.Sub(last.Seen); !last.Seen.IsZero() && unseen > maxStep {
		c.log.Info("tempod did not run for a while, or the clock has jumped; "+
			"this time does not count for the retention",
			"from", last.Seen, "to", next.Seen)
	}
	c.timeline.Store(&next)
	return write(ctx, c.b, clockName, next)
}
