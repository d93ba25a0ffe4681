//go:build linux || darwin || freebsd

package diskspace

import (
	"fmt"

	"golang.org/x/sys/unix"
)

func measure(dir string) (size, free Amount) {
	var s unix.Statfs_t
	if unix.Statfs(dir, &s) != nil {
		return size, free
	}
	available := max(int64(s.Bavail), 0)
	size = Amount{(int64(s.Blocks-s.Bfree) + available) * blockSize(&s), max(int64(s.Files), 0)}
	if size.Bytes <= 0 {
		return Amount{}, Amount{}
	}
	return size, Amount{available * blockSize(&s), max(int64(s.Ffree), 0)}
}

func device(dir string) string {
	var s unix.Stat_t
	if unix.Stat(dir, &s) != nil {
		return dir
	}
	return fmt.Sprint(s.Dev)
}

// touch lets the file system date a file.
func touch(path string) error { return unix.Utimes(path, nil) }

func isFullHere(error) bool { return false }
