package compactor

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/blockparts"
	"github.com/ringctl/ringctl/engine/internal/support/pause"
	"github.com/ringctl/ringctl/internal/spans/trace"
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
	ofTraces := func(s columnar.Segment) (columnar.Bitmap, error) { return columnar.RowsOfTraces(ctx, s, without) }
	if m, err = writeWithout(ctx, inputs[0], filepath.Join(scratch.dir, "~parts"), dir, ofTraces); err != nil {
		return nil, err
	}
	// With the times of its input, the output hides it in every query and does not expire before it.
	m.Start, m.End, m.Ranges, m.Received = in.Start, in.End, in.Ranges, in.Received
	m.LongSpans = in.LongSpans
	m.Level, m.Replaces = in.Level+1, job.Replaces
	return m, nil
}

// writeWithout writes the spans of a block to a new one in the folder dir/<tenant>/<id>, except the rows that drop
// returns, which may be nil. The caller removes the folder scratch.
func writeWithout(
	ctx context.Context, in *block.Block, scratch, dir string, drop func(columnar.Segment) (columnar.Bitmap, error),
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
	tenantID := in.Meta().Tenant
	out := blockparts.New(w, tenantID, scratch)
	for _, segment := range in.Segments() {
		dropped, err := drop(segment)
		if err = errors.Join(err, pause.Point(ctx)); err != nil {
			return nil, err
		}
		kept := columnar.NewBitmap(segment.Info().Rows)
		kept.Fill(segment.Info().Rows)
		if dropped != nil {
			kept.AndNot(dropped)
		}
		if err := out.AddRows(ctx, segment, kept.Append(nil)); err != nil {
			return nil, err
		}
	}
	return out.Finish(ctx, filepath.Join(dir, tenantID, id), id)
}
