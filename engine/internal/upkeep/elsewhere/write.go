package elsewhere

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/blockparts"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// Write uploads the remaining spans as a new block. The new block replaces no other, and expires no later than the
// block that the spans are from. Write works in the directory dir, and removes it.
func (r *Result) Write(
	ctx context.Context, to bucket.Bucket, id block.ID, dir string, now time.Time,
) (_ *block.Meta, err error) {
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if r.of == nil {
		return nil, errNotCompared
	}
	w, err := block.NewWriter(block.WriterOptions{Level: 3, Blooms: true, Clustered: true, Scratch: true})
	if err != nil {
		return nil, err
	}
	defer w.Close() //nolint:errcheck // it only releases memory
	out := blockparts.New(w, r.of.Tenant, filepath.Join(dir, "parts"))
	for i, s := range r.segments {
		if err := out.AddRows(ctx, s, r.rows[i].Append(nil)); err != nil {
			return nil, err
		}
	}
	m, err := out.Finish(ctx, filepath.Join(dir, id), id)
	if err != nil {
		return nil, err
	}
	m.Replaces, m.Received = nil, r.of.KeptSince()
	return m, compactor.Publish(ctx, to, filepath.Join(dir, id), m, now)
}
