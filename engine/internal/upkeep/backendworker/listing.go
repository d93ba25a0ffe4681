package backendworker

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
)

const (
	// listShare limits the listing of all blocks to 1/listShare of a worker's time.
	listShare = 20
	// With announcements, a listing of all blocks only finds what was changed by hand. It is repeated
	// after pageInterval for each of its requests but the first, and at least every maxListInterval.
	pageInterval    = 6 * time.Second
	maxListInterval = time.Hour
)

// list lists the blocks of all tenants. Most of the time it reads only the announcements. An idle bucket is
// listed just so often that a block without an announcement is found while replicas still have it.
func (w *workplace) list(ctx context.Context) (map[string]*catalog.TenantBlocks, error) {
	now := w.cfg.Now()
	if !w.cfg.Announced {
		return w.search(ctx, now)
	}
	interval := time.Duration(w.scanner.Pages()-1) * pageInterval
	if w.announcements.IsIdle(now) && len(w.scanner.Indexes()) > 0 {
		interval = max(interval, w.cfg.Stale/2)
	}
	due := now.Sub(w.listed).Abs() >= max(min(interval, maxListInterval), listShare*w.cost.Usual())
	if due || w.announcements.Bypassed(now) && now.Sub(w.searched) >= w.cfg.Stale/2 {
		if _, err := w.search(ctx, now); err != nil {
			return nil, err
		}
	}
	return w.announcements.Scan(ctx, now)
}

// search lists all blocks, or the recent ones while a complete listing would take too much time.
func (w *workplace) search(ctx context.Context, now time.Time) (held map[string]*catalog.TenantBlocks, err error) {
	began := time.Now()
	if took := w.cost.Usual(); took > time.Second && now.Sub(w.listed) < listShare*took {
		held, err = w.scanner.ScanRecent(ctx, now)
	} else if held, err = w.scanner.Scan(ctx, ""); err == nil {
		w.listed = now
		w.cost.Note(time.Since(began))
	}
	if err == nil {
		w.searched = now
	}
	return held, err
}

// listedBefore reports whether the last listing of all blocks began before a time.
func (w *workplace) listedBefore(t time.Time) bool {
	w.scanMu.Lock()
	defer w.scanMu.Unlock()
	return w.listed.Before(t)
}

func (w *workplace) expireAnnouncements(ctx context.Context) error {
	w.scanMu.Lock()
	defer w.scanMu.Unlock()
	return w.announcements.Expire(ctx, w.cfg.Now(), w.ownsIndex)
}
