package compactor

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// MergeWithOwn is [Merge] for a process that may have written some inputs itself. ownDirs, which may be nil, returns
// the folders that may have a copy of a block.
//
// It downloads none of these. Most spans of the other replicas' blocks are then copies, so it first reads only what
// identifies their spans, about a third of the bytes, and merges without the blocks that add no span.
func MergeWithOwn(
	ctx context.Context, b bucket.Bucket, job Job, dir string, ownDirs func(tenantID string, id block.ID) []string,
) (*block.Meta, error) {
	root := inputsDir(dir)
	var own, others []*block.Meta
	for _, m := range job.Inputs {
		link := func(from string) bool { return linkBlock(from, root, m) == nil }
		if m.Level == 0 && m.Format == "" && ownDirs != nil && slices.ContainsFunc(ownDirs(job.Tenant, m.ID), link) {
			own = append(own, m)
		} else {
			others = append(others, m)
		}
	}
	if len(own) == 0 {
		return Merge(ctx, b, job.Tenant, job, dir)
	}
	part := job
	if needed, err := withMoreSpans(ctx, b, root, own, others); err == nil { // otherwise the merge meets the cause too
		part.Inputs = slices.Concat(own, needed)
	}
	m, err := mergeJob(ctx, b, job.Tenant, part, dir, len(part.Inputs) < len(job.Inputs))
	if _, damaged := errors.AsType[*block.CorruptError](err); damaged { // the bucket may have a sound copy
		return Merge(ctx, b, job.Tenant, job, dir)
	} else if err != nil {
		return nil, err
	}
	for _, in := range others { // the output stays recent for as long as any input would
		if arrival(in).After(m.Received) {
			m.Received = arrival(in)
		}
	}
	return m, nil
}

// linkBlock puts the block in a folder below root, without copying it. It fails if the bucket has another version,
// because deleted traces were left out at the upload. Equal sizes suffice here: the reader verifies checksums.
func linkBlock(from, root string, m *block.Meta) (err error) {
	to := filepath.Join(root, block.Path(m.Tenant, m.ID))
	for name, size := range map[string]int64{block.DataName: m.DataBytes, block.ResourcesName: m.ResourcesBytes} {
		if file, statErr := os.Stat(filepath.Join(from, name)); statErr != nil || file.Size() != size {
			return errors.Join(os.ErrNotExist, os.RemoveAll(to))
		}
		err = errors.Join(err, os.MkdirAll(to, 0o700), os.Link(filepath.Join(from, name), filepath.Join(to, name)))
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(to))
	}
	return nil
}

// withMoreSpans returns those of the others that have a span which neither the own blocks below root nor earlier ones
// of the result have. It does not examine merged blocks, which are large and hardly ever just copies.
func withMoreSpans(
	ctx context.Context, b bucket.Bucket, root string, own, others []*block.Meta,
) (needed []*block.Meta, err error) {
	if len(others) == 0 || slices.ContainsFunc(others, func(m *block.Meta) bool { return m.Level > 0 }) {
		return others, nil
	}
	folder, err := local.OpenExisting(root)
	if err != nil {
		return nil, err
	}
	cache := block.NewCache(inputCache)
	var sources []columnar.Source
	for i, m := range slices.Concat(own, others) { // of several copies, the first counts
		from, options := b, block.OpenOptions{Cache: cache, FewReads: true}
		options.Meta, err = block.ReadMeta(ctx, b, m.Tenant, m.ID)
		if err != nil {
			return nil, err
		}
		if i < len(own) {
			from, options.FewReads = folder, false
		}
		source, err := block.Open(ctx, from, m.Tenant, m.ID, options)
		if err != nil {
			return nil, err
		}
		sources = append(sources, source)
	}
	units, err := dedup.Units(ctx, sources, dedup.Options{})
	return slices.DeleteFunc(slices.Clone(others), func(m *block.Meta) bool {
		return !slices.ContainsFunc(units, func(u *dedup.Unit) bool { return u.Source == m.ID })
	}), err
}
