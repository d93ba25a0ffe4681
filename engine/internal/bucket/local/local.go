// Package local implements a bucket on a folder: one file per object, one folder per
// part of the name.
//
// Put writes a temporary file, syncs it, renames it and syncs the folder, so a power
// cut leaves either the old or the new object. Folders are created with their first
// object and removed with their last. Unlike on S3, "name" and "name/other" cannot
// both be objects.
package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// tempSuffix ends the names of unfinished files. [bucket.CheckName] refuses it for
// objects.
const tempSuffix = ".tmp"

// staleAfter is the age at which an unfinished file is considered abandoned.
const staleAfter = 24 * time.Hour

// Bucket is a folder. It implements [bucket.Bucket].
type Bucket struct{ root string }

var _ bucket.Bucket = (*Bucket)(nil)

// Open returns a bucket in the folder root, creating it if necessary. It removes
// unfinished files older than a day.
func Open(root string) (*Bucket, error) {
	if root == "" {
		return nil, errors.New("local bucket: no directory configured")
	}
	root, err := filepath.Abs(root)
	if err == nil {
		err = os.MkdirAll(root, 0o700)
	}
	if err != nil {
		return nil, fmt.Errorf("local bucket: %w", err)
	}
	b := &Bucket{root: root}
	return b, b.removeUnfinished(time.Now().Add(-staleAfter))
}

// OpenExisting returns the bucket in a folder, which it neither creates nor cleans up.
func OpenExisting(root string) (*Bucket, error) {
	if _, err := os.Stat(root); err != nil {
		return nil, fmt.Errorf("%w: %w", bucket.ErrNoBucket, err)
	}
	root, err := filepath.Abs(root)
	return &Bucket{root: root}, err
}

// removeUnfinished removes unfinished files last written before a time. It skips
// what it cannot read or remove.
func (b *Bucket) removeUnfinished(before time.Time) error {
	return filepath.WalkDir(b.root, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !b.isUnfinished(path) {
			return nil
		}
		if info, err := d.Info(); err == nil && info.ModTime().Before(before) {
			_ = os.Remove(path)
		}
		return nil
	})
}

// Root returns the folder.
func (b *Bucket) Root() string { return b.root }

func (b *Bucket) path(name string) (string, error) {
	if err := bucket.CheckName(name); err != nil {
		return "", err
	}
	return filepath.Join(b.root, filepath.FromSlash(name)), nil
}

// wrapError names the operation, object and folder in an error, and wraps the
// matching error of package bucket.
func (b *Bucket) wrapError(op, name string, err error) error {
	if err == nil {
		return nil
	}
	var pe *fs.PathError
	var le *os.LinkError
	switch {
	case errors.As(err, &pe):
		err = pe.Err
	case errors.As(err, &le):
		err = le.Err
	}
	switch {
	case errors.Is(err, fs.ErrNotExist) || isNotDir(err) && op != "put":
		err = bucket.ErrNotFound
		if _, serr := os.Stat(b.root); errors.Is(serr, fs.ErrNotExist) {
			err = bucket.ErrNoBucket
		}
	case errors.Is(err, fs.ErrPermission):
		err = fmt.Errorf("%w: %w", bucket.ErrDenied, err)
	}
	return fmt.Errorf("%s %q in directory %s: %w", op, name, b.root, err)
}

// Put implements bucket.Bucket.
func (b *Bucket) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	path, err := b.path(name)
	if err != nil {
		return err
	}
	if err := ctx.Err(); err != nil {
		return b.wrapError("put", name, err)
	}
	if err := b.write(path, bucket.ExactReader(ctx, r, size)); err != nil {
		b.prune(filepath.Dir(path))
		return b.wrapError("put", name, err)
	}
	return nil
}

// prune removes a folder and its parents as long as they are empty.
func (b *Bucket) prune(dir string) {
	// Rmdir refuses a folder that is not empty, which ends the loop. os.Remove would also take a link to a full one.
	for dir != b.root && syscall.Rmdir(dir) == nil {
		dir = filepath.Dir(dir)
	}
}

