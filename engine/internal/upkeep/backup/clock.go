package backup

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// maxSkew is how far two clocks may differ, as for the backend worker.
const maxSkew = 10 * time.Minute

// ErrClock is wrapped if a clock disagrees with the times that a bucket gives to its objects.
var ErrClock = errors.New("correct the clock that is wrong, and run a new backup")

// checkAhead returns an error if one clock is too far ahead of another.
func checkAhead(clock string, its time.Time, other string, others time.Time) error {
	if ahead := its.Sub(others); ahead > maxSkew {
		return fmt.Errorf("the clock of %s is %s ahead of the clock of %s; %w",
			clock, humanize.Duration(ahead.Round(time.Minute)), other, ErrClock)
	}
	return nil
}

// compareClock compares the start of the run with the time that the destination has given to the run's mark.
//
// A run whose clock is ahead would release blocks that have not expired, and its date would make all earlier backups
// look old. Either of the two clocks may be the wrong one, and the backup is worth having either way. So the run goes
// on with the earlier time, by which less expires.
func (r *run) compareClock(ctx context.Context, mark string) error {
	o, err := r.b.Stat(ctx, mark)
	if err != nil {
		return err
	}
	r.result.Clock = checkAhead("this machine", r.Began, "the destination", o.Modified)
	if r.result.Clock != nil {
		r.Began, r.next.Began = o.Modified, o.Modified.UTC()
	}
	return nil
}

// checkClocks refuses to prune by a backup with a doubtful date. Release 0.5.0 dated its backups without a comparison.
func (c *Copy) checkClocks(latest *Manifest, now time.Time) error {
	o, ok := c.find(runPrefix + latest.ID + manifestSuffix)
	if !ok {
		return nil
	}
	if err := checkAhead("the run that made backup "+latest.ID, latest.Began, "the destination", o.Modified); err != nil {
		return err
	}
	return checkAhead("the destination", o.Modified, "this machine", now)
}

// provenTime returns a time that has passed by both clocks. Pruning writes nothing, so it cannot notice that its own
// clock is ahead. It measures ages up to the last write of a run instead.
func (l listing) provenTime(now time.Time) (last time.Time) {
	for _, o := range l.below(runPrefix) {
		if o.Modified.After(last) {
			last = o.Modified
		}
	}
	if now.Before(last) {
		return now
	}
	return last
}

// noteJumps adds the jumps of the source's clock to the backup. If the source and the destination are disks of this
// machine, they are the only evidence that the clock may be ahead.
func (r *run) noteJumps(ctx context.Context) error {
	timeline, err := retention.ReadTimeline(ctx, r.src)
	r.next.Jumps = timeline.At(r.Began).Jumps
	return err
}

// extend returns how far back from the start of a backup a period reaches, if the jumps of the clock do not count.
func (m *Manifest) extend(period time.Duration) time.Duration {
	return retention.Timeline{Seen: m.Began, Jumps: m.Jumps}.Extend(period)
}
