package compactor

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/blockparts"
	"github.com/ringctl/ringctl/engine/trace"
)

// RewriteJob returns the job that replaces one of all blocks of a tenant; see [Rewrite].
func RewriteJob(now time.Time, all []*block.Meta, m *block.Meta, cfg Config) Job {
	cfg = cfg.WithDefaults()
	inputs := []*block.Meta{m}
	return Job{
		Tenant: m.Tenant, Window: time.Unix(0, windowOf(m.Latest(), &cfg)*int64(cfg.Window)).UTC(), Level: m.Level,
		Inputs: inputs, Replaces: replacedBlocks(now.Add(-cfg.Remember), inputs, countReferences(all)),
	}
}

// Rewrite is [Merge] for a [RewriteJob]. The output lacks some traces, whose ids must ascend. It is written span by span, so
// that no resource, dictionary entry or attribute name of these traces remains.
func Rewrite(ctx context.Context, b bucket.Bucket, job Job, without []trace.ID, dir string) (m *block.Meta, err error) {
	in, scratch := job.Inputs[0], copies{dir: inputsDir(dir)}
	defer func() {
		if err = errors.Join(err, scratch.remove()); err != nil {
			err = fmt.Errorf("rewrite block %s of tenant %s: %w", in.ID, job.Tenant, err)
		}
	}()
	inputs, err := scratch.open(ctx, b, job.Tenant, job.Inputs)
	if err != nil {
		return nil, err
	}
	id, err := block.NewID()
	if err != nil {
		return nil, err
	}
	w, err := newOutputWriter()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, w.Close()) }()
	out := blockparts.New(w, job.Tenant, filepath.Join(scratch.dir, "~parts"))
	for _, segment := range inputs[0].Segments() {
		if err := copySpans(ctx, segment, without, out); err != nil {
			return nil, err
		}
	}
	if m, err = out.Finish(ctx, filepath.Join(dir, job.Tenant, id), id); err != nil {
		return nil, err
	}
	// With the times of its input, the output hides it in every query and does not expire before it.
	m.Start, m.End, m.Ranges, m.Received = in.Start, in.End, in.Ranges, in.Received
	m.Level, m.Replaces = in.Level+1, job.Replaces
	return m, nil
}

func copySpans(ctx context.Context, segment columnar.Segment, without []trace.ID, out *blockparts.Writer) error {
	dropped, err := columnar.RowsOfTraces(ctx, segment, without)
	if err != nil {
		return err
	}
	kept := columnar.NewBitmap(segment.Info().Rows)
	if kept.Fill(segment.Info().Rows); dropped != nil {
		kept.AndNot(dropped)
	}
	return out.AddRows(ctx, segment, kept.Append(nil))
}
