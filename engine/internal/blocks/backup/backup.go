// Package backup copies a bucket while tempod uses it. The copy is a bucket too, on which tempod starts as it is.
//
// [Run] copies the blocks that queries read and the copy lacks (blocks.go), checks each (check.go), copies deletions,
// pins and limits (state.go), and only then removes what has become redundant (remove.go). It never writes to the
// source. A block appears in the copy with its last object, so a run that is interrupted leaves what the previous run
// left, and more.
package backup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/catalog"
	"github.com/ringctl/ringctl/engine/internal/blocks/sharedbucket"
)

// Options configures a run.
type Options struct {
	// Began is the time before which all acknowledged spans are in the source, except for what Missing describes.
	Began   time.Time
	Missing []string
	// Prune removes the blocks and deletions that have expired in the source.
	Prune bool
	// Verify reads again what earlier runs have copied, and replaces what has changed.
	Verify bool
	// Overwrite removes the blocks that something else has written to the copy. Without it they end the run.
	Overwrite bool
	// Limits has the limits that tenants have set, if the source does not. It may be nil.
	Limits bucket.Bucket
	// Scratch is a folder for checking the blocks of a copy in object storage.
	Scratch string
	// Progress is called after each block that was copied or verified, never concurrently. It may be nil.
	Progress func(Result)
}

// Result describes a run.
type Result struct {
	Blocks  int   // of the source that are in the copy
	Copied  int   // blocks
	Bytes   int64 // of the copied blocks
	Removed int   // blocks
	Expired int   // blocks that stay although the source no longer has them
	// Missing describes what the copy may lack.
	Missing []string
}

var (
	// ErrInUse is wrapped if the destination has blocks that no backup has put there.
	ErrInUse = errors.New("the destination has blocks that are not from a backup")
	// ErrEmptySource is returned if the source looks like a new installation, or like a volume that is not mounted.
	ErrEmptySource = errors.New("the bucket has no blocks, while the copy has some")
	// ErrSameBucket is returned if the destination is the source.
	ErrSameBucket = errors.New("the destination is the bucket itself")
)

// blockKey identifies a block.
type blockKey struct{ tenant, id string }

func (k blockKey) String() string { return "block " + k.id + " of tenant " + k.tenant }

// run holds the state of one backup.
type run struct {
	Options
	src, dst bucket.Bucket
	copy     *catalog.Scanner // of dst
	// recorded has the blocks that backups have put into the copy, see [recordPrefix]. A value says that the block is
	// checked and has not been touched since.
	recorded map[blockKey]bool
	// expiredDeletions names the deletions that only the copy has.
	expiredDeletions []string

	mu       sync.Mutex
	result   Result
	done     map[blockKey]outcome // blocks that the source has shown in this run
	troubled map[string]bool      // tenants of which the copy lacks something
}

// Run brings the copy in dst up to date.
func Run(ctx context.Context, src, dst bucket.Bucket, o Options) (Result, error) {
	r := &run{
		Options: o, src: sharedbucket.Wrap(src, false), dst: dst, copy: catalog.NewScanner(sharedbucket.Wrap(dst, false)),
		done: map[blockKey]outcome{}, troubled: map[string]bool{}, result: Result{Missing: slices.Clone(o.Missing)},
	}
	if err := r.begin(ctx); err != nil {
		return r.result, err
	}
	current, err := r.copyBlocks(ctx)
	if err != nil {
		return r.result, err
	}
	if len(current) == 0 && len(r.recorded) > 0 && !r.Prune { // the pins and limits of the copy would go
		return r.result, ErrEmptySource
	}
	// A trace is pinned before its blocks expire, and deleted before they are rewritten. So the state that is read after
	// the blocks has all that these blocks need.
	if err := r.copyState(ctx); err != nil {
		return r.result, err
	}
	if err := r.removeRedundant(ctx, current); err != nil {
		return r.result, err
	}
	return r.result, writeJSON(ctx, dst, lastRunName, lastRun{version, o.Began.UTC(), true, r.result.Missing})
}

// begin makes sure that the destination is a copy and nothing else, and learns what it has.
func (r *run) begin(ctx context.Context) error {
	held, err := r.scanCopy(ctx)
	if err != nil {
		return err
	}
	r.recorded, err = readRecords(ctx, r.dst, held)
	if err != nil {
		return err
	}
	var others []blockKey
	for k := range allBlocks(held) {
		if _, ok := r.recorded[k]; !ok {
			others = append(others, k)
		}
	}
	if len(others) > 0 && !r.Overwrite {
		return fmt.Errorf("%w, such as %s", ErrInUse, others[0])
	}
	// Two names can lead to one bucket, so only a write tells.
	if err := writeJSON(ctx, r.dst, lastRunName, lastRun{Version: version, Began: r.Began.UTC()}); err != nil {
		return err
	}
	if seen := new(lastRun); readJSON(ctx, r.src, lastRunName, seen) == nil && seen.Began.Equal(r.Began) {
		return errors.Join(ErrSameBucket, r.dst.Delete(ctx, lastRunName))
	}
	for _, prefix := range derivedPrefixes { // a tempod that has run on the copy leaves lists without the new blocks
		if _, err := bucket.DeletePrefix(ctx, r.dst, prefix); err != nil {
			return err
		}
	}
	for _, k := range others {
		if err := r.remove(ctx, k); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) scanCopy(ctx context.Context) (map[string]*catalog.TenantBlocks, error) {
	held, err := r.copy.Scan(ctx, "")
	for _, h := range held {
		err = errors.Join(err, h.ReadError)
		for _, d := range h.Damaged {
			if d.Denied() {
				err = errors.Join(err, d.Err)
			}
		}
	}
	if err != nil {
		return nil, fmt.Errorf("read the destination: %w", err)
	}
	return held, nil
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

// miss notes that the copy lacks something of a tenant.
func (r *run) miss(tenantID, format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.troubled[tenantID] = true
	r.result.Missing = append(r.result.Missing, fmt.Sprintf(format, args...))
}
