package demo

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/ringctl/ringctl/internal/support/folderlock"
)

// dirPrefix starts the names of the directories of demos.
const dirPrefix = "ringctl-demo-"

// makeDir creates a directory for a demo. It stays locked until the demo and all of its processes have ended.
func makeDir() (string, *folderlock.Lock, error) {
	dir, err := os.MkdirTemp("", dirPrefix)
	if err != nil {
		return "", nil, fmt.Errorf("create a directory for the demo: %w", err)
	}
	lock, err := folderlock.Acquire(dir)
	if err != nil {
		return "", nil, errors.Join(err, os.RemoveAll(dir))
	}
	return dir, lock, nil
}

// removeAbandoned removes the directories of demos that were killed, and returns their number.
func removeAbandoned(tmp string) (int, error) {
	entries, err := os.ReadDir(tmp)
	if err != nil {
		return 0, fmt.Errorf("find directories of earlier demos: %w", err)
	}
	removed := 0
	var errs []error
	for _, e := range entries {
		dir := filepath.Join(tmp, e.Name())
		if !strings.HasPrefix(e.Name(), dirPrefix) || !isDemo(dir) {
			continue
		}
		abandoned, err := isAbandoned(dir)
		if abandoned && err == nil {
			err = os.RemoveAll(dir)
		}
		switch {
		case err != nil:
			errs = append(errs, fmt.Errorf("remove the directory of an earlier demo: %w", err))
		case abandoned:
			removed++
		}
	}
	return removed, errors.Join(errs...)
}

// isAbandoned reports whether no process uses a demo's directory. It is false on file systems without locks.
func isAbandoned(dir string) (bool, error) {
	lock, err := folderlock.Acquire(dir)
	if err != nil {
		return false, nil //nolint:nilerr // in use
	}
	return lock.Enforced(), lock.Close()
}

// isDemo reports whether a directory belongs to this user and has the files of a demo. A demo that is starting has no
// configuration yet, which protects it.
func isDemo(dir string) bool {
	info, err := os.Lstat(dir)
	if err != nil || !info.IsDir() || !isPrivate(info) {
		return false
	}
	for _, name := range []string{folderlock.Name, configName} {
		if f, err := os.Lstat(filepath.Join(dir, name)); err != nil || !f.Mode().IsRegular() {
			return false
		}
	}
	return true
}
