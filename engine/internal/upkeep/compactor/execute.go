package compactor

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// outputLevel is the zstd level of merged blocks, which stay.
const outputLevel = 3

// inputCache is the cache size of a merge, which reads nothing twice on purpose.
const inputCache = 8 << 20

// stripeBytes returns the size of a stripe with which a merge takes about a tenth of the memory limit of the process.
func stripeBytes(memoryLimit int64) int64 {
	const least = 8 << 20 // smaller stripes would end the row groups of ordinary spans early
	const most = 32 << 20 // larger ones take more memory and no less time
	return min(max(memoryLimit/32, least), most)
}

// Merge writes the output of a job to the folder
// dir/<tenant>/<id> and uploads nothing. It removes its copies of the inputs. The output may not survive a crash.
func Merge(ctx context.Context, b bucket.Bucket, tenantID string, job Job, dir string) (m *block.Meta, err error) {
	return mergeJob(ctx, b, tenantID, job, dir, false)
}

// mergeJob is [Merge] with the option Replicated of [block.MergeOptions].
func mergeJob(
	ctx context.Context, b bucket.Bucket, tenantID string, job Job, dir string, replicated bool,
) (m *block.Meta, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("merge blocks of tenant %s: %w", tenantID, err)
		}
	}()
	scratch := copies{dir: inputsDir(dir)}
	defer func() { err = errors.Join(err, scratch.remove()) }()
	inputs, err := scratch.open(ctx, b, tenantID, job.Inputs)
	if err != nil {
		return nil, err
	}
	m, err = mergeOpen(ctx, tenantID, inputs, dir, block.MergeOptions{Unsettled: true, Replicated: replicated})
	if err != nil {
		return nil, err
	}
	m.Replaces = job.Replaces
	return m, nil
}

// mergeOpen merges open blocks into a new one in the folder dir/<tenant>/<id>. It adds the
// block's names and the limits of this process to the options.
func mergeOpen(
	ctx context.Context, tenantID string, inputs []*block.Block, dir string, options block.MergeOptions,
) (_ *block.Meta, err error) {
	id, err := block.NewID()
	if err != nil {
		return nil, err
	}
	w, err := newOutputWriter()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, w.Close()) }()
	limit := debug.SetMemoryLimit(-1)
	options.Tenant, options.ID, options.StripeBytes = tenantID, id, stripeBytes(limit)
	if len(inputs) > 1 { // the conversion of one block has no smaller alternative
		options.TraceMemory = limit / 2
	}
	return w.Merge(ctx, filepath.Join(dir, tenantID, id), inputs, options)
}

func newOutputWriter() (*block.Writer, error) {
	return block.NewWriter(block.WriterOptions{Level: outputLevel, Blooms: true, Clustered: true, Scratch: true})
}

// Publish uploads the output of [Merge] from its folder. A job may be repeated on
// any worker: outputs of the same inputs hide each other (see [catalog.Visible]).
// If that fails, it tries to remove what was uploaded.
func Publish(ctx context.Context, b bucket.Bucket, dir string, m *block.Meta, now time.Time) error {
	m.Created = now.UTC()
	raw, err := m.Encode()
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, block.MetaName), raw, 0o600); err != nil {
		return fmt.Errorf("publish block %s: %w", m.ID, err)
	}
	if err := block.Upload(ctx, b, dir, m); err != nil {
		return checkFailedUpload(ctx, b, m, err)
	}
	return nil
}

// cleanupTimeout limits the cleanup after a failed upload.
const cleanupTimeout = 10 * time.Second

// checkFailedUpload handles an upload that returned an error. If the block is
// complete after all, it returns nil. Otherwise it removes the partial block. If
// the bucket does not respond, the objects stay until [Abandoned] finds them.
func checkFailedUpload(ctx context.Context, b bucket.Bucket, m *block.Meta, failed error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTimeout)
	defer cancel()
	_, err := b.Stat(ctx, block.Path(m.Tenant, m.ID)+block.MetaName)
	if err == nil {
		return nil
	}
	if errors.Is(err, bucket.ErrNotFound) {
		return errors.Join(failed, block.Delete(ctx, b, m.Tenant, m.ID))
	}
	return failed
}
