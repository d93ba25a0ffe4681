package catalog

import (
	"context"
	"errors"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// SummariesIn returns the names of the summaries that lie in the folders of some blocks.
func (h *TenantBlocks) SummariesIn(blocks []*block.Meta) []string {
	hosts := make(map[block.ID]bool, len(blocks))
	for _, m := range blocks {
		hosts[m.ID] = true
	}
	return slices.DeleteFunc(slices.Clone(h.Summaries), func(text string) bool {
		name, ok := summary.ParseName(text)
		return !ok || !hosts[name.Host]
	})
}

// Summaries returns the names of a tenant's summaries. Some may be outdated or gone.
func (c *Catalog) Summaries(tenantID string) []string { return c.snapshot.Load().summaries[tenantID] }

const summaryHeaders columnar.ResultKind[*summary.Summary] = "summary"

// OpenSummary returns a summary, also one that no poll has listed yet.
func (c *Catalog) OpenSummary(ctx context.Context, tenantID string, name summary.Name) (*summary.Summary, error) {
	o := summaryObject{c, tenantID + "/" + name.String()}
	slot := summaryHeaders.In(o)
	if s, ok := slot.Get(); ok {
		return s, nil
	}
	s, err := summary.Open(ctx, name, o)
	if err == nil {
		slot.Put(ctx, s, int(s.Size))
	}
	return s, err
}

// SummaryFailed counts a summary that a query could not read, and drops its bytes from the caches if they are damaged.
func (c *Catalog) SummaryFailed(tenantID string, name summary.Name, err error) {
	if errors.Is(err, bucket.ErrNotFound) { // it was replaced after the last poll
		return
	}
	c.m.summaryErrors.Inc()
	c.log.Debug(
		"cannot read a summary, scanning the blocks of that hour instead", "tenant", tenantID, "summary", name, "err", err)
	if errors.Is(err, summary.ErrDamaged) {
		rangecache.For(c.cfg.Reads, false).Forget(block.Path(tenantID, name.Host))
	}
}

// CountSpans counts the spans of a metrics query, by what has answered for them.
func (c *Catalog) CountSpans(summarized, scanned int64) {
	c.m.spans.WithLabelValues("summary").Add(float64(summarized))
	c.m.spans.WithLabelValues("scan").Add(float64(scanned))
}

// summaryObject reads a summary through the caches of the blocks.
type summaryObject struct {
	c    *Catalog
	name string
}

func (o summaryObject) Read(ctx context.Context, from, to int64) ([]byte, error) {
	want := rangecache.Range{Name: o.name, Start: from, End: to}
	return rangecache.For(o.c.cfg.Reads, false).Fetch(ctx, want, new([]byte))
}

func (o summaryObject) Recall(key string) any { return o.c.cache.RecallResult(o.name, 0, key) }

func (o summaryObject) Remember(key string, value any, size int64) {
	o.c.cache.RememberResult(o.name, 0, key, value, size)
}