func (b *Bucket) write(path string, r io.Reader) error {
	tmp, err := b.createTemp(path)
	if err != nil {
		return err
	}
	_, err = io.Copy(tmp, r)
	if err == nil {
		err = tmp.Sync()
	}
	if cerr := tmp.Close(); err == nil {
		err = cerr
	}
	if err == nil {
		err = os.Rename(tmp.Name(), path)
	}
	if err != nil {
		_ = os.Remove(tmp.Name())
		return err
	}
	return b.syncParents(filepath.Dir(path))
}

// createTemp creates a temporary file next to path, and the folders above it. It
// retries because a concurrent Delete may remove an empty folder.
func (b *Bucket) createTemp(path string) (*os.File, error) {
	dir, base := filepath.Split(path)
	if _, err := os.Stat(b.root); err != nil {
		return nil, err // do not recreate the root, its disk may be missing
	}
	for try := 0; ; try++ {
		err := os.MkdirAll(dir, 0o700)
		if err != nil {
			return nil, err
		}
		f, err := os.CreateTemp(dir, base+tempMark+"*"+tempSuffix)
		if err == nil {
			return f, nil
		}
		if !errors.Is(err, fs.ErrNotExist) || try >= 10 {
			return nil, err
		}
	}
}

// syncParents makes a new name durable: it syncs the folder and those above it,
// which may be new as well.
func (b *Bucket) syncParents(dir string) error {
	for {
		if err := durable.SyncDir(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if dir == b.root {
			return nil
		}
		dir = filepath.Dir(dir)
	}
}

// Get implements bucket.Bucket.
func (b *Bucket) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	f, err := b.open(ctx, "get", name)
	if err != nil {
		return nil, err
	}
	return f, nil
}

func (b *Bucket) open(ctx context.Context, op, name string) (*os.File, error) {
	path, err := b.path(name)
	if err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, b.wrapError(op, name, err)
	}
	// Regular files ignore O_NONBLOCK. Without it, Go sets and clears it in four further system calls, and opening a
	// named pipe waits for a writer.
	f, err := durable.Open(path, os.O_RDONLY|syscall.O_NONBLOCK)
	if err != nil {
		return nil, b.wrapError(op, name, err)
	}
	info, err := f.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = fs.ErrNotExist
	}
	if err != nil {
		_ = f.Close()
		return nil, b.wrapError(op, name, err)
	}
	return f, nil
}

// ReadAt implements bucket.Bucket.
func (b *Bucket) ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error) {
	f, err := b.open(ctx, "read", name)
	if err != nil {
		return 0, err
	}
	defer f.Close() //nolint:errcheck // only read
	n, err := f.ReadAt(p, off)
	if errors.Is(err, io.EOF) {
		if n == len(p) {
			return n, nil
		}
		return n, io.EOF
	}
	return n, b.wrapError("read", name, err)
}

// Stat implements bucket.Bucket.
func (b *Bucket) Stat(ctx context.Context, name string) (bucket.Object, error) {
	path, err := b.path(name)
	if err != nil {
		return bucket.Object{}, err
	}
	err = ctx.Err()
	var info fs.FileInfo
	if err == nil {
		info, err = os.Lstat(path)
	}
	if err == nil && !info.Mode().IsRegular() {
		err = fs.ErrNotExist
	}
	if err != nil {
		return bucket.Object{}, b.wrapError("stat", name, err)
	}
	return bucket.Object{Name: name, Size: info.Size(), Modified: info.ModTime()}, nil
}

// Delete implements bucket.Bucket.
func (b *Bucket) Delete(ctx context.Context, name string) error {
	path, err := b.path(name)
	if err != nil {
		return err
	}
	if err := ctx.Err(); err != nil {
		return b.wrapError("delete", name, err)
	}
	info, err := os.Lstat(path)
	if err == nil && !info.IsDir() {
		err = os.Remove(path)
	}
	if errors.Is(err, fs.ErrNotExist) || isNotDir(err) {
		err = nil
	}
	if err != nil {
		return b.wrapError("delete", name, err)
	}
	b.prune(filepath.Dir(path))
	return nil
}

