// Package sharedbucket hides tempod's blocks from a Grafana Tempo that uses the same bucket. Tempo takes
// every folder with a meta.json for one of its blocks, so a hidden block has that object under another name.
package sharedbucket

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// hiddenName follows block.MetaName in a listing, with no other object of a block in between.
const hiddenName = "meta.tempod.json"

// Wrap returns a bucket in which hidden blocks look like all others. With hide, new blocks are hidden.
func Wrap(b bucket.Bucket, hide bool) bucket.Bucket { return view{b, hide} }

type view struct {
	b    bucket.Bucket
	hide bool
}

// split returns the folder of a block and the name of an object in it, or two empty strings.
func split(name string) (folder, object string) {
	if strings.Count(name, "/") != 2 {
		return "", ""
	}
	return path.Split(name)
}

// names returns the name under which an object is written and, for a meta.json, the other one that it may have.
func (v view) names(name string) (written, other string) {
	switch folder, object := split(name); {
	case object != block.MetaName:
		return name, ""
	case v.hide:
		return folder + hiddenName, name
	default:
		return name, folder + hiddenName
	}
}

// underEitherName reads an object. The third attempt finds one that was renamed between the first two.
func underEitherName[T any](v view, name string, read func(name string) (T, error)) (result T, err error) {
	written, other := v.names(name)
	for _, name := range [...]string{written, other, written} {
		if result, err = read(name); other == "" || !errors.Is(err, bucket.ErrNotFound) {
			break
		}
	}
	return result, err
}

// Put implements bucket.Bucket.
func (v view) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	name, _ = v.names(name)
	return v.b.Put(ctx, name, r, size)
}

// Get implements bucket.Bucket.
func (v view) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	return underEitherName(v, name, func(name string) (io.ReadCloser, error) { return v.b.Get(ctx, name) })
}

// ReadAt implements bucket.Bucket.
func (v view) ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error) {
	return underEitherName(v, name, func(name string) (int, error) { return v.b.ReadAt(ctx, name, p, off) })
}

// Stat implements bucket.Bucket.
func (v view) Stat(ctx context.Context, name string) (bucket.Object, error) {
	o, err := underEitherName(v, name, func(name string) (bucket.Object, error) { return v.b.Stat(ctx, name) })
	if err == nil {
		o.Name = name
	}
	return o, err
}

// Delete implements bucket.Bucket.
func (v view) Delete(ctx context.Context, name string) error {
	written, other := v.names(name)
	if err := v.b.Delete(ctx, written); err != nil || other == "" {
		return err
	}
	return v.b.Delete(ctx, other)
}

// List implements bucket.Bucket, for prefixes that do not end within the name meta.json.
func (v view) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	last := ""
	return v.b.List(ctx, prefix, func(o bucket.Object) error {
		if folder, object := split(o.Name); object == hiddenName {
			o.Name = folder + block.MetaName
		}
		if o.Name == last {
			return nil
		}
		last = o.Name
		return f(o)
	})
}

// UsedByTempo reports whether a local bucket has objects that only Tempo writes: its seed, the index of a tenant, or
// the bloom filter of a block.
func UsedByTempo(dir fs.FS) bool {
	for _, pattern := range []string{"tempo_cluster_seed.json", "*/index.json.gz", "*/index.pb.zst", "*/*/bloom-0"} {
		names, _ := fs.Glob(dir, pattern) // the patterns are valid
		if slices.ContainsFunc(names, func(name string) bool { return !strings.HasPrefix(name, "~") }) {
			return true
		}
	}
	return false
}
