package wal

import (
	"errors"
	"os"
	"syscall"
)

// syncData uses fdatasync: it writes the content and the size, but not the
// times of the file. A file system without that call gets fsync.
func syncData(f *os.File) error {
	for {
		err := syscall.Fdatasync(int(f.Fd()))
		if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL) {
			return f.Sync()
		}
		if err != syscall.EINTR {
			return err
		}
	}
}
