package backendworker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/engine/internal/upkeep/elsewhere"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// proof locates the spans of a replaced block. It keeps a block from being compared in every cycle while it
// cannot be removed.
type proof struct {
	at     time.Time
	in     []block.ID // visible blocks that together have all its spans
	damage error      // why the block itself cannot be read
}

// cleanup removes the replaced blocks of a tenant in one cycle.
//
// A block goes only when each of its spans is in a visible block whose pages have been read, or is deleted. Being
// replaced is not enough, because a settled block leaves spans to its neighbours, and a neighbour can be damaged or
// lost afterwards. The worker then writes these spans to a new block before it removes their last other copy.
type cleanup struct {
	w       *maintenanceWorker
	t       *ownedTenant
	now     time.Time
	stored  []*block.Meta
	visible []*block.Meta
	finder  elsewhere.Finder
}

// removeReplaced removes blocks that were replaced long enough ago. Comparisons can take long, and the indexes wait for
// them, so the next cycle continues if they take more than its interval.
func (w *maintenanceWorker) removeReplaced(
	ctx context.Context, t *ownedTenant, now time.Time, h *catalog.TenantBlocks, rules compactor.Config,
) error {
	clear(t.verified) // a block that was sound in an earlier cycle may be lost by now
	maps.DeleteFunc(t.pageChecks, func(_ block.ID, c pageCheck) bool { return now.Sub(c.at) >= recheckPages })
	maps.DeleteFunc(t.proofs, func(_ block.ID, p proof) bool { return now.Sub(p.at) >= recheckPages })
	lists, began := compactor.Replaced(now, h.Blocks, rules), time.Now()
	if len(lists) == 0 {
		return nil
	}
	c := &cleanup{w: w, t: t, now: now, stored: h.Metas(), visible: catalog.Visible(h.Metas())}
	c.finder = elsewhere.Finder{Bucket: w.backgroundReads(), IsSound: c.isSound}
	var errs []error
	for i := 0; i < len(lists) && (i == 0 || time.Since(began) < w.cfg.Every); i++ {
		errs = append(errs, c.removeInOrder(ctx, lists[i], h))
	}
	return errors.Join(errs...)
}

// removeInOrder stops at the first block that has to stay.
func (c *cleanup) removeInOrder(ctx context.Context, list []compactor.Removal, h *catalog.TenantBlocks) (err error) {
	defer panics.Recover(&err)
	for _, r := range list {
		if ok, err := c.w.verify(ctx, c.t, c.now, r.By, h); !ok || err != nil {
			return err
		}
		p, err := c.prove(ctx, c.stored[slices.IndexFunc(c.stored, hasID(r.ID))])
		if err != nil || p.damage != nil {
			return err
		}
		more := []any{"by", r.By}
		if others := slices.DeleteFunc(slices.Clone(p.in), func(id block.ID) bool { return id == r.By }); len(others) > 0 {
			more = append(more, "and", others)
		}
		if err := c.w.remove(ctx, c.t.id, r.ID, "replaced", more...); err != nil {
			return err
		}
	}
	return nil
}

func hasID(id block.ID) func(*block.Meta) bool { return func(m *block.Meta) bool { return m.ID == id } }

// prove makes sure that visible blocks have the spans of a hidden one, unless that block cannot be read.
//
// Replicas upload each span three times, and several merges follow before the last one settles. Only the inputs of
// that last merge are compared: an earlier block is in the output of its own merge, whose proof it takes over.
func (c *cleanup) prove(ctx context.Context, m *block.Meta) (proof, error) {
	if p, ok := c.t.proofs[m.ID]; ok && c.holds(ctx, p) {
		return p, nil
	}
	var outputs []*block.Meta
	for _, o := range c.stored {
		if elsewhere.IsMergedInto(m, o) && !slices.Contains(c.visible, o) {
			if p, err := c.prove(ctx, o); err != nil {
				return p, err
			} else if p.damage == nil {
				outputs = append(outputs, o)
			}
		}
	}
	p, err := c.locate(ctx, m, outputs)
	if damage, ok := errors.AsType[*block.CorruptError](err); ok && damage.Block == m.ID {
		c.w.log.Error("replaced block is damaged, and stays because its spans cannot be compared with other blocks",
			"tenant", c.t.id, "block", m.ID, "err", err)
		p, err = proof{at: c.now, damage: err}, nil
	}
	if err == nil {
		c.t.proofs[m.ID] = p
	}
	return p, err
}

