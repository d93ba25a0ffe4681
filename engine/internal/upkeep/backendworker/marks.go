package backendworker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/panics"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

const (
	// concurrentExams is the number of blocks that are examined at once.
	concurrentExams = 8
	// pinSkew covers the time between the lookup of a trace and the writing of its pin.
	pinSkew = 10 * time.Minute
)

// marksWorker rewrites the blocks that have deleted traces, and adds late spans to pins.
type marksWorker struct {
	*workplace
	merges  *mergeWorker   // a rewrite is a merge of one block
	pinning slowlock.Mutex // held while spans are added to a pin

	// These belong to ApplyMarks.
	dirty           map[string]map[block.ID]bool // the blocks that are known to have deleted traces, by tenant
	refusalsExpired map[string]time.Time         // when the refusals of each tenant were last listed
}

func (w *marksWorker) marksLoop(ctx context.Context) {
	for clock.Sleep(ctx, w.cfg.Every) == nil {
		if err := w.ApplyMarks(ctx); err != nil && ctx.Err() == nil {
			w.m.errors.Inc()
			w.log.Warn("applying deletions and pins failed, retrying", "err", err, "retry_in", w.cfg.Every)
		}
	}
}

// ApplyMarks examines the new blocks of the tenants that this worker owns: it adds their spans to pins, and rewrites those
// with deleted traces. It tries each tenant and returns the joined errors. Calls must not overlap.
func (w *marksWorker) ApplyMarks(ctx context.Context) error {
	if w.cfg.Marks == nil || w.listedBefore(time.Unix(0, 0)) {
		return nil
	}
	var errs []error
	owned := slices.DeleteFunc(w.cfg.Marks.Tenants(), func(t string) bool { return !w.ownsIndex(t) })
	for t := range w.dirty {
		if !slices.Contains(owned, t) {
			delete(w.dirty, t)
			w.m.pendingDeletions.DeleteLabelValues(t)
		}
	}
	for _, t := range owned {
		if err := w.applyMarks(ctx, t); err != nil {
			errs = append(errs, fmt.Errorf("tenant %s: %w", t, err))
		}
	}
	return errors.Join(errs...)
}

func (w *marksWorker) applyMarks(ctx context.Context, tenantID string) error {
	h := w.tenantBlocks(tenantID)
	if h.ReadError != nil {
		return h.ReadError
	}
	marks, err := w.cfg.Marks.Polled(ctx, tenantID)
	if err == nil && slices.ContainsFunc(h.Blocks, func(b catalog.StoredBlock) bool { return !marks.IsClean(b.Meta.ID) }) {
		marks, err = w.cfg.Marks.Current(ctx, tenantID) // a new block may have spans of a pin that is newer than the poll
	}
	if err != nil {
		return err
	}
	if w.clockAhead.Load() { // deletions would expire early; the maintenance reports it
		return nil
	}
	now := w.cfg.Now()
	w.expireRefusals(ctx, tenantID, marks, now)
	if len(marks.Deletions) == 0 && len(marks.Pins) == 0 {
		w.m.pendingDeletions.DeleteLabelValues(tenantID)
		return w.cfg.Marks.Tidy(ctx, tenantID, marks, now, time.Time{})
	}
	progress, failed := w.examineAll(ctx, tenantID, h, marks)
	w.m.pendingDeletions.WithLabelValues(tenantID).Set(float64(progress.Pending))
	rules, _ := w.tenantConfig(tenantID)
	var expired time.Time
	if progress.Pending == 0 && rules.Retention > 0 { // spans that return later than that are beyond the retention
		expired = now.Add(-rules.Retention - rules.Remember)
	}
	return errors.Join(failed,
		w.cfg.Marks.SaveProgress(ctx, tenantID, marks, progress),
		w.cfg.Marks.Tidy(ctx, tenantID, marks, now, expired),
		w.rewriteAll(ctx, tenantID, marks, rules))
}

// expireRefusals removes the refusals of expired traces, at most once an hour, because it lists them all.
func (w *marksWorker) expireRefusals(ctx context.Context, tenantID string, marks *tracemarks.Marks, now time.Time) {
	rules, _ := w.tenantConfig(tenantID)
	if !marks.HasRefusals() || rules.Retention <= 0 || now.Sub(w.refusalsExpired[tenantID]) < time.Hour {
		return
	}
	// A refusal stays for as long as a block may have spans of its trace. The oldest block tells that by no clock of
	// this machine.
	before := now.Add(-rules.Retention)
	for _, m := range w.tenantBlocks(tenantID).Metas() {
		if m.Start.Before(before) {
			before = m.Start
		}
	}
	w.refusalsExpired[tenantID] = now
	if err := w.cfg.Marks.ExpireRefusals(ctx, tenantID, marks, before.Add(-rules.Remember)); err != nil {
		w.log.Warn("cannot remove the refusals of expired traces, retrying", "tenant", tenantID, "err", err)
	}
}

