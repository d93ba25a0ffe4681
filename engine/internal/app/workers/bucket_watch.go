package workers

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backup"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
)

// BucketWatch follows who else works on the bucket of a backend worker: other workers, and backups.
type BucketWatch struct {
	Bucket   bucket.Bucket
	Poll     time.Duration // blocklist_poll
	Instance *membership.Instance
	Claims   *retention.Workers
	// Applied returns the retentions that this worker applies, and names in its claim.
	Applied func() retention.Settings
	Log     *slog.Logger

	hasID      bool
	outside    map[string]time.Time // claims of workers outside the ring, with the renewal that was seen first
	lastBackup atomic.Pointer[time.Time]
	strangers  atomic.Pointer[[]string]
}

// LastBackup returns the start of the last complete backup. It is zero before the first attempt, and the start of Unix
// time if all attempts have failed.
func (w *BucketWatch) LastBackup() time.Time { return *cmp.Or(w.lastBackup.Load(), new(time.Time)) }

// Strangers returns the backend workers of other installations that use the bucket.
func (w *BucketWatch) Strangers() []string { return *cmp.Or(w.strangers.Load(), new([]string)) }

// Leftovers returns the objects by which installations that no longer run keep more than this one would.
func (w *BucketWatch) Leftovers() (names []string) {
	for name, c := range w.Claims.Others() {
		if c.IsLeftover {
			names = append(names, name+" of "+c.Instance)
		}
	}
	slices.Sort(names)
	return names
}

// During runs work, and claims the bucket until that returns.
func (w *BucketWatch) During(ctx context.Context, work func(context.Context) error) error {
	// Another installation deletes twelve polls after its start at the earliest.
	err := lifecycle.Alongside(ctx, min(max(2*w.Poll, time.Second), retention.RenewEvery), w.update, work)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	_ = w.Claims.Leave(ctx) // otherwise the worker counts as running for some more minutes
	return err
}

func (w *BucketWatch) update(ctx context.Context) {
	if !w.hasID { // a backup names its source by it
		_, err := bucket.EnsureClusterID(ctx, w.Bucket, time.Now())
		w.hasID = err == nil
	}
	if last, err := backup.LastGood(ctx, w.Bucket); err == nil {
		w.lastBackup.Store(&last)
	}
	err := w.Claims.Update(ctx, time.Now(), w.Applied())
	if err != nil && ctx.Err() == nil && !diskspace.IsFull(err) {
		w.Log.Warn("cannot compare the retention with the other workers' retention, retrying", "err", err)
	}
	// A claim outlives a worker that was killed, and a new worker reaches the ring late. So only a worker that renews
	// its claim while it is outside the ring belongs to another installation.
	var strangers []string
	outside, members := map[string]time.Time{}, w.Instance.Ring()
	for name, c := range w.Claims.Others() {
		if members == nil {
			break
		}
		if c.IsLeftover {
			continue
		}
		if _, ok := members.InstanceByID(c.Instance); !ok || c.Instance == w.Instance.ID() {
			outside[name] = cmp.Or(w.outside[name], c.Renewed)
			if c.Renewed.After(outside[name]) {
				strangers = append(strangers, c.Instance)
			}
		}
	}
	slices.Sort(strangers)
	w.outside = outside
	w.strangers.Store(&strangers)
}
