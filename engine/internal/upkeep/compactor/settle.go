package compactor

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/pause"
)

// Settle is [Merge] for a job of [PlanSettling]. It reads the neighbours through reads, which may be b.
// Complete its output with [Job.Inherit].
func Settle(ctx context.Context, b, reads bucket.Bucket, job Job, dir string) (m *block.Meta, err error) {
	scratch := copies{dir: inputsDir(dir)}
	defer func() {
		if err = errors.Join(err, scratch.remove()); err != nil {
			err = fmt.Errorf("settle blocks of tenant %s: %w", job.Tenant, err)
		}
	}()
	inputs, err := scratch.open(ctx, b, job.Tenant, job.Inputs)
	if err != nil {
		return nil, err
	}
	c := comparison{b: b, reads: reads, job: job, inputs: inputs, dropped: columnar.Hidden{}}
	neighbours := job.Settling.Neighbours()
	shared := make([]columnar.Hidden, len(neighbours))
	for i, n := range neighbours {
		if shared[i], err = c.compare(ctx, n); err != nil {
			return nil, err
		}
	}
	for i, in := range inputs {
		if inputs[i], err = c.trim(ctx, in, &scratch); err != nil {
			return nil, err
		}
	}
	m, err = mergeOpen(ctx, job.Tenant, inputs, dir, block.MergeOptions{})
	if err != nil {
		return nil, err
	}
	m.Replaces, m.Settled = job.Replaces, true
	for i, n := range neighbours {
		if c.dropsAll(shared[i]) {
			m.DisjointFrom = append(m.DisjointFrom, n.ID)
		} else {
			m.SharesWith = append(m.SharesWith, n.ID)
		}
	}
	return m, nil
}

// comparison finds the rows that the output of a job leaves out.
type comparison struct {
	b, reads bucket.Bucket
	job      Job
	inputs   []*block.Block
	dropped  columnar.Hidden
}

// compare drops the rows of the inputs that a neighbour keeps, and returns the other rows whose spans it has.
func (c *comparison) compare(ctx context.Context, n *block.Meta) (columnar.Hidden, error) {
	neighbour, err := block.Open(ctx, c.reads, n.Tenant, n.ID, block.OpenOptions{FewReads: true})
	if err != nil {
		return nil, err
	}
	shared, reliedOn := columnar.Hidden{}, false
	for _, p := range c.job.Settling.pairs {
		if p.neighbour != n {
			continue
		}
		if err := pause.Point(ctx); err != nil {
			return nil, err
		}
		found, err := dedup.Copies(ctx, c.inputs[slices.Index(c.job.Inputs, p.input)], neighbour)
		if err != nil {
			return nil, err
		}
		for segment, rows := range found {
			if !p.keeps {
				shared[segment] = rows
				continue
			}
			if before := c.dropped[segment]; before != nil {
				rows.Or(before)
			}
			c.dropped[segment], reliedOn = rows, true
		}
	}
	if reliedOn { // it will have the only copy, and the comparison has read few of its pages
		err = neighbour.Check(ctx, c.b)
	}
	return shared, err
}

// dropsAll reports whether the output has none of some rows. It changes them.
func (c *comparison) dropsAll(some columnar.Hidden) bool {
	for segment, rows := range some {
		if dropped := c.dropped[segment]; dropped != nil {
			rows.AndNot(dropped)
		}
		if !rows.Empty() {
			return false
		}
	}
	return true
}

// trim returns an input without its dropped rows. That is written span by span: a merge would keep the resources and
// attribute names of these rows, where a later deletion of their trace would not look for them.
func (c *comparison) trim(ctx context.Context, in *block.Block, scratch *copies) (*block.Block, error) {
	if !slices.ContainsFunc(in.Segments(), func(s columnar.Segment) bool { return c.dropped[s] != nil }) {
		return in, nil
	}
	parts := filepath.Join(scratch.dir, "~parts")
	m, err := writeWithout(ctx, in, parts, scratch.dir, func(s columnar.Segment) (columnar.Bitmap, error) {
		return c.dropped[s], nil
	})
	if err = errors.Join(err, os.RemoveAll(parts)); err != nil {
		return nil, err
	}
	whole := in.Meta()
	m.Start, m.End, m.Ranges, m.Received, m.Level = whole.Start, whole.End, whole.Ranges, whole.Received, whole.Level
	m.LongSpans = whole.LongSpans
	m.Settled = true
	return block.Open(ctx, scratch, m.Tenant, m.ID, block.OpenOptions{Meta: m, Cache: block.NewCache(inputCache)})
}
