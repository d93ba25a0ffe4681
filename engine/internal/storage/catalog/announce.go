package catalog

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// An announcement is the empty object announcePrefix + tenant + "~" + block id. One listing of them
// finds the new blocks of all tenants. Builds that do not know them ignore them.
const announcePrefix = IndexPrefix + "~new~"

const (
	// announcedFor is the time for which an announcement stays, so that every worker sees it.
	announcedFor = 15 * time.Minute
	// bypassedFor is the time after an unannounced block in which further ones are expected.
	bypassedFor = time.Hour
)

func announcementName(k blockKey) string { return announcePrefix + k.tenant + "~" + k.id }

func parseAnnouncement(name string) (k blockKey, ok bool) {
	rest, ok := strings.CutPrefix(name, announcePrefix)
	if ok {
		k.tenant, k.id, _, ok = splitName(strings.Replace(rest, "~", "/", 1) + "/")
	}
	return k, ok
}

// Announcing returns a bucket that announces each block before its meta.json completes it.
func Announcing(b bucket.Bucket) bucket.Bucket { return announcing{b} }

type announcing struct{ bucket.Bucket }

// Put implements bucket.Bucket.
func (a announcing) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	if tenantID, id, n, ok := splitName(name); ok && n == metaObject {
		if err := a.Bucket.Put(ctx, announcementName(blockKey{tenantID, id}), strings.NewReader(""), 0); err != nil {
			return fmt.Errorf("announce block: %w", err)
		}
	}
	return a.Bucket.Put(ctx, name, r, size)
}

// Announcements keeps a Scanner up to date between its listings. Like the Scanner, it is not safe for
// concurrent use.
type Announcements struct {
	s        *Scanner
	current  map[blockKey]announcement
	scanned  time.Time // last successful Scan
	bypassed time.Time // last time at which a new block had no announcement
}

type announcement struct {
	written time.Time // by the store's clock; a repeated upload changes it
	seen    time.Time // when that was first listed
	found   bool      // the block was complete; it may have been deleted since
}

// NewAnnouncements returns the announcements of the bucket of a Scanner.
func NewAnnouncements(s *Scanner) *Announcements { return &Announcements{s: s} }

// Scan lists the announced blocks that the Scanner lacks, and returns all blocks.
func (a *Announcements) Scan(ctx context.Context, now time.Time) (map[string]*TenantBlocks, error) {
	current := map[blockKey]announcement{}
	err := a.s.b.List(ctx, announcePrefix, func(o bucket.Object) error {
		if k, ok := parseAnnouncement(o.Name); ok {
			if current[k] = a.current[k]; !current[k].written.Equal(o.Modified) {
				current[k] = announcement{written: o.Modified, seen: now}
			}
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("list announced blocks: %w", err)
	}
	a.current = current
	if err := a.findAll(ctx); err != nil {
		return nil, err
	}
	a.scanned = now
	for tenantID, blocks := range a.s.known {
		for id, r := range blocks {
			if r.transient { // read it again
				r.err, r.transient = nil, false
			}
			if _, ok := current[blockKey{tenantID, id}]; !ok && now.Sub(r.objects[metaObject].Modified) < announcedFor*2/3 {
				a.bypassed = now
			}
		}
	}
	return a.s.all(ctx)
}

// Bypassed reports whether announcements may not cover all new blocks: a writer does not announce
// them, such as Tempo, or some may have expired since the last Scan.
func (a *Announcements) Bypassed(now time.Time) bool {
	return now.Sub(a.bypassed) < bypassedFor || now.Sub(a.scanned) > announcedFor/2
}

// IsIdle reports whether no block has been written lately, with or without an announcement.
func (a *Announcements) IsIdle(now time.Time) bool { return len(a.current) == 0 && !a.Bypassed(now) }

// Expire deletes the old announcements of the tenants that the caller owns.
func (a *Announcements) Expire(ctx context.Context, now time.Time, owns func(tenantID string) bool) error {
	var group errgroup.Group
	group.SetLimit(metaReaders)
	for k, x := range a.current {
		if now.Sub(x.seen) >= announcedFor && owns(k.tenant) {
			group.Go(func() error { return a.s.b.Delete(ctx, announcementName(k)) })
		}
	}
	return group.Wait()
}

// findAll lists the folders of the announced blocks that the Scanner does not know to be complete.
func (a *Announcements) findAll(ctx context.Context) error {
	setFound := func(k blockKey, found bool) {
		x := a.current[k]
		x.found = found
		a.current[k] = x
	}
	var missing []blockKey
	for k, x := range a.current {
		if x.found || a.s.known[k.tenant][k.id].isComplete() {
			setFound(k, true)
		} else {
			missing = append(missing, k)
		}
	}
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var mu sync.Mutex
	concurrently(missing, func(k blockKey) {
		found := map[string]map[block.ID]*record{}
		if _, err := NewScanner(a.s.b).list(ctx, block.Path(k.tenant, k.id), found); err != nil {
			fail(err)
			return
		}
		mu.Lock()
		defer mu.Unlock()
		r := found[k.tenant][k.id]
		setFound(k, r == nil || r.isComplete()) // its other objects precede the announcement, so nil was deleted
		if r == nil {
			return
		}
		if a.s.known[k.tenant] == nil {
			a.s.known[k.tenant] = map[block.ID]*record{}
		}
		a.s.known[k.tenant][k.id] = r
	})
	return context.Cause(ctx)
}

// isComplete reports whether all objects of a block were listed. r may be nil.
func (r *record) isComplete() bool {
	return r != nil && !slices.ContainsFunc(r.objects[:], func(o bucket.Object) bool { return o.Name == "" })
}
