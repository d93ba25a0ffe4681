// Package machine checks what tempod would otherwise assume about the machine: that its folders can be written, that
// their file systems support its calls and tell its names apart, and that no proxy is in the way.
package machine

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"unicode"

	"github.com/ringctl/ringctl/internal/support/folderlock"
)

// Folder describes the file system of a folder.
type Folder struct {
	// IgnoresCase is true if two names that differ only in letter case are one file.
	IgnoresCase bool
	// NoLocks is true if nothing keeps a second process out.
	NoLocks bool
}

// Probe creates a folder if need be, and makes each kind of call in it with which tempod stores an object. With log, it
// adds those of a write-ahead log. The error names the first call that fails. A full disk is no error, because it is
// an ordinary state. IgnoresCase is valid also with an error.
func Probe(dir string, log bool) (f Folder, err error) {
	var scratch string
	if err = os.MkdirAll(dir, 0o700); err == nil {
		scratch, err = os.MkdirTemp(dir, "~probe-*.tmp") // neither a tenant nor an object
	}
	f.IgnoresCase = ignoresCase(dir)
	if err == nil {
		err = cmp.Or(f.tryCalls(scratch, log), os.RemoveAll(scratch))
	}
	if err == nil || errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return f, nil
	}
	return f, fmt.Errorf("directory %s cannot be used: %w", dir, err)
}

func (f *Folder) tryCalls(dir string, log bool) error {
	first, second := filepath.Join(dir, "first.tmp"), filepath.Join(dir, "second.tmp")
	for range 2 { // the second rename replaces a file
		if err := cmp.Or(write(first, log), os.Rename(first, second)); err != nil {
			return err
		}
	}
	if !log {
		return nil
	}
	lock, err := folderlock.Acquire(dir)
	if err != nil {
		return err
	}
	f.NoLocks = !lock.Enforced()
	return lock.Close()
}

func write(path string, log bool) error {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = file.WriteString("probe")
	if err = cmp.Or(err, file.Sync()); err == nil && log {
		_, err = file.WriteAt([]byte("P"), 0)
		err = cmp.Or(err, file.Truncate(1))
	}
	return cmp.Or(err, file.Close())
}

// ignoresCase looks up an entry of a folder under another spelling. It writes nothing, so it also works on a disk that
// is full or read-only.
func ignoresCase(dir string) bool {
	names, _ := namesIn(dir) // a folder without entries has none to confuse
	for _, name := range names {
		other := strings.Map(swapCase, name)
		if slices.Contains(names, other) {
			continue
		}
		if _, err := os.Lstat(filepath.Join(dir, other)); err == nil {
			return true
		}
		if _, err := os.Lstat(filepath.Join(dir, name)); err == nil { // otherwise it has just been removed
			return false
		}
	}
	return false
}

func swapCase(r rune) rune {
	if r > unicode.MaxASCII {
		return r
	}
	if unicode.IsUpper(r) {
		return unicode.ToLower(r)
	}
	return unicode.ToUpper(r)
}

func namesIn(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}

// CannotCreate reports whether a path is absent, and lies in a folder that is read-only for this process.
func CannotCreate(path string) bool {
	if _, err := os.Lstat(path); err == nil {
		return false
	}
	for dir := filepath.Dir(path); ; dir = filepath.Dir(dir) {
		scratch, err := os.MkdirTemp(dir, "~probe-*.tmp")
		if err == nil {
			_ = os.Remove(scratch) // an empty folder does no harm
		}
		if !errors.Is(err, fs.ErrNotExist) || dir == filepath.Dir(dir) {
			return errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS)
		}
	}
}
