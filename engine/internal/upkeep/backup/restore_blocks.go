package backup

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/upkeep/elsewhere"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// copyBlocks copies the newest blocks that fit into a new bucket.
//
// A disk can fill although it was measured, because of a quota or another program. The restore then takes nine tenths
// of what it has stored as its room, and starts over without the oldest blocks. That leaves tempod space to start.
func (r *restore) copyBlocks(ctx context.Context) error {
	before := r.result
	for {
		fitting, rest := r.newestThatFit()
		for _, e := range rest { // an interrupted restore may have written them
			if err := r.discard(ctx, e, r.has.has); err != nil {
				return err
			}
		}
		err := r.copyAll(ctx, fitting)
		if !r.isFull(err) || len(fitting) == 0 {
			r.leaveOutForSpace(rest)
			r.noteExpired(slices.DeleteFunc(slices.Clone(fitting), func(e *entry) bool { return !r.isExpired(e) }))
			return err
		}
		r.warn(fmt.Sprintf("the disk is full earlier than expected, so the oldest blocks are left out: %v", err))
		r.has, err = list(ctx, r.to, "")
		if err != nil {
			return err
		}
		r.result, r.room.Bytes = before, min(r.room.Bytes, r.stored().Bytes)/10*9
	}
}

func (r *restore) copyAll(ctx context.Context, blocks []*entry) error {
	return inParallel(ctx, blocks, (*entry).bytes, func(ctx context.Context, e *entry) error {
		if r.has.has(e.folder() + block.MetaName) { // from an interrupted restore
			return r.count(e, e, nil)
		}
		return r.count(e, e, r.copyBlock(ctx, e))
	})
}

// count adds the outcome for a block to the result. written is nil if the destination needed nothing. A block that
// cannot be read from the copy ends no restore, because the other blocks are still worth having.
func (r *restore) count(e, written *entry, err error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if isUnreadable(err) {
		r.result.Missing = append(r.result.Missing, fmt.Sprintf("%s: %v", e, err))
		return nil
	}
	if err == nil && written != nil {
		r.result.Copied++
		r.result.Bytes += written.bytes()
	}
	if r.Progress != nil {
		r.Progress(r.result)
	}
	return err
}

// isUnreadable reports whether an object of the copy is damaged, archived, or may not be read.
func isUnreadable(err error) bool {
	failure, inCopy := errors.AsType[sourceError](err)
	return isDamage(err) || (inCopy && errors.Is(failure, bucket.ErrDenied))
}

