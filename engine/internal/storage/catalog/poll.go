package catalog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// Refresh polls the bucket now. On error the catalog keeps the previous state of
// the tenants that could not be read.
func (c *Catalog) Refresh(ctx context.Context) error {
	if err := c.mu.LockContext(ctx); err != nil {
		return err
	}
	defer c.mu.Unlock()
	return c.refresh(ctx, "")
}

// CatchUp makes the list of a tenant have the blocks that were uploaded before a time. If the index is older, it lists
// the blocks of the tenant.
func (c *Catalog) CatchUp(ctx context.Context, tenantID string, until time.Time) error {
	isBehind := func() bool { return c.CompleteAt(tenantID).Before(until) }
	if !isBehind() {
		return nil
	}
	if err := c.mu.LockContext(ctx); err != nil {
		return err
	}
	defer c.mu.Unlock()
	var err error
	if isBehind() { // concurrent queries share one listing
		err = c.refresh(ctx, tenantID)
	}
	if isBehind() {
		return cmp.Or(err, errors.New("the bucket has not been listed"))
	}
	return nil
}

// refresh polls the bucket, and does not rely on the index of a tenant, unless that is empty. The caller holds c.mu.
func (c *Catalog) refresh(ctx context.Context, behind string) error {
	start := time.Now()
	err := c.poll(ctx, behind)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	c.m.duration.Observe(time.Since(start).Seconds())
	c.publish()
	c.failed.Store(&err)
	return err
}

// poll reads the indexes that changed, and lists the blocks of tenants without a
// usable index.
func (c *Catalog) poll(ctx context.Context, behind string) error {
	if c.cfg.Unlisted && !c.polled.IsZero() {
		return nil
	}
	indexes, announced := map[string]bucket.Object{}, map[string]bool{}
	var renewals []bucket.Object
	err := c.b.List(ctx, IndexPrefix, func(o bucket.Object) error {
		if t, ok := indexTenant(o.Name); ok {
			indexes[t] = o
		} else if k, ok := parseAnnouncement(o.Name); ok {
			announced[k.tenant] = true
		} else if strings.HasPrefix(o.Name, renewalPrefix) {
			renewals = append(renewals, o)
		}
		return nil
	})
	if err != nil {
		c.m.errors.WithLabelValues("").Inc()
		return fmt.Errorf("list indexes: %w", err)
	}
	if c.polled = c.cfg.Now(); c.cfg.Unlisted {
		return nil
	}
	for _, s := range c.tenants {
		// A list that a wrong clock has dated ahead would look newer than every index until that time.
		if s.asOf.Round(0).After(c.polled.Add(c.cfg.Poll).Round(0)) {
			s.asOf, s.index = time.Time{}, bucket.Object{}
		}
	}
	c.readRenewals(ctx, renewals)
	c.readIndexes(ctx, indexes)
	for t := range announced {
		if c.tenants[t] == nil {
			c.tenants[t] = new(tenantState)
		}
	}
	now := c.cfg.Now()
	stale := c.stale(indexes, now)
	if behind != "" && !slices.Contains(stale, behind) {
		stale = append(stale, behind)
	}
	if now.Sub(c.listed).Abs() >= c.listInterval() || len(stale) > len(c.tenants)/2 || len(indexes) == 0 {
		return c.listAll(ctx, stale)
	}
	held, failed := c.scanner.ScanTenants(ctx, stale)
	var errs []error
	for t, err := range failed {
		c.m.errors.WithLabelValues(t).Inc()
		errs = append(errs, err)
	}
	listed := slices.DeleteFunc(stale, func(t string) bool { return failed[t] != nil })
	return errors.Join(append(errs, c.useListing(held, listed, now))...)
}

// readIndexes reads the indexes that have changed, and applies renewals to the others.
func (c *Catalog) readIndexes(ctx context.Context, indexes map[string]bucket.Object) {
	var changed []string
	for t, o := range indexes {
		if c.tenants[t] == nil {
			c.tenants[t] = new(tenantState)
		}
		s := c.tenants[t]
		rewritten := s.index.Size != o.Size || !s.index.Modified.Equal(o.Modified)
		if s.content == nil || s.unusable || rewritten || c.isSuperseded(s) {
			changed = append(changed, t)
		} else if !c.lastRight(s).Equal(s.built) {
			c.useIndex(s)
		}
	}
	var mu sync.Mutex
	concurrently(changed, func(t string) {
		x, err := ReadIndex(ctx, c.b, t)
		mu.Lock()
		defer mu.Unlock()
		s := c.tenants[t]
		s.unusable = err != nil
		if err == nil {
			s.index, s.content, s.traces = indexes[t], x, traceIndexes(c.cfg.Reads, x, s.traces)
			s.digest = IndexDigest(x.Blocks, x.Traces)
			c.useIndex(s)
		} else if ctx.Err() == nil {
			c.m.indexErrors.WithLabelValues(t).Inc()
			c.log.Warn("cannot use tenant index, listing blocks instead", "tenant", t, "err", err)
		}
	})
}

// useIndex takes the blocks of a tenant from its index, unless that is older than the known state.
func (c *Catalog) useIndex(s *tenantState) {
	s.built = c.lastRight(s)
	if !s.built.Before(s.asOf) {
		s.blocks = Visible(c.scanner.addMetas(s.content.Tenant, s.content.Blocks))
		s.asOf, s.complete, s.summaries = s.built, s.built, s.content.Summaries
	}
}

