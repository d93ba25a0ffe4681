package assembly

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backup"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
)

// bucketWatch follows who else works on the bucket of a backend worker: other workers, and backups.
type bucketWatch struct {
	e        *Engine
	kept     *retentions
	instance *membership.Instance
	hasID    bool
	outside  map[string]time.Time // claims of workers outside the ring, with the renewal that was seen first
}

// during runs work, and claims the bucket until that returns.
func (w *bucketWatch) during(ctx context.Context, work func(context.Context) error) error {
	// Another installation deletes twelve polls after its start at the earliest.
	err := alongside(ctx, min(max(2*w.e.cfg.Storage.Trace.Poll, time.Second), retention.RenewEvery), w.update, work)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	_ = w.kept.workers.Leave(ctx) // otherwise the claim expires
	return err
}

func (w *bucketWatch) update(ctx context.Context) {
	e := w.e
	if !w.hasID { // a backup names its source by it
		_, err := bucket.EnsureClusterID(ctx, e.bucket, time.Now())
		w.hasID = err == nil
	}
	if last, err := backup.LastGood(ctx, e.bucket); err == nil {
		e.risks.lastBackup.Store(&last)
	}
	err := w.kept.workers.Update(ctx, time.Now(), w.kept.record.Applied())
	if err != nil && ctx.Err() == nil && !diskspace.IsFull(err) {
		w.kept.log.Warn("cannot compare the retention with the other workers' retention, retrying", "err", err)
	}
	// A claim outlives a worker that was killed, and a new worker reaches the ring late. So only a worker that renews
	// its claim while it is outside the ring belongs to another installation.
	var strangers []string
	outside, members := map[string]time.Time{}, w.instance.Ring()
	for name, c := range w.kept.workers.Others() {
		if members == nil {
			break
		}
		if _, ok := members.InstanceByID(c.Instance); !ok || c.Instance == w.instance.ID() {
			outside[name] = cmp.Or(w.outside[name], c.Renewed)
			if c.Renewed.After(outside[name]) {
				strangers = append(strangers, c.Instance)
			}
		}
	}
	slices.Sort(strangers)
	w.outside = outside
	e.risks.strangers.Store(&strangers)
}
