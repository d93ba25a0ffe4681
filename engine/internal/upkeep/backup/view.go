package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

const (
	// layerPrefix precedes "<backup>/<name>" for the objects of a tempod that has started on a backup.
	layerPrefix = "~backup/started/"
	// hiddenSuffix ends the name of an empty object in a layer, which says that the tempod has deleted its namesake.
	hiddenSuffix = "~hidden"
)

// layer returns what a tempod has written on top of the latest backup, under the names that it has used.
func (c *Copy) layer() listing {
	prefix := layerPrefix + c.latest() + "/"
	return c.below(prefix).without(prefix)
}

func (l listing) without(prefix string) listing {
	l = slices.Clone(l)
	for i := range l {
		l[i].Name = strings.TrimPrefix(l[i].Name, prefix)
	}
	return l
}

// View is the bucket of a tempod, which may be a copy.
//
// A copy has the blocks of many moments, which together would count spans twice, and a tempod merges and deletes. So
// the view shows only the latest backup, and takes all changes into a layer of its own, as an overlay file system does.
// Any other bucket is shown as it is. That includes a mirror of an earlier release, which may have been the bucket of
// an installation ever since it was restored.
type View struct {
	b     bucket.Bucket
	log   *slog.Logger
	shown atomic.Pointer[shown] // nil until the store has responded
}

type shown struct {
	layer   string // "" if the bucket is shown as it is
	objects listing
	stored  map[string]string // the names of objects in the copy
}

// NewView returns a view that examines the bucket on its first use.
func NewView(b bucket.Bucket, log *slog.Logger) *View { return &View{b: b, log: log} }

// Resolve examines the bucket now. It returns the bucket itself if that needs no view.
func (v *View) Resolve(ctx context.Context) (bucket.Bucket, error) {
	if s, err := v.load(ctx); err != nil || s.layer != "" {
		return v, err
	}
	return v.b, nil
}

// ErrUnusable is wrapped if tempod must not start on a bucket.
var ErrUnusable = errors.New("the bucket cannot be used")

func (v *View) load(ctx context.Context) (*shown, error) {
	if s := v.shown.Load(); s != nil {
		return s, nil
	}
	l, err := list(ctx, v.b, "~backup/")
	if err != nil {
		return nil, err
	}
	c, s := &Copy{v.b, l}, &shown{stored: map[string]string{}}
	if begun := c.runs(restoringSuffix); len(begun) > 0 {
		return nil, fmt.Errorf("%w: %w", ErrUnusable, errRestoring(ctx, v.b, begun[0]))
	}
	if c.isCopy() {
		err = s.read(ctx, v.b, v.log)
	}
	if isDamage(err) {
		err = fmt.Errorf("%w: %w; get an earlier backup with tempod restore --backup", ErrUnusable, err)
	}
	if err == nil {
		v.shown.CompareAndSwap(nil, s)
	}
	return v.shown.Load(), err
}

func (s *shown) read(ctx context.Context, b bucket.Bucket, log *slog.Logger) error {
	c, err := Open(ctx, b)
	if err != nil {
		return err
	}
	m, err := c.Read(ctx, "")
	if err != nil {
		return err
	}
	if missing := slices.Concat(m.Missing, c.lackedDeletions(m)); len(missing) > 0 {
		log.Warn("the backup is incomplete, and query results are not marked as partial", "may_lack", missing)
	}
	if len(c.runs(manifestSuffix)) == 0 {
		log.Warn("the bucket is a backup location, and merges and the retention will now change the backup; to keep a "+
			"backup intact, use tempod restore instead. To keep running tempod on this bucket, remove ~backup from it",
			"data_needs", m.needs())
		return nil
	}
	log.Warn("the bucket is a backup location, so blocks are hidden instead of deleted, and their space is never freed. "+
		"Unless this is only a test, use tempod restore instead", "backup", m.ID, "began", m.Began, "data_needs", m.needs())
	if ids := c.Unfinished(); len(ids) > 0 {
		log.Warn("a later backup is unfinished, and its spans are not shown", "backups", ids)
	}
	files := m.files()
	for _, o := range c.below(marksPrefix) {
		if isMark(o.Name, "deletion") {
			files = append(files, file{objectSum: objectSum{Name: o.Name}, Stored: o.Name})
		}
	}
	for _, f := range files {
		o, ok := c.find(f.Stored)
		if !ok {
			log.Error("the backup is incomplete, because the backup location has lost an object", "object", f.Stored)
			continue
		}
		o.Name, s.stored[f.Name] = f.Name, f.Stored
		s.objects = append(s.objects, o)
	}
	slices.SortFunc(s.objects, byName)
	s.layer = layerPrefix + m.ID + "/"
	return nil
}

// through reads an object from the layer, or else from the backup. The data of a block is never rewritten and is found
// only by its meta.json, so it takes no further request.
func through[T any](ctx context.Context, v *View, name string, read func(string) (T, error)) (result T, _ error) {
	s, err := v.load(ctx)
	if err != nil {
		return result, err
	}
	stored, isSaved := s.stored[name]
	if strings.HasPrefix(name, runPrefix) || (isSaved && path.Ext(name) == ".parquet") {
		return read(name)
	}
	result, err = read(s.layer + name)
	if !isSaved || !errors.Is(err, bucket.ErrNotFound) {
		return result, err
	}
	if _, hidden := v.b.Stat(ctx, s.layer+name+hiddenSuffix); !errors.Is(hidden, bucket.ErrNotFound) {
		return result, cmp.Or(hidden, err)
	}
	return read(stored)
}

// Get implements bucket.Bucket.
func (v *View) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	return through(ctx, v, name, func(name string) (io.ReadCloser, error) { return v.b.Get(ctx, name) })
}

// ReadAt implements bucket.Bucket.
func (v *View) ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error) {
	return through(ctx, v, name, func(name string) (int, error) { return v.b.ReadAt(ctx, name, p, off) })
}

// Stat implements bucket.Bucket.
func (v *View) Stat(ctx context.Context, name string) (bucket.Object, error) {
	o, err := through(ctx, v, name, func(name string) (bucket.Object, error) { return v.b.Stat(ctx, name) })
	o.Name = name
	return o, err
}

// Put implements bucket.Bucket.
func (v *View) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	s, err := v.load(ctx)
	if err != nil {
		return err
	}
	return v.b.Put(ctx, s.layer+name, r, size)
}

// Delete implements bucket.Bucket.
func (v *View) Delete(ctx context.Context, name string) error {
	s, err := v.load(ctx)
	if err == nil && s.objects.has(name) {
		err = v.b.Put(ctx, s.layer+name+hiddenSuffix, strings.NewReader(""), 0)
	}
	if err != nil {
		return err
	}
	return v.b.Delete(ctx, s.layer+name)
}

// List implements bucket.Bucket.
func (v *View) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	s, err := v.load(ctx)
	if err != nil {
		return err
	}
	if s.layer == "" {
		return v.b.List(ctx, prefix, f)
	}
	own, err := list(ctx, v.b, s.layer+prefix)
	own = own.without(s.layer)
	isCovered := func(o bucket.Object) bool { return own.has(o.Name) || own.has(o.Name+hiddenSuffix) }
	all := append(slices.DeleteFunc(slices.Clone(s.objects.below(prefix)), isCovered), own...)
	slices.SortFunc(all, byName)
	for _, o := range all {
		if err == nil && !strings.HasSuffix(o.Name, hiddenSuffix) {
			err = f(o)
		}
	}
	return err
}