// listShare limits the listing of all objects to 1/listShare of the time.
const listShare = 50

// announcedPageInterval is the time between two listings of all objects for each of their requests, if writers
// announce their blocks.
const announcedPageInterval = 30 * time.Second

// listInterval returns the time between two listings of all objects.
func (c *Catalog) listInterval() time.Duration {
	interval := max(c.cfg.ListEvery, listShare*c.cost.Usual())
	if c.cfg.Announced {
		interval = max(interval, time.Duration(c.scanner.Pages()-1)*announcedPageInterval)
	}
	return interval
}

// addUnindexed adds the blocks that were uploaded after the index was built. A process that uploaded a block at its
// shutdown, and starts again without its disk, would otherwise miss that block until the next index.
func (s *tenantState) addUnindexed(h *TenantBlocks) {
	const skew = time.Minute // between the store and the builder of the index
	all := slices.Clone(s.blocks)
	for _, b := range h.Blocks {
		if b.Modified.After(s.built.Add(-skew)) && b.Meta.Level == 0 && !slices.ContainsFunc(s.blocks, func(m *block.Meta) bool { return m.ID == b.Meta.ID }) {
			all = append(all, b.Meta)
		}
	}
	s.blocks = Visible(all)
	s.summaries = h.SummariesIn(s.blocks) // the index of an earlier release has none
}

// stale returns the tenants whose index is missing, unusable or too old.
func (c *Catalog) stale(indexes map[string]bucket.Object, now time.Time) []string {
	var out []string
	for t, s := range c.tenants {
		_, there := indexes[t]
		if age := now.Sub(s.built); !there || s.unusable || age > c.cfg.Stale || age < -c.cfg.Stale {
			out = append(out, t)
		}
	}
	return out
}

// listAll lists the blocks of all tenants.
func (c *Catalog) listAll(ctx context.Context, stale []string) error {
	now, began := c.cfg.Now(), time.Now()
	held, err := c.scanner.Scan(ctx, "")
	if err != nil {
		c.m.errors.WithLabelValues("").Inc()
		return err
	}
	err = c.useListing(held, stale, now)
	c.listed = now
	c.cost.Note(time.Since(began))
	return err
}

// useListing applies a listing that began at a time. It only updates the stale tenants that it covers, and new ones:
// a valid index omits blocks that are about to be removed.
func (c *Catalog) useListing(held map[string]*TenantBlocks, stale []string, now time.Time) error {
	var errs []error
	slices.Sort(stale)
	for t, h := range held {
		_, isStale := slices.BinarySearch(stale, t)
		c.logDamaged(t, h)
		if s := c.tenants[t]; s != nil && !isStale {
			if c.listed.IsZero() {
				s.addUnindexed(h)
			}
			continue
		}
		if h.ReadError != nil {
			c.m.errors.WithLabelValues(t).Inc()
			errs = append(errs, fmt.Errorf("tenant %s: %w", t, h.ReadError))
		}
		if c.tenants[t] == nil {
			c.tenants[t] = new(tenantState)
		}
		s := c.tenants[t]
		s.blocks, s.asOf = h.Visible(), now
		s.summaries = h.SummariesIn(s.blocks)
		if h.ReadError == nil {
			s.complete = now
		}
	}
	for _, t := range stale {
		if held[t] == nil {
			delete(c.tenants, t)
		}
	}
	return errors.Join(errs...)
}

// logDamaged logs damaged and foreign blocks, each once until it is readable.
func (c *Catalog) logDamaged(tenantID string, h *TenantBlocks) {
	if len(c.damaged) > 0 {
		for _, b := range h.Blocks {
			delete(c.damaged, b.Meta.ID)
		}
	}
	for _, f := range h.Foreign {
		if !c.damaged[f.Block] {
			c.log.Warn("cannot read blocks of this format; queries over their time range fail or are partial",
				"tenant", tenantID, "block", f.Block, "format", f.Format)
		}
		c.damaged[f.Block] = true
	}
	c.m.damaged.WithLabelValues(tenantID).Set(float64(h.LogDamaged(c.log, c.damaged)))
}

// publish replaces the snapshot after a poll and closes deleted blocks.
func (c *Catalog) publish() {
	v := &snapshot{blocks: make(map[string][]*block.Meta, len(c.tenants)), tempo: map[blockKey]*block.Meta{}, traces: map[string][]tracesOf{}}
	v.complete, v.listed = map[string]time.Time{}, map[blockKey]*block.Meta{}
	v.summaries = map[string][]string{}
	if !c.listed.IsZero() {
		v.complete[""] = c.polled
	}
	alive := map[blockKey]bool{}
	for t, s := range c.tenants {
		v.complete[t] = s.complete
		if len(s.blocks) > 0 {
			v.blocks[t], v.traces[t], v.summaries[t] = s.blocks, s.traces, s.summaries
		}
		for _, m := range s.blocks {
			alive[blockKey{t, m.ID}], v.listed[blockKey{t, m.ID}] = true, m
			if m.Format != "" {
				v.tempo[blockKey{t, m.ID}] = m
			}
		}
	}
	c.snapshot.Store(v)
	c.open.removeDeleted(alive)
	c.m.update(c.tenants, c.cfg.Now())
}
