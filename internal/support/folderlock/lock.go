// Package folderlock ensures that only one process uses a folder.
//
// [Acquire] opens a file in the folder and locks it. The operating system releases
// the lock when the process ends, even after a crash: the file stays behind, and the
// next process locks it again. The file contains the process id for people; only the
// lock counts.
//
// On a file system without locks the folder is not protected, and [Lock.Enforced]
// returns false.
//
// The file is never removed. Otherwise a process that opened it before the removal
// and one that created it again would both have a lock.
package folderlock

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Name is the name of the file in the folder.
const Name = "process.lock"

// ErrInUse is wrapped by the errors of [Acquire] if another process has locked the
// folder.
var ErrInUse = errors.New("in use by another process")

// InUseError names a locked folder and the process that locked it.
type InUseError struct {
	Dir string
	PID int // 0 if unknown
}

// Error implements error.
func (e *InUseError) Error() string {
	if e.PID == 0 {
		return "directory " + e.Dir + " is in use by another process"
	}
	return fmt.Sprintf("directory %s is in use by process %d", e.Dir, e.PID)
}

// Unwrap returns [ErrInUse].
func (e *InUseError) Unwrap() error { return ErrInUse }

// Lock is a locked folder.
type Lock struct {
	file     *os.File
	enforced bool
}

// Acquire locks a folder, which must exist, for this process. It returns a
// [*InUseError] if the folder is locked, even by this process itself.
func Acquire(dir string) (*Lock, error) {
	path := filepath.Join(dir, Name)
	f, enforced, err := lockFile(path)
	if errors.Is(err, ErrInUse) {
		shown := dir
		if abs, err := filepath.Abs(dir); err == nil {
			shown = abs
		}
		return nil, &InUseError{shown, readPID(path)}
	}
	if err != nil {
		return nil, fmt.Errorf("lock directory %s: %w", dir, err)
	}
	writePID(f)
	return &Lock{f, enforced}, nil
}

// writePID writes the process id to the lock file. Errors are ignored: the lock
// also works on a full disk, where its owner just remains unknown.
func writePID(f *os.File) {
	if err := f.Truncate(0); err != nil {
		return
	}
	f.WriteAt([]byte("pid "+strconv.Itoa(os.Getpid())+"\n"), 0) //nolint:errcheck // see above
}

// maxPIDFile is the number of bytes that readPID reads.
const maxPIDFile = 64

// readPID returns the process id in a lock file, or 0 if there is none.
func readPID(path string) int {
	f, err := os.Open(path)
	if err != nil {
		return 0
	}
	defer f.Close() //nolint:errcheck // only read
	b, err := io.ReadAll(io.LimitReader(f, maxPIDFile))
	if err != nil {
		return 0
	}
	pid, err := strconv.Atoi(strings.TrimPrefix(strings.TrimSpace(string(b)), "pid "))
	if err != nil || pid < 0 {
		return 0
	}
	return pid
}

// Enforced reports whether the file system supports locks. If it does not, another
// process may use the folder as well.
func (l *Lock) Enforced() bool { return l.enforced }

// File returns the lock file. On Unix, a process that inherits it shares the lock,
// which is released when the last such process ends.
func (l *Lock) File() *os.File { return l.file }

// Close releases the lock.
func (l *Lock) Close() error { return l.file.Close() }
