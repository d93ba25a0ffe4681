package diskspace

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

// The ballast is a hundredth of the disk, up to these limits. Each file is one inode to give away.
const (
	maxBallastBytes = 4 << 20
	maxBallastFiles = 32
)

// AbandonedAfter is the age at which an unfinished file of a local bucket may be removed to free space. The files of
// the ballast look like those, so they are never that old.
const AbandonedAfter = 10 * time.Minute

// ballastFile names a file. A local bucket does not list names with this ending, so no copy of the bucket has them.
func (d *Disk) ballastFile(n int64) string {
	return filepath.Join(d.cfg.Dir, d.cfg.Ballast, strconv.FormatInt(n, 10)+".tmp")
}

// Refill writes the files of the ballast that are missing, as long as that leaves the reserve free.
func (d *Disk) Refill() error {
	if d.cfg.Ballast == "" {
		return nil
	}
	d.ballast.Lock()
	defer d.ballast.Unlock()
	u, files := d.Usage(), int64(maxBallastFiles)
	if u.Size.Inodes > 0 {
		files = min(files, u.Reserve().Inodes)
	}
	for n := range files {
		path, size := d.ballastFile(n), min(u.Size.Bytes/100, maxBallastBytes)/files
		if info, err := os.Stat(path); err == nil && info.Size() >= size/2 {
			if time.Since(info.ModTime()) > AbandonedAfter/2 {
				_ = touch(path) // at worst it is removed and written again
			}
			continue
		}
		if size == 0 || !d.Usage().Fits(size) {
			continue
		}
		noise := make([]byte, size) // zeros would take no space where files are compressed
		_, _ = rand.Read(noise)     // it never fails
		switch err := os.Mkdir(filepath.Dir(path), 0o700); {
		case errors.Is(err, fs.ErrNotExist): // Dir is not created here, because its disk may be missing
			return nil
		case err != nil && !errors.Is(err, fs.ErrExist):
			return err
		}
		if err := os.WriteFile(path, noise, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// Spend calls write, and again after giving up a file of the ballast, for as long as the disk is too full for it. The
// space is freed at the last moment, because the program that has filled the disk would take it too.
func (d *Disk) Spend(write func() error) error {
	err := write()
	if d == nil || d.cfg.Ballast == "" || !IsFull(err) {
		return err
	}
	d.ballast.Lock()
	defer d.ballast.Unlock()
	for n := int64(0); n < maxBallastFiles && IsFull(err); n++ {
		if os.Remove(d.ballastFile(n)) == nil {
			err = write()
		}
	}
	return err
}

// Spending returns a bucket that writes the objects below some prefixes with [Disk.Spend].
func (d *Disk) Spending(b bucket.Bucket, prefixes ...string) bucket.Bucket {
	return &spending{b, d, prefixes}
}

type spending struct {
	bucket.Bucket
	disk     *Disk
	prefixes []string
}

// Put implements bucket.Bucket.
func (s *spending) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	content, canRepeat := r.(io.ReaderAt)
	for _, prefix := range s.prefixes {
		if strings.HasPrefix(name, prefix) && canRepeat && size >= 0 {
			return s.disk.Spend(func() error { return s.Bucket.Put(ctx, name, io.NewSectionReader(content, 0, size), size) })
		}
	}
	return s.Bucket.Put(ctx, name, r, size)
}
