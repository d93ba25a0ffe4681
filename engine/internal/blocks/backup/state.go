package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/catalog"
)

// derivedPrefixes have the lists and indexes of blocks, which a backend worker writes again.
var derivedPrefixes = []string{catalog.IndexPrefix, catalog.TraceIndexPrefix}

// maxState is above the largest pinned trace.
const maxState = 512 << 20

// statePrefixes have what a copy needs besides the blocks. The ID of the cluster is not among them, so that a tempod on
// the copy cannot join the original.
var statePrefixes = []string{"overrides/", "~marks/", "~retention/"}

// isState leaves out the blocks of a tenant with the name overrides.
func isState(name string) bool {
	return !strings.HasPrefix(name, "overrides/") || path.Base(name) == "overrides.json" ||
		path.Base(name) == bucket.Unreadable
}

func isMark(name, kind string) bool {
	return strings.HasPrefix(name, "~marks/") && strings.HasPrefix(path.Base(name), kind+"-")
}

// listState returns the deletions, pins, limits and retentions of an installation. Pins come last, after their spans.
func listState(ctx context.Context, of func(name string) bucket.Bucket) (names []string, _ error) {
	var pins []string
	for _, prefix := range statePrefixes {
		err := of(prefix).List(ctx, prefix, func(o bucket.Object) error {
			if isMark(o.Name, "pin") {
				pins = append(pins, o.Name)
			} else if isState(o.Name) {
				names = append(names, o.Name)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return append(names, pins...), nil
}

func (r *run) sourceOf(name string) bucket.Bucket {
	if r.Limits != nil && strings.HasPrefix(name, "overrides/") {
		return r.Limits
	}
	return r.src
}

// copyState makes the state of the copy that of the source. An expired deletion stays as long as expired blocks do,
// because they may have its traces.
func (r *run) copyState(ctx context.Context) error {
	names, err := listState(ctx, r.sourceOf)
	if err != nil {
		return err
	}
	current := map[string]bool{}
	for _, name := range names {
		if isMark(name, "progress") { // it is about the blocks of the source, and the copy may have more
			continue
		}
		if path.Base(name) == bucket.Unreadable {
			return fmt.Errorf("%s is a symbolic link, or may not be read", path.Dir(name))
		}
		content, err := bucket.ReadAll(ctx, r.sourceOf(name), name, maxState)
		if errors.Is(err, bucket.ErrNotFound) {
			continue
		}
		if err == nil {
			err = r.putChecked(ctx, name, content)
		}
		if err != nil {
			return err
		}
		current[name] = true
	}
	if names, err = listState(ctx, func(string) bucket.Bucket { return r.dst }); err != nil {
		return err
	}
	for _, name := range slices.Backward(names) {
		if current[name] || isMark(name, "deletion") {
			continue
		}
		if err := r.dst.Delete(ctx, name); err != nil {
			return err
		}
	}
	r.expiredDeletions = slices.DeleteFunc(names, func(n string) bool { return current[n] || !isMark(n, "deletion") })
	return nil
}

// putChecked writes an object unless the copy has it, and reads it back.
func (r *run) putChecked(ctx context.Context, name string, content []byte) error {
	if have, err := bucket.ReadAll(ctx, r.dst, name, maxState); err == nil && bytes.Equal(have, content) {
		return nil
	}
	if err := r.dst.Put(ctx, name, bytes.NewReader(content), int64(len(content))); err != nil {
		return err
	}
	have, err := bucket.ReadAll(ctx, r.dst, name, maxState)
	if err == nil && !bytes.Equal(have, content) {
		return fmt.Errorf("%s: %w", name, errDiffers)
	}
	return err
}
