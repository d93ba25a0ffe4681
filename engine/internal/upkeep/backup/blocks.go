package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
)

const (
	// Large blocks wait for throughput, and each needs temporary space. Blocks of less than smallBlock bytes wait for
	// their round trips, a dozen each in a backup, so more of them are copied at once.
	concurrentBlocks, concurrentSmallBlocks = 4, 16
	smallBlock                              = 4 << 20
	// maxPasses ends a run that is so slow that each pass loses a block to a merge.
	maxPasses = 50
)

// copyBlocks copies the blocks that queries of the source read. The backup names those of the last listing.
//
// Every span that the source has throughout the run must end up in the copy, while merges replace and remove its block.
// A block is removed only long after its replacement was written. So when one vanishes, a listing that begins
// afterwards has its spans, and the run goes on until a pass has lost no block. Later passes copy only what is new, and
// are short. The first pass never ends the run: a listing is no snapshot, and the second one makes up for a block
// that the first has passed by.
func (r *run) copyBlocks(ctx context.Context) error {
	listed := &watched{Bucket: r.src}
	scanner, suspects := catalog.NewScanner(listed), map[blockKey]bool{}
	if err := scanner.LoadIndexes(ctx); err != nil {
		return err
	}
	isPending := func(k blockKey) bool {
		_, ok := r.done[k]
		return !ok
	}
	for pass := range maxPasses {
		held, err := scanner.Scan(ctx, "")
		if err != nil {
			return err
		}
		whole, current, again := allBlocks(held), map[blockKey]bool{}, listed.lost.Swap(false) || pass == 0
		todo := map[blockKey]int64{} // with their bytes
		for t, h := range held {
			for _, m := range h.Visible() {
				k := blockKey{t, m.ID}
				current[k] = true
				switch {
				case !whole[k]: // a listing that crosses an upload or a removal sees damage too, but only once
					again = again || !suspects[k]
					suspects[k] = true
				case isPending(k):
					todo[k] = m.Bytes()
				}
			}
		}
		if err := r.copyAll(ctx, todo); err != nil {
			return err
		}
		if !again && !slices.ContainsFunc(slices.Collect(maps.Keys(todo)), isPending) {
			r.noteUnreadable(held, current)
			for k := range current {
				if e := r.done[k]; e != nil {
					r.next.Blocks = append(r.next.Blocks, e)
				}
			}
			return nil
		}
	}
	return errors.New("merges keep removing blocks before they are copied; " +
		"raise backend_worker.compaction.compacted_block_retention, and repeat the command")
}

