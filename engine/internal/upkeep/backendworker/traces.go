package backendworker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/traceindex"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// traceGroup is a trace index with its blocks.
type traceGroup struct {
	id     string
	blocks []block.ID // "" for those that are gone
}

const (
	// minIndexed is the number of blocks that are worth a trace index.
	minIndexed = 16
	maxIndexed = 512
	// traceCache bounds the memory for decoded trace ids while an index is built.
	traceCache = 64 << 20
)

// indexWorker writes the trace indexes of the tenants that this worker owns.
type indexWorker struct {
	*workplace
	tracesMu sync.Mutex
	traces   map[string][]traceGroup // by tenant, once its index was read
}

// traceGroups returns the trace indexes of a tenant, at first those that an earlier owner of the tenant has built.
func (w *indexWorker) traceGroups(ctx context.Context, tenantID string) ([]traceGroup, error) {
	w.tracesMu.Lock()
	groups, ok := w.traces[tenantID]
	w.tracesMu.Unlock()
	if ok {
		return groups, nil
	}
	x, err := catalog.ReadIndex(ctx, w.b, tenantID)
	if err != nil && !errors.Is(err, bucket.ErrNotFound) && !errors.Is(err, catalog.ErrUnusable) {
		return nil, err
	}
	groups = []traceGroup{} // also without a usable index: trace indexes are built anew then
	if err == nil {
		for i := range x.Traces {
			groups = append(groups, traceGroup{x.Traces[i].ID, x.Indexed(&x.Traces[i])})
		}
	}
	w.tracesMu.Lock()
	defer w.tracesMu.Unlock()
	if _, ok := w.traces[tenantID]; !ok { // otherwise another caller was faster
		w.traces[tenantID] = groups
	}
	return w.traces[tenantID], nil
}

func (w *indexWorker) forgetTraces(tenantID string) {
	w.tracesMu.Lock()
	defer w.tracesMu.Unlock()
	delete(w.traces, tenantID)
}

// traceLoop builds trace indexes until ctx ends.
func (w *indexWorker) traceLoop(ctx context.Context) {
	tick := time.NewTicker(w.cfg.Every)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		for _, t := range w.tenants() {
			if !w.ownsIndex(t) {
				continue
			}
			if err := w.IndexTraces(ctx, t); err != nil && ctx.Err() == nil {
				w.log.Warn("cannot build a trace index, retrying", "tenant", t, "err", err)
			}
		}
	}
}

// IndexTraces builds a trace index if enough blocks of a tenant are in none and will not be merged soon.
func (w *indexWorker) IndexTraces(ctx context.Context, tenantID string) error {
	groups, err := w.traceGroups(ctx, tenantID)
	if err != nil {
		return err
	}
	now, visible := w.cfg.Now(), w.tenantBlocks(tenantID).Visible()
	rules, merge := w.tenantConfig(tenantID)
	plan := func() []compactor.Job {
		if !merge {
			return nil
		}
		return compactor.Plan(now, visible, rules)
	}
	members, kept := chooseIndexed(now, visible, groups, rules, plan)
	if len(members) == 0 {
		return nil
	}
	g, err := w.buildTraceIndex(ctx, tenantID, members)
	if err != nil {
		return err
	}
	kept = append(kept, g)
	w.tracesMu.Lock()
	if _, ok := w.traces[tenantID]; ok { // this worker still owns the tenant
		w.traces[tenantID] = kept
	}
	w.tracesMu.Unlock()
	w.log.Info("built a trace index", "tenant", tenantID, "blocks", len(members), "indexes", len(kept))
	return w.removeTraceIndexes(ctx, tenantID, kept, w.readerDelay())
}

