package backendworker

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/pause"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/panics"
)

const (
	// A summary may take a fiftieth of the bytes of its spans, or smallSummary if that is more.
	summaryShare = 50
	smallSummary = 96 << 10
	maxSummary   = 64 << 20
	// summaryCache bounds each of the decoded columns, the fetched ranges and those that are read ahead.
	summaryCache = 16 << 20
	// verifyEvery is the least time between two checks of a summary for damage.
	verifyEvery = 24 * time.Hour
)

// summaryState spares a worker repeated work on the summaries of a tenant. Nothing is lost with it.
type summaryState struct {
	extents map[block.ID]summary.Extent
	checked map[summary.Name]summaryCheck
	failed  map[summary.Hour]summaryCheck
	late    map[summary.Hour]*lateSpans
}

// summaryCheck has the digest of the blocks of an hour, and the time of the last check or of the next attempt.
type summaryCheck struct {
	blocks uint64
	at     time.Time
}

// summaryWorker writes the summaries of the tenants that this worker owns.
type summaryWorker struct {
	*workplace
	merges        *mergeWorker             // tells which blocks are about to be replaced
	summaries     map[string]*summaryState // by tenant; belongs to summarize
	minSummarized int64
}

func (w *summaryWorker) summaryLoop(ctx context.Context) {
	for wait := w.cfg.Every; clock.Sleep(ctx, wait) == nil; {
		more, err := w.summarize(ctx)
		wait = w.cfg.Every
		if err != nil && ctx.Err() == nil {
			w.log.Warn("cannot update summaries, so queries scan the blocks of those hours; retrying", "err", err)
		} else if more {
			wait /= 10
		}
	}
}

// summarize removes the outdated summaries of the tenants that this worker owns, and builds missing ones, newest
// first. It spends about one cycle on a tenant, and reports whether one has more to build. Calls must not overlap.
func (w *summaryWorker) summarize(ctx context.Context) (more bool, err error) {
	before, verifies := w.summaries, true
	w.summaries = map[string]*summaryState{}
	for _, t := range w.tenants() {
		if !w.ownsIndex(t) {
			continue
		}
		w.summaries[t] = cmp.Or(before[t], &summaryState{
			map[block.ID]summary.Extent{}, map[summary.Name]summaryCheck{}, map[summary.Hour]summaryCheck{},
			map[summary.Hour]*lateSpans{},
		})
		s := &summarizer{summaryState: w.summaries[t], w: w, tenant: t, now: w.cfg.Now(), verifies: verifies}
		failure := s.run(ctx)
		if s.changed {
			failure = errors.Join(failure, w.scanTenants(ctx, t)[t])
		}
		if failure != nil {
			err = errors.Join(err, fmt.Errorf("tenant %s: %w", t, failure))
		}
		more, verifies = more || s.more, s.verifies
	}
	return more, err
}

// summarizer is one pass over the summaries of a tenant.
type summarizer struct {
	*summaryState
	w      *summaryWorker
	tenant string
	now    time.Time
	cache  *block.Cache
	reads  bucket.Bucket

	verifies      bool // no summary was read only to check it in this cycle
	changed, more bool
}

func (s *summarizer) run(ctx context.Context) error {
	h := s.w.tenantBlocks(s.tenant)
	if h.ReadError != nil {
		return nil // the maintenance reports it
	}
	rules, merges := s.w.tenantConfig(s.tenant)
	visible := h.Visible()
	hours := blocksByHour(s.now, visible, rules)
	s.forget(visible, hours)
	errs := []error{s.removeOutdated(ctx, h.Summaries, hours)}
	for _, due := range s.dueHours(hours, rules, merges) {
		last, ok := s.failed[due.hour]
		if ok && last.blocks == due.digest() && s.now.Before(last.at) {
			continue
		}
		s.more = s.changed && s.w.cfg.Now().Sub(s.now) > s.w.cfg.Every
		if s.more || ctx.Err() != nil || s.w.mergeBytes() <= 0 {
			break
		}
		if err := s.build(ctx, due); err != nil {
			wait := minBackoff
			if ok {
				wait = maxBackoff
			}
			s.failed[due.hour], errs = summaryCheck{due.digest(), s.now.Add(wait)}, append(errs, err)
			break // the bucket may be down; the next pass continues with the other hours
		}
		delete(s.failed, due.hour)
		s.noteSummarized(due)
	}
	return errors.Join(errs...)
}

// forget drops what it knows of blocks and hours that are gone.
func (s *summarizer) forget(visible []*block.Meta, hours map[summary.Hour]*hourBlocks) {
	extents := make(map[block.ID]summary.Extent, len(s.extents))
	for _, m := range visible {
		if x, ok := s.extents[m.ID]; ok {
			extents[m.ID] = x
		}
	}
	s.extents = extents
	maps.DeleteFunc(s.failed, func(h summary.Hour, _ summaryCheck) bool { return hours[h] == nil })
	maps.DeleteFunc(s.late, func(h summary.Hour, _ *lateSpans) bool { return hours[h] == nil })
	maps.DeleteFunc(s.checked, func(n summary.Name, _ summaryCheck) bool { return !hours[n.Hour].has(n.Host) })
}

