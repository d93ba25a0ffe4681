// Package durable writes files and folders so that they survive a power cut.
package durable

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
)

// SyncDir makes the names in a folder durable: after a file was created, renamed
// or removed in it. Windows has no such operation and needs none: it writes names
// together with the file. Neither have SMB and some shared folders of virtual machines.
func SyncDir(dir string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	d, err := os.Open(dir)
	if err != nil {
		return fmt.Errorf("sync directory: %w", err)
	}
	if err = d.Sync(); errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL) {
		err = nil
	}
	if err := errors.Join(err, d.Close()); err != nil {
		return fmt.Errorf("sync directory: %w", err)
	}
	return nil
}

// Open opens a file with the flags of package os. Only its owner may read a file that it creates. A symbolic link is an
// error: it may lead to a file of another user.
func Open(path string, flag int) (*os.File, error) { return os.OpenFile(path, flag|noFollow, 0o600) }

// Create creates or truncates a file, see [Open].
func Create(path string) (*os.File, error) {
	return Open(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC)
}

const tempMark = ".tmp-"

// Unfinished reports whether a file name is one that a crash in [WriteFile] leaves behind, and what it was to be.
func Unfinished(name string) (final string, ok bool) {
	at := strings.LastIndex(name, tempMark)
	if at < 0 {
		return "", false
	}
	_, err := strconv.ParseUint(name[at+len(tempMark):], 10, 64)
	return name[:at], err == nil
}

// WriteFile replaces the file path, which only its owner may read. Readers and a
// crash see the old content or the new one, never a part.
func WriteFile(path string, data []byte) (err error) {
	dir := filepath.Dir(path)
	f, err := os.CreateTemp(dir, filepath.Base(path)+tempMark+"*")
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.Remove(f.Name()))
		}
	}()
	_, err = f.Write(data)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), path); err != nil {
		return err
	}
	return SyncDir(dir)
}