// chooseIndexed returns the blocks of the next trace index, and the indexes that stay beside it. An index absorbs those
// that are no larger, so that their number grows logarithmically with the blocks until they are full.
func chooseIndexed(now time.Time, visible []*block.Meta, groups []traceGroup, rules compactor.Config, plan func() []compactor.Job) (members []*block.Meta, kept []traceGroup) {
	left := map[block.ID]*block.Meta{}
	for _, m := range visible {
		if m.DataBytes > 0 && m.Format == "" {
			left[m.ID] = m
		}
	}
	present := make([][]*block.Meta, len(groups)) // of each group
	for i, g := range groups {
		for _, id := range g.blocks {
			if m := left[id]; m != nil {
				present[i] = append(present[i], m)
				delete(left, id)
			}
		}
	}
	for _, m := range visible {
		if left[m.ID] != nil && (m.Spans >= rules.MaxSpans/2 || now.Sub(m.Latest()) > 2*rules.Window) {
			members = append(members, m)
		}
	}
	if len(members) >= minIndexed {
		members = withoutInputs(members, plan())
	}
	if len(members) < minIndexed {
		return nil, nil
	}
	members = members[max(0, len(members)-maxIndexed):] // the oldest
	for i, g := range groups {
		switch n := len(present[i]); {
		case n == 0:
		case n <= len(members) && n+len(members) <= maxIndexed:
			members = append(members, present[i]...)
		default:
			kept = append(kept, g)
		}
	}
	return members, kept
}

// withoutInputs returns the blocks that no job merges.
func withoutInputs(blocks []*block.Meta, jobs []compactor.Job) []*block.Meta {
	merging := inputsOf(jobs)
	return slices.DeleteFunc(blocks, func(m *block.Meta) bool { return merging[m.ID] })
}

func inputsOf(jobs []compactor.Job) map[block.ID]bool {
	merging := map[block.ID]bool{}
	for _, job := range jobs {
		for _, m := range job.Inputs {
			merging[m.ID] = true
		}
	}
	return merging
}

// buildTraceIndex writes the trace index of some blocks to the bucket.
func (w *indexWorker) buildTraceIndex(
	ctx context.Context, tenantID string, members []*block.Meta,
) (g traceGroup, err error) {
	dir, err := os.MkdirTemp(w.cfg.Dir, scratchPrefix+"traces-*")
	if err != nil {
		return g, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	var traces int64
	for _, m := range members {
		traces += m.Traces
	}
	b, cache := traceindex.NewBuilder(dir, traces/int64(len(members))), block.NewCache(traceCache)
	for _, m := range members {
		ids, err := tracesOf(ctx, cmp.Or(w.cfg.Reads, w.b), cache, m)
		if err == nil {
			err = b.Add(ids)
		}
		if err != nil {
			return g, fmt.Errorf("trace index: %w", err)
		}
		g.blocks = append(g.blocks, m.ID)
	}
	g.id = uuid.NewString()
	file := filepath.Join(dir, "index")
	if err := b.Write(file); err != nil {
		return g, fmt.Errorf("trace index: %w", err)
	}
	f, err := os.Open(file)
	if err != nil {
		return g, err
	}
	defer f.Close() //nolint:errcheck // only read
	return g, w.b.Put(ctx, catalog.TraceIndexPrefix+tenantID+"/"+g.id, f, -1)
}

// tracesOf returns the ids of all traces of a block.
func tracesOf(ctx context.Context, b bucket.Bucket, cache *block.Cache, m *block.Meta) ([]trace.ID, error) {
	open, err := block.Open(ctx, b, m.Tenant, m.ID, block.OpenOptions{FewReads: true, Cache: cache})
	defer cache.Forget(m.ID)
	if err != nil {
		return nil, err
	}
	ctx, end := readplan.Begin(ctx, readplan.All, readplan.Needs{Traces: true}, readplan.EverySegment(open))
	defer end()
	ids := make([]trace.ID, 0, m.Traces)
	for _, s := range open.Segments() {
		t, err := s.Traces(ctx)
		if err != nil {
			return nil, err
		}
		ids = append(ids, t.IDs...)
	}
	return ids, nil
}

// removeTraceIndexes removes the trace indexes of a tenant except some, once they are old enough.
func (w *indexWorker) removeTraceIndexes(
	ctx context.Context, tenantID string, except []traceGroup, age time.Duration,
) error {
	var old []string
	err := w.b.List(ctx, catalog.TraceIndexPrefix+tenantID+"/", func(o bucket.Object) error {
		used := slices.ContainsFunc(except, func(g traceGroup) bool { return strings.HasSuffix(o.Name, "/"+g.id) })
		if !used && w.cfg.Now().Sub(o.Modified) >= age {
			old = append(old, o.Name)
		}
		return nil
	})
	for _, name := range old {
		err = errors.Join(err, w.b.Delete(ctx, name))
	}
	return err
}
