package membership

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

const (
	// turnSettle is the time for which a shutdown must have been safe. Meanwhile the announcement reaches the other
	// instances, and new owners of tokens copy the spans of an instance that has just left.
	turnSettle = 3 * time.Second
	turnPoll   = 250 * time.Millisecond
	// turnExpiry ignores announcements of instances that did not stop.
	turnExpiry = time.Hour
)

// AwaitTurn delays the shutdown of this instance until it is safe, and announces it, so that instances which are asked to
// stop at the same time do so one after the other. safe returns a reason against the shutdown while the given
// instances are down: this one, those that stop before it, and those that gone reports.
//
// The error is that of ctx, with the last reason.
func (i *Instance) AwaitTurn(ctx context.Context, gone func(*ring.Instance) bool, safe func(r *ring.Ring, down []string, now time.Time) error) error {
	if err := i.send(ctx, announceStop{}); err != nil {
		return err
	}
	tick := time.NewTicker(turnPoll)
	defer tick.Stop()
	since, logged := time.Now(), false
	for {
		now, r := time.Now(), i.Ring()
		reason := safe(r, stoppingBefore(r, i.cfg.ID, gone, now), now)
		switch {
		case reason != nil:
			since = now
			if !logged {
				i.log.InfoContext(ctx, "shutdown waits for other instances", "reason", reason)
				logged = true
			}
		case now.Sub(since) >= turnSettle:
			return nil
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			if reason == nil {
				return ctx.Err()
			}
			return fmt.Errorf("%w: %w", ctx.Err(), reason)
		}
	}
}

// stoppingBefore returns the instances that count as down when self stops: itself, the failed ones, and those that were
// asked to stop earlier. The id decides between instances that were asked in the same second.
func stoppingBefore(r *ring.Ring, self string, gone func(*ring.Instance) bool, now time.Time) []string {
	own := stopRequested(r, self)
	down := []string{self}
	instances := r.Instances()
	for n := range instances {
		i := &instances[n]
		if i.ID == self {
			continue
		}
		at := int64(i.Versions[ring.MarkStopping])
		first := at > now.Add(-turnExpiry).Unix() && (own == 0 || at < own || at == own && i.ID < self)
		if first || i.State == ring.Leaving || gone != nil && gone(i) {
			down = append(down, i.ID)
		}
	}
	return down
}

func stopRequested(r *ring.Ring, id string) int64 {
	if i, ok := r.InstanceByID(id); ok {
		return int64(i.Versions[ring.MarkStopping])
	}
	return 0
}

// versions returns the versions that the entry publishes.
func (m *instanceState) versions() map[uint64]uint64 {
	v := map[uint64]uint64{ring.MarkStopping: uint64(m.stopping), ring.MarkNew: m.choice.order}
	maps.Copy(v, m.marks)
	if m.drained {
		v[ring.MarkDrained] = uint64(m.readOnlyAt)
	}
	if m.cfg.Excluded {
		v[ring.MarkExcluded] = 1
	}
	if maps.DeleteFunc(v, func(_, value uint64) bool { return value == 0 }); len(v) == 0 {
		return m.cfg.Versions
	}
	maps.Copy(v, m.cfg.Versions)
	return v
}