// examineAll examines every block, also those that are replaced or expired but still stored. It updates w.dirty.
func (w *marksWorker) examineAll(
	ctx context.Context, tenantID string, h *catalog.TenantBlocks, marks *tracemarks.Marks,
) (tracemarks.Progress, error) {
	var p tracemarks.Progress
	for _, d := range marks.Deletions {
		p.Deletions = append(p.Deletions, d.ID)
	}
	found, errs := make([]bool, len(h.Blocks)), make([]error, len(h.Blocks))
	known := w.dirty[tenantID]
	var group errgroup.Group
	group.SetLimit(concurrentExams)
	for i, b := range h.Blocks {
		if found[i] = known[b.Meta.ID] && len(marks.Deletions) > 0; !found[i] {
			group.Go(func() error {
				found[i], errs[i] = w.examine(ctx, b, marks)
				return nil
			})
		}
	}
	_ = group.Wait() // the errors are in errs
	dirty := map[block.ID]bool{}
	var first error
	for i, b := range h.Blocks {
		switch {
		case errs[i] != nil:
			p.Pending++
			if first == nil && !errors.Is(errs[i], bucket.ErrNotFound) { // else it was removed after the last scan
				first = fmt.Errorf("examine block %s: %w", b.Meta.ID, errs[i])
			}
		case found[i]:
			p.Pending++
			dirty[b.Meta.ID] = true
		default:
			p.Clean = append(p.Clean, b.Meta.ID)
		}
	}
	if len(marks.Deletions) > 0 { // these cannot be read
		p.Pending += len(h.Damaged) + len(h.Foreign) + len(h.Compacted)
		last := marks.Deletions[len(marks.Deletions)-1].Time
		for _, u := range h.Unfinished {
			if u.Modified.Before(last) { // a later upload leaves the traces out, or is about to finish
				p.Pending++
			}
		}
	}
	w.dirty[tenantID] = dirty
	return p, first
}

// examine adds the spans of a block to their pins, and reports whether it has a deleted trace.
func (w *marksWorker) examine(
	ctx context.Context, b catalog.StoredBlock, marks *tracemarks.Marks,
) (dirty bool, err error) {
	defer panics.Recover(&err)
	deleted := marks.DeletedIn(b.Meta.ID)
	var pinned []trace.ID
	if !marks.IsClean(b.Meta.ID) {
		pinned = marks.PinnedBefore(b.Modified.Add(pinSkew)) // a later pin has copied the block's spans itself
	}
	if len(deleted) == 0 && len(pinned) == 0 {
		return false, nil
	}
	source, err := w.cfg.Open(ctx, b.Meta.Tenant, b.Meta.ID)
	if err != nil {
		return false, err
	}
	if pinned, err = tracesIn(ctx, source, pinned); err != nil {
		return false, err
	}
	for _, id := range pinned {
		otlp, partial, err := search.LookUp(ctx, []columnar.Source{source}, id)
		if err == nil && len(partial) > 0 {
			err = errors.New(partial[0].Text)
		}
		if err == nil {
			w.pinning.Lock()
			err = w.cfg.Marks.AddToPin(ctx, b.Meta.Tenant, id, otlp)
			w.pinning.Unlock()
		}
		if err != nil {
			return false, err
		}
	}
	deleted, err = tracesIn(ctx, source, deleted)
	return len(deleted) > 0, err
}

// tracesIn returns those of some traces that a source has. ids must ascend.
func tracesIn(ctx context.Context, source columnar.Source, ids []trace.ID) (found []trace.ID, err error) {
	if len(ids) == 0 {
		return nil, nil
	}
	ctx, end := readplan.Begin(ctx, readplan.All, readplan.ForTraces(source, ids), readplan.EverySegment(source))
	defer end()
	for _, segment := range source.Segments() {
		if err := columnar.EachTrace(ctx, segment, ids, func(id trace.ID, _ []uint32) { found = append(found, id) }); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// rewriteAll replaces the visible blocks with deleted traces, unless they are about to be removed or belong to a Tempo that
// may still run.
func (w *marksWorker) rewriteAll(
	ctx context.Context, tenantID string, marks *tracemarks.Marks, rules compactor.Config,
) error {
	rules.KeepExpiredTempo = false // the output would expire at once
	for id := range w.dirty[tenantID] {
		now, all := w.cfg.Now(), w.tenantBlocks(tenantID).Metas()
		visible := catalog.Visible(all)
		at := slices.IndexFunc(visible, func(m *block.Meta) bool { return m.ID == id })
		if at < 0 || visible[at].Format != "" && rules.KeepConverted || len(compactor.Expired(now, visible[at:at+1], rules)) > 0 {
			continue
		}
		job := compactor.RewriteJob(now, all, visible[at], rules)
		if !w.merges.reserve(&job, now) { // a merge reads the block, or a merge of its window has failed lately
			continue
		}
		began := time.Now()
		isOwner := func() bool { return w.ownsIndex(tenantID) }
		m, err := w.merges.replace(ctx, job, isOwner, func(dir string) (*block.Meta, error) {
			return compactor.Rewrite(ctx, w.b, job, marks.DeletedIn(id), dir)
		})
		if m != nil {
			w.log.Info("removed deleted traces from a block", "tenant", tenantID, "block", id, "by", m.ID,
				"took", time.Since(began).Round(time.Millisecond))
		}
		w.merges.finish(ctx, job, nil, err, time.Since(began))
	}
	return ctx.Err()
}