// allBlocks returns the blocks that have a meta.json, each with whether its objects are all there.
func allBlocks(held map[string]*catalog.TenantBlocks) map[blockKey]bool {
	whole := map[blockKey]bool{}
	for t, h := range held {
		for _, b := range h.Blocks {
			whole[blockKey{t, b.Meta.ID}] = true
		}
		for _, f := range h.Foreign {
			whole[blockKey{t, f.Block}] = true
		}
		for _, d := range h.Damaged {
			whole[blockKey{t, d.ID}] = false
		}
	}
	return whole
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

// inParallel begins the copies of blocks in their order, several at a time. The first error cancels the others.
func inParallel[B any](ctx context.Context, blocks []B, bytes func(B) int64, do func(context.Context, B) error) error {
	group, ctx := errgroup.WithContext(ctx)
	slots := semaphore.NewWeighted(concurrentSmallBlocks)
	for _, b := range blocks {
		taken := int64(1)
		if size := bytes(b); size == 0 || size >= smallBlock { // a listing has no size for a block of Tempo
			taken = concurrentSmallBlocks / concurrentBlocks
		}
		_ = slots.Acquire(context.WithoutCancel(ctx), taken) // only a canceled context is an error
		group.Go(func() error {
			defer slots.Release(taken)
			return do(ctx, b)
		})
	}
	return group.Wait()
}

// copyAll copies the newest blocks first, because merges remove those soonest.
func (r *run) copyAll(ctx context.Context, bytes map[blockKey]int64) error {
	blocks := slices.SortedFunc(maps.Keys(bytes), func(a, b blockKey) int { return strings.Compare(b.ID, a.ID) })
	size := func(k blockKey) int64 { return bytes[k] }
	return inParallel(ctx, blocks, size, func(ctx context.Context, k blockKey) error {
		e, copied, err := r.ensure(ctx, k)
		failure, inSource := errors.AsType[sourceError](err)
		switch {
		case inSource && errors.Is(failure, bucket.ErrNotFound): // the next pass finds what has replaced it
			return nil
		case inSource && (errors.Is(failure, bucket.ErrDenied) || errors.Is(failure, errDiffers)):
			r.miss(k.Tenant, "%s: %v", k, err)
		case err != nil:
			return fmt.Errorf("copy %s: %w", k, err)
		case e.Damaged:
			r.miss(k.Tenant, "spans of %s, which are damaged in the bucket too", k)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.done[k] = e
		if copied {
			r.result.Copied++
			r.result.Bytes += e.bytes()
		}
		if r.Progress != nil {
			r.Progress(r.result)
		}
		return nil
	})
}

// ensure copies a block unless the copy has it in good order.
func (r *run) ensure(ctx context.Context, k blockKey) (e *entry, copied bool, err error) {
	if r.has(k.folder() + block.MetaName) {
		if e, err = r.examine(ctx, k); err != nil || !e.Damaged {
			return e, false, err
		}
	}
	objects, err := r.copyObjects(ctx, k)
	if err != nil {
		return nil, false, err
	}
	e, err = r.check(ctx, k, objects)
	return e, true, err
}

// sourceError marks an error of the source, where a missing object means something else than in the destination.
type sourceError struct{ error }

func (e sourceError) Unwrap() error { return e.error }

// copyObjects copies the folder of a block, with meta.json last. The source removes that object first, so the folder
// was whole if it can still be read.
//
// An object that an earlier run has left is replaced only if it differs. Once the block has passed a check, the source
// must also have the bytes of that time: otherwise it is the source that is damaged.
func (r *run) copyObjects(ctx context.Context, k blockKey) ([]objectSum, error) {
	inSource, err := list(ctx, r.src, k.folder())
	if err != nil {
		return nil, sourceError{err}
	}
	if !inSource.has(k.folder() + block.MetaName) {
		return nil, sourceError{bucket.ErrNotFound}
	}
	inCopy, err := list(ctx, r.b, k.folder())
	if err != nil {
		return nil, err
	}
	objects, checked, err := r.objectsOf(ctx, k)
	if err != nil {
		return nil, err
	}
	if !checked {
		objects = inSource.sizesOf(k)
		if err := r.noteUpload(ctx, k, objects); err != nil {
			return nil, err
		}
	}
	for i, o := range objects {
		name := k.folder() + o.Name
		if inCopy.has(name) {
			if !checked {
				if o, err = readSum(ctx, r.src, name, o); err != nil {
					return nil, sourceError{err}
				}
			}
			objects[i], err = readSum(ctx, r.b, name, o)
			if err == nil {
				continue
			}
			if !isDamage(err) {
				return nil, err
			}
			if _, err := readSum(ctx, r.src, name, o); err != nil {
				return nil, sourceError{err}
			}
		}
		objects[i], err = transfer(ctx, r.src, r.b, name, o)
		if err != nil {
			return nil, err
		}
	}
	return objects, nil
}

// transfer copies an object, and returns its checksum.
func transfer(ctx context.Context, from, to bucket.Bucket, name string, want objectSum) (objectSum, error) {
	got := objectSum{Name: want.Name}
	content, err := from.Get(ctx, name)
	if err != nil {
		return got, sourceError{err}
	}
	if err := errors.Join(to.Put(ctx, name, io.TeeReader(content, &got), want.Bytes), content.Close()); err != nil {
		return got, err
	}
	if err := want.check(name, got); err != nil {
		return got, sourceError{err}
	}
	return got, nil
}