// removeOutdated leaves at most one summary for each hour, and marks those hours. It need not wait for readers, who
// scan what they cannot find. The names and IDs of a deleted trace thus go as soon as its block is rewritten.
func (s *summarizer) removeOutdated(ctx context.Context, stored []string, hours map[summary.Hour]*hourBlocks) error {
	var first error
	for _, text := range stored {
		name, ok := summary.ParseName(text)
		if !ok { // of a later release
			continue
		}
		if b := hours[name.Hour]; b.has(name.Host) && !b.summarized {
			current, err := s.isCurrent(ctx, name, b)
			b.summarized, first = current || err != nil, cmp.Or(first, err)
			if b.summarized {
				s.noteSummarized(b)
				continue
			}
		}
		s.changed = true
		delete(s.checked, name)
		first = cmp.Or(first, s.w.b.Delete(ctx, s.tenant+"/"+text))
	}
	return first
}

// isCurrent reports whether a summary is sound and was built from the blocks that touch its hour.
func (s *summarizer) isCurrent(ctx context.Context, name summary.Name, b *hourBlocks) (_ bool, err error) {
	defer panics.Recover(&err)
	last, digest := s.checked[name], b.digest()
	if digest == cmp.Or(last.blocks, name.Blocks) {
		if !s.verifies || s.now.Sub(last.at) < verifyEvery {
			return true, nil
		}
		s.verifies = false
	}
	stored, err := s.read(ctx, name)
	switch {
	case errors.Is(err, summary.ErrDamaged):
		s.w.log.Warn("summary is damaged, building it again", "tenant", s.tenant, "summary", name)
		return false, nil
	case errors.Is(err, bucket.ErrNotFound):
		return false, nil
	case err != nil:
		return false, err
	}
	maps.Copy(s.extents, stored.Blocks)
	for id, x := range stored.Blocks {
		if x.Hours.Has(b.hour) && !b.has(id) {
			return false, nil
		}
	}
	for _, m := range b.blocks {
		if _, ok := stored.Blocks[m.ID]; !ok {
			if added, err := s.open(ctx, m, -1); err != nil || added.Extent.Hours.Has(b.hour) {
				return false, err
			}
		}
	}
	s.checked[name] = summaryCheck{digest, s.now}
	return true, nil
}

// read reads and verifies a whole summary, past the caches.
func (s *summarizer) read(ctx context.Context, name summary.Name) (*summary.Summary, error) {
	data, err := bucket.ReadAll(ctx, s.w.b, s.tenant+"/"+name.String(), 2*maxSummary)
	if err != nil {
		return nil, err
	}
	stored, err := summary.Open(ctx, name, summary.Bytes(data))
	if err != nil {
		return nil, err
	}
	return stored, stored.Verify(ctx)
}

// open returns a block with its extent. It may lack its source unless it touches the hour.
func (s *summarizer) open(ctx context.Context, m *block.Meta, h summary.Hour) (summary.Block, error) {
	extent, known := s.extents[m.ID]
	if known && !extent.Hours.Has(h) {
		return summary.Block{ID: m.ID, Extent: extent}, nil
	}
	if s.cache == nil {
		s.cache, s.reads = block.NewCache(summaryCache), s.w.backgroundReads()
	}
	options := block.OpenOptions{FewReads: s.w.cfg.Reads != nil, Cache: s.cache}
	source, err := block.Open(ctx, s.reads, m.Tenant, m.ID, options)
	if err == nil && !known {
		extent, err = summary.Survey(ctx, source.Segments())
	}
	if err != nil {
		return summary.Block{}, fmt.Errorf("block %s: %w", m.ID, err)
	}
	s.extents[m.ID] = extent
	return summary.Block{ID: m.ID, Extent: extent, Source: source}, nil
}

func (s *summarizer) build(ctx context.Context, b *hourBlocks) (err error) {
	defer panics.Recover(&err)
	began, inputs := time.Now(), make([]summary.Block, len(b.blocks))
	var size, spans int64
	for i, m := range b.blocks {
		if inputs[i], err = s.open(ctx, m, b.hour); err != nil {
			return err
		}
		size, spans = size+m.Bytes(), spans+m.Spans
	}
	name, data, err := summary.Build(ctx, b.hour, inputs, func(n int64) int {
		return int(min(max(size/spans*n/summaryShare, smallSummary), maxSummary))
	}, pause.Point)
	if err != nil {
		return err
	}
	s.changed = true
	if err := s.w.b.Put(ctx, s.tenant+"/"+name.String(), bytes.NewReader(data), int64(len(data))); err != nil {
		return err
	}
	s.checked[name] = summaryCheck{name.Blocks, s.now}
	s.w.log.Info("built a summary", "tenant", s.tenant, "hour", time.Unix(0, b.hour.Start()).UTC(),
		"blocks", len(inputs), "bytes", len(data), "took", time.Since(began).Round(time.Millisecond))
	return nil
}
