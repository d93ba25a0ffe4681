package diskspace

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/windows"
)

func measure(dir string) (size, free Amount) {
	var available, total uint64
	name, err := windows.UTF16PtrFromString(dir)
	if err != nil || windows.GetDiskFreeSpaceEx(name, &available, &total, nil) != nil {
		return size, free
	}
	return Amount{Bytes: int64(total)}, Amount{Bytes: int64(available)}
}

func device(dir string) string {
	if abs, err := filepath.Abs(dir); err == nil {
		return strings.ToLower(filepath.VolumeName(abs))
	}
	return dir
}

// touch dates a file by the clock of this machine: Windows cannot leave that to a server.
func touch(path string) error { return os.Chtimes(path, time.Time{}, time.Now()) }

func isFullHere(err error) bool {
	return errors.Is(err, windows.ERROR_DISK_FULL) || errors.Is(err, windows.ERROR_HANDLE_DISK_FULL)
}