// holds reports whether the blocks that a proof names are still visible and sound.
func (c *cleanup) holds(ctx context.Context, p proof) bool {
	return !slices.ContainsFunc(p.in, func(id block.ID) bool {
		at := slices.IndexFunc(c.visible, hasID(id))
		if at < 0 {
			return true
		}
		ok, _ := c.isSound(ctx, c.visible[at]) // the comparison that follows reports an error
		return !ok
	})
}

// locate finds the spans of a block in the visible blocks and in some hidden ones that have a proof. It saves those
// that it does not find.
func (c *cleanup) locate(ctx context.Context, m *block.Meta, proven []*block.Meta) (proof, error) {
	others := elsewhere.Others{Kept: slices.Concat(proven, c.visible)}
	found, err := c.finder.Find(ctx, c.finder.Bucket, m, others)
	if err == nil && !found.All {
		err = c.skipDeleted(ctx, found)
	}
	if err != nil {
		return proof{}, err
	}
	p := proof{at: c.now}
	for _, id := range found.In {
		if slices.ContainsFunc(proven, hasID(id)) {
			p.in = append(p.in, c.t.proofs[id].in...)
		} else {
			p.in = append(p.in, id)
		}
	}
	if !found.All {
		saved, err := c.save(ctx, found)
		if err != nil {
			return p, fmt.Errorf("save the spans that only the replaced block %s has: %w", m.ID, err)
		}
		c.w.log.Warn("a replaced block had the last copy of some spans, because another block is damaged or gone; "+
			"they are now in a new block", "tenant", c.t.id, "block", m.ID, "spans", saved.Spans, "new_block", saved.ID)
		p.in = append(p.in, saved.ID)
	}
	return p, nil
}

// skipDeleted keeps deleted traces out of a new block. It reads the deletions anew, because the rewrite that has left
// them out may be later than the last poll of this process.
func (c *cleanup) skipDeleted(ctx context.Context, found *elsewhere.Result) error {
	if c.w.cfg.Marks == nil {
		return nil
	}
	marks, err := c.w.cfg.Marks.Current(ctx, c.t.id)
	if err != nil {
		return err
	}
	return found.Without(ctx, marks.Deleted())
}

// save writes spans to a new block, and reads that back.
func (c *cleanup) save(ctx context.Context, lacking *elsewhere.Result) (*block.Meta, error) {
	id, err := block.NewID()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(c.w.cfg.Dir, scratchPrefix)
	if err != nil {
		return nil, err
	}
	m, err := lacking.Write(ctx, c.w.b, id, dir, c.w.cfg.Now())
	if err != nil {
		return nil, err
	}
	if err := c.w.readWhole(ctx, c.t, c.now, id); err != nil {
		return nil, err
	}
	c.visible = append(c.visible, m)
	return m, c.w.scanTenants(ctx, c.t.id)[c.t.id]
}

// isSound reports whether a block can be relied on. A hidden block is offered only if it has a proof, and blocks of
// Tempo have no checksums to compare.
func (c *cleanup) isSound(ctx context.Context, m *block.Meta) (bool, error) {
	if m.Format != "" || !slices.Contains(c.visible, m) {
		return true, nil
	}
	err := c.w.readWhole(ctx, c.t, c.now, m.ID)
	if isLost(err) {
		return false, nil
	}
	return err == nil, err
}

// isLost reports whether an error says that a block is damaged or gone.
func isLost(err error) bool {
	_, isDamage := errors.AsType[*block.CorruptError](err)
	return isDamage || errors.Is(err, bucket.ErrNotFound)
}