// List implements bucket.Bucket.
func (b *Bucket) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	if prefix != "" {
		if err := bucket.CheckName(strings.TrimSuffix(prefix, "/")); err != nil {
			return err
		}
	}
	if _, err := os.Stat(b.root); err != nil {
		return b.wrapError("list", prefix, err)
	}
	folder := prefix[:strings.LastIndexByte(prefix, '/')+1]
	return b.walk(ctx, folder, prefix, f)
}

// walk visits a folder in the order of full object names, for which a folder sorts
// as if its name ended in a slash.
func (b *Bucket) walk(ctx context.Context, folder, prefix string, f func(bucket.Object) error) error {
	if err := ctx.Err(); err != nil {
		return b.wrapError("list", prefix, err)
	}
	entries, err := os.ReadDir(filepath.Join(b.root, filepath.FromSlash(folder)))
	if errors.Is(err, fs.ErrNotExist) || isNotDir(err) {
		return nil
	}
	if err == nil && len(entries) > 0 { // a folder may permit listing its entries, but not reaching them
		if _, unreachable := entries[0].Info(); errors.Is(unreachable, fs.ErrPermission) {
			err = unreachable
		}
	}
	if errors.Is(err, fs.ErrPermission) {
		return b.listUnreadable(folder, prefix, err, f)
	}
	if err != nil {
		return b.wrapError("list", prefix, err)
	}
	slices.SortFunc(entries, func(x, y fs.DirEntry) int { return cmp.Compare(sortName(x), sortName(y)) })
	for _, e := range entries {
		name := folder + sortName(e)
		if strings.HasSuffix(name, "/") {
			switch {
			case !strings.HasPrefix(name, prefix):
				continue
			case e.IsDir():
				err = b.walk(ctx, name, prefix, f)
			default:
				err = b.listUnreadable(name, prefix, errLink, f)
			}
			if err != nil {
				return err
			}
			continue
		}
		if !strings.HasPrefix(name, prefix) || strings.HasSuffix(name, tempSuffix) || !e.Type().IsRegular() {
			continue
		}
		info, err := e.Info()
		if errors.Is(err, fs.ErrNotExist) {
			continue // deleted in the meantime
		}
		if err != nil {
			return b.wrapError("list", name, err)
		}
		if err := f(bucket.Object{Name: name, Size: info.Size(), Modified: info.ModTime()}); err != nil {
			return err
		}
	}
	return nil
}

// errLink is the reason for which a listing does not enter a symbolic link. What is listed is merged and deleted in
// time, and a link may lead to the data of someone else.
var errLink = errors.New("it is a symbolic link; put the file or directory in its place, or mount it there")

// listUnreadable lists [bucket.Unreadable] for a link, or for a folder that belongs to another user, such as
// lost+found. Leaving it out would turn the objects in it into objects that do not exist.
func (b *Bucket) listUnreadable(folder, prefix string, cause error, f func(bucket.Object) error) error {
	if strings.HasPrefix(prefix, "~") || folder == "" || folder == prefix {
		return b.wrapError("list", folder, cause)
	}
	o := bucket.Object{Name: folder + bucket.Unreadable, Modified: time.Now()}
	if info, err := os.Stat(filepath.Join(b.root, filepath.FromSlash(folder))); err == nil {
		o.Modified = info.ModTime()
	}
	return f(o)
}

func sortName(e fs.DirEntry) string {
	if e.IsDir() || e.Type() == fs.ModeSymlink {
		return e.Name() + "/"
	}
	return e.Name()
}

// isNotDir reports whether a part of the path is a file.
func isNotDir(err error) bool { return errors.Is(err, syscall.ENOTDIR) }