// copyBlock copies the objects of a block, with meta.json last.
func (r *restore) copyBlock(ctx context.Context, e *entry) error {
	for _, o := range e.Objects {
		stored, _ := r.from.find(e.folder() + o.Name)
		if err := o.check(e.folder()+o.Name, objectSum{Bytes: stored.Size, Sum: o.Sum}); err != nil {
			return err
		}
		if o.Name != block.MetaName {
			continue
		}
		if _, err := readSum(ctx, r.from.b, stored.Name, o); err != nil { // it completes the block, so it is checked first
			return sourceError{err}
		}
	}
	if r.DryRun {
		return r.probe(ctx, e)
	}
	for _, o := range e.Objects {
		_, err := transfer(ctx, r.from.b, r.to, e.folder()+o.Name, o)
		if isUnreadable(err) || r.isFull(err) { // the block is given up
			isNew := func(name string) bool { return !r.Merge || !r.has.has(name) }
			return errors.Join(err, r.discard(ctx, e, isNew))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// probe reads one byte of each object of a block. A store lists an archived object like any other, and refuses to read.
func (r *restore) probe(ctx context.Context, e *entry) error {
	for _, o := range e.Objects {
		if _, err := r.from.b.ReadAt(ctx, e.folder()+o.Name, make([]byte, min(o.Bytes, 1)), 0); err != nil {
			return sourceError{err}
		}
	}
	return nil
}

// discard removes those objects of a block from the destination that this restore has written, with meta.json first.
func (r *restore) discard(ctx context.Context, e *entry, isWritten func(name string) bool) error {
	for _, o := range slices.Backward(e.Objects) {
		if name := e.folder() + o.Name; isWritten(name) && !r.DryRun {
			if err := r.to.Delete(ctx, name); err != nil {
				return err
			}
		}
	}
	return nil
}

// mergeBlocks adds the spans that an installation lacks. The blocks of replicas share spans, so it takes one block at a
// time, and compares each with those before it too.
func (r *restore) mergeBlocks(ctx context.Context) error {
	var expired, tooMany []*entry
	for _, e := range r.m.Blocks {
		var written *entry
		rest, err := r.lacking(ctx, e)
		switch {
		case err != nil || rest == nil:
		case r.isExpired(e): // the running tempod would delete it at once
			expired = append(expired, e)
		case len(tooMany) > 0 || !r.room.take(spaceOf(rest, e)):
			tooMany = append(tooMany, e)
		default:
			written, err = r.mergeBlock(ctx, e, rest)
		}
		if r.isFull(err) {
			tooMany = append(tooMany, e)
		} else if err := r.count(e, written, err); err != nil {
			return err
		}
	}
	r.leaveOutForSpace(tooMany)
	r.noteExpired(expired)
	return nil
}

// lacking returns the spans of a block that the installation lacks, or nil if there are none.
func (r *restore) lacking(ctx context.Context, e *entry) (*elsewhere.Result, error) {
	if slices.ContainsFunc(r.live, func(o *entry) bool { return !o.Damaged && o.blockKey == e.blockKey }) {
		return nil, nil
	}
	for _, o := range r.live {
		if o.Damaged && o.overlaps(e) {
			return nil, fmt.Errorf(
				"%s in the bucket may have the same spans, but %w; move that block out of the bucket first", o, errDiffers)
		}
	}
	finder := elsewhere.Finder{Bucket: r.to, IsSound: r.checkPages}
	others := elsewhere.Others{Kept: soundNear(e, r.live), Hidden: r.hidden[e.Tenant], Deleted: r.deleted[e.Tenant]}
	rest, err := finder.Find(ctx, r.from.b, e.meta(), others)
	if errors.Is(err, bucket.ErrDenied) { // by the copy, or by the installation
		return nil, errors.Join(err, r.probe(ctx, e))
	}
	if err != nil || rest.All {
		return nil, err
	}
	return rest, nil
}

// checkPages reports whether a block of the installation can be read. The spans of a damaged block are restored.
func (r *restore) checkPages(ctx context.Context, m *block.Meta) (bool, error) {
	if _, isChecked := r.isSound[m.ID]; !isChecked && m.Format == "" {
		open, err := block.Open(ctx, r.to, m.Tenant, m.ID, block.OpenOptions{})
		if err == nil {
			err = open.Check(ctx, r.to)
		}
		if _, isCorrupt := errors.AsType[*block.CorruptError](err); err != nil && !isCorrupt {
			return false, err
		}
		r.isSound[m.ID] = err == nil
	}
	return r.isSound[m.ID] || m.Format != "", nil
}

// mergeBlock copies a block or some of its spans, and returns the block that it has written.
func (r *restore) mergeBlock(ctx context.Context, e *entry, rest *elsewhere.Result) (written *entry, err error) {
	if rest.CanBeCopied || r.DryRun {
		written, err = e, r.copyBlock(ctx, e)
	} else {
		var id block.ID
		if id, err = block.NewID(); err == nil {
			written, err = writeRemainder(ctx, rest, r.to, id, r.Scratch)
		}
	}
	if err == nil && !r.DryRun {
		r.live = append(r.live, written)
	}
	return written, err
}

func (r *restore) isExpired(e *entry) bool { return e.isExpired(r.Began, r.Rules(r.noted, e.Tenant)) }

// noteExpired reports the blocks that are older than the retention of the destination. A merge has left them out.
func (r *restore) noteExpired(blocks []*entry) {
	expired := map[string][]*entry{}
	for _, e := range blocks {
		expired[e.Tenant] = append(expired[e.Tenant], e)
	}
	for _, t := range slices.Sorted(maps.Keys(expired)) {
		count, hours := humanize.Count(len(expired[t]), "block"), r.Rules(r.noted, t).Retention.Hours()
		oldest := expired[t][len(expired[t])-1]
		advice := fmt.Sprintf("to keep the spans, set block_retention above %dh", r.Began.Sub(oldest.Latest)/time.Hour+1)
		if !r.Merge {
			r.note("tenant %s: the retention of %gh would remove %s; %s before you start tempod", t, hours, count, advice)
			continue
		}
		r.result.LeftOut = append(r.result.LeftOut, leftOut(ForRetention, expired[t]))
		r.result.Missing = append(r.result.Missing, fmt.Sprintf("%s of tenant %s, which the retention of %gh would "+
			"remove at once; %s and repeat the command", count, t, hours, advice))
	}
}
