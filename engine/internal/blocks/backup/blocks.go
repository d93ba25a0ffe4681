package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/catalog"
)

// outcome describes the fate of a block of the source.
type outcome int

const (
	sound    outcome = iota + 1 // the copy has it, and it is checked
	vanished                    // it was removed from the source before it was copied
	failed                      // it is damaged or unreadable in the source
)

const (
	concurrentBlocks = 4
	// maxPasses ends a run that is so slow that each pass loses a block to a merge.
	maxPasses = 50
)

// copyBlocks copies the blocks that queries of the source read. It returns those of the last listing.
//
// Every span that the source has throughout the run must end up in the copy, while merges replace and remove its block.
// A block is removed only long after its replacement was written. So when one vanishes, a listing that begins
// afterwards has its spans, and the run goes on until a pass has lost no block. Later passes copy only what is new, and
// are short. The first pass never ends the run: a listing is no snapshot, and the second one makes up for a block
// that the first has passed by.
func (r *run) copyBlocks(ctx context.Context) (map[blockKey]bool, error) {
	listed := &watched{Bucket: r.src}
	scanner, suspects := catalog.NewScanner(listed), map[blockKey]bool{}
	if err := scanner.LoadIndexes(ctx); err != nil {
		return nil, err
	}
	for pass := range maxPasses {
		held, err := scanner.Scan(ctx, "")
		if err != nil {
			return nil, err
		}
		whole, current, again := allBlocks(held), map[blockKey]bool{}, listed.lost.Swap(false) || pass == 0
		var todo []blockKey
		for t, h := range held {
			for _, m := range h.Visible() {
				k := blockKey{t, m.ID}
				current[k] = true
				switch {
				case !whole[k]: // a listing that crosses an upload or a removal sees damage too, but only once
					again = again || !suspects[k]
					suspects[k] = true
				case r.done[k] == 0 || r.done[k] == vanished:
					todo = append(todo, k)
				}
			}
		}
		if err := r.copyAll(ctx, todo); err != nil {
			return nil, err
		}
		if !again && !slices.ContainsFunc(todo, func(k blockKey) bool { return r.done[k] == vanished }) {
			r.noteUnreadable(held, current)
			return current, nil
		}
	}
	return nil, errors.New("merges keep removing blocks before they are copied; " +
		"raise backend_worker.compaction.compacted_block_retention, and repeat the command")
}

// watched notes that an object was gone when it was read. A scanner leaves out such a block without a word.
type watched struct {
	bucket.Bucket
	lost atomic.Bool
}

// Get implements bucket.Bucket.
func (w *watched) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	content, err := w.Bucket.Get(ctx, name)
	if errors.Is(err, bucket.ErrNotFound) {
		w.lost.Store(true)
	}
	return content, err
}

func (r *run) noteUnreadable(held map[string]*catalog.TenantBlocks, current map[blockKey]bool) {
	for t, h := range held {
		if h.ReadError != nil {
			r.miss(t, "blocks of tenant %s: %v", t, h.ReadError)
		}
		for _, d := range h.Damaged {
			if k := (blockKey{t, d.ID}); current[k] {
				r.miss(t, "%s, unless an earlier backup has copied it: %v", k, d.Err)
			}
		}
	}
}

// copyAll copies the newest blocks first, because merges remove those soonest.
func (r *run) copyAll(ctx context.Context, blocks []blockKey) error {
	slices.SortFunc(blocks, func(a, b blockKey) int { return strings.Compare(b.id, a.id) })
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(concurrentBlocks)
	for _, k := range blocks {
		group.Go(func() error {
			o, copied, err := r.ensure(ctx, k)
			if err != nil {
				return fmt.Errorf("copy %s: %w", k, err)
			}
			r.mu.Lock()
			defer r.mu.Unlock()
			r.done[k] = o
			if copied > 0 {
				r.result.Copied++
				r.result.Bytes += copied
			}
			if r.Progress != nil {
				r.Progress(r.result)
			}
			return nil
		})
	}
	return group.Wait()
}

// ensure copies a block unless the copy has it unchanged, and returns the bytes that it has copied.
func (r *run) ensure(ctx context.Context, k blockKey) (_ outcome, copied int64, _ error) {
	if untouched, ok := r.recorded[k]; ok {
		if untouched && !r.Verify {
			return sound, 0, nil
		}
		if same, err := r.matchesRecord(ctx, k); same || err != nil {
			return sound, 0, err
		}
	}
	rec, err := r.copyObjects(ctx, k)
	failure, inSource := errors.AsType[sourceError](err)
	switch {
	case inSource && errors.Is(failure, bucket.ErrNotFound):
		return vanished, 0, nil
	case inSource && errors.Is(failure, bucket.ErrDenied):
		r.miss(k.tenant, "%s: %v", k, err)
		return failed, 0, nil
	case err != nil:
		return 0, 0, err
	}
	for _, o := range rec.Objects {
		copied += o.Bytes
	}
	err = r.check(ctx, k, rec)
	if _, damaged := errors.AsType[*block.CorruptError](err); damaged { // the copy keeps its sound pages
		r.miss(k.tenant, "spans that are damaged in the bucket too: %v", err)
		return failed, copied, nil
	}
	if err != nil {
		return 0, 0, err
	}
	return sound, copied, writeJSON(ctx, r.dst, recordName(k), rec)
}

// sourceError marks an error of the source, where a missing object means something else than in the destination.
type sourceError struct{ error }

func (e sourceError) Unwrap() error { return e.error }

// copyObjects copies the folder of a block, with meta.json last. The source removes that object first, so the folder
// was whole if it can still be read.
func (r *run) copyObjects(ctx context.Context, k blockKey) (*record, error) {
	folder := block.Path(k.tenant, k.id)
	var objects []bucket.Object
	err := r.src.List(ctx, folder, func(o bucket.Object) error {
		if o.Name != folder+block.MetaName && !strings.HasSuffix(o.Name, bucket.Unreadable) {
			objects = append(objects, o)
		}
		return nil
	})
	if err != nil {
		return nil, sourceError{err}
	}
	meta, err := r.src.Stat(ctx, folder+block.MetaName)
	if err != nil {
		return nil, sourceError{err}
	}
	if err := r.dst.Put(ctx, recordName(k), bytes.NewReader(nil), 0); err != nil {
		return nil, err
	}
	rec := &record{Version: version}
	for _, o := range append(objects, meta) {
		from, err := r.src.Get(ctx, o.Name)
		if err != nil {
			return nil, sourceError{err}
		}
		sum := objectSum{Name: strings.TrimPrefix(o.Name, folder)}
		if err := errors.Join(r.dst.Put(ctx, o.Name, io.TeeReader(from, &sum), o.Size), from.Close()); err != nil {
			return nil, err
		}
		rec.Objects = append(rec.Objects, sum)
	}
	return rec, nil
}
