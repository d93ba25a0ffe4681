package compactor

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/tempoblock"
)

// copies is the folder with the inputs of a merge. It keeps their files open: a merge of blocks with hundreds of
// columns makes a hundred thousand small reads, and opening a file takes longer than one of those.
type copies struct {
	*local.Bucket
	dir string

	mu    sync.Mutex
	files map[string]*os.File
}

// inputsDir returns the folder of the copies for a job with the folder dir.
func inputsDir(dir string) string { return filepath.Join(dir, "inputs") }

// open copies blocks to the folder and opens them there.
func (c *copies) open(
	ctx context.Context, b bucket.Bucket, tenantID string, metas []*block.Meta,
) (inputs []*block.Block, err error) {
	c.files = map[string]*os.File{}
	c.Bucket, err = local.Open(c.dir)
	if err != nil {
		return nil, err
	}
	if err := download(ctx, b, tenantID, metas, c.dir); err != nil {
		return nil, err
	}
	cache := block.NewCache(inputCache)
	for _, m := range metas {
		o := block.OpenOptions{Cache: cache}
		if m.Format != "" {
			o.Meta, err = tempoblock.Convert(ctx, b, tenantID, m.ID, filepath.Join(c.dir, tenantID, m.ID))
			if err != nil {
				return nil, err
			}
			// Tempo dates a block by its arrival if the times of its spans are far off. The copy expires with it.
			o.Meta.Received = m.KeptSince()
		}
		in, err := block.Open(ctx, c, tenantID, m.ID, o)
		if err != nil {
			return nil, err
		}
		inputs = append(inputs, in)
	}
	return inputs, nil
}

// ReadAt implements bucket.Bucket.
func (c *copies) ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error) {
	if err := ctx.Err(); err != nil {
		return 0, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.files[name] == nil {
		f, err := os.Open(filepath.Join(c.dir, name))
		if err != nil {
			return 0, err
		}
		c.files[name] = f
	}
	return c.files[name].ReadAt(p, off)
}

// remove closes the files and removes the folder.
func (c *copies) remove() (err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range c.files {
		err = errors.Join(err, f.Close())
	}
	return errors.Join(err, os.RemoveAll(c.dir))
}
