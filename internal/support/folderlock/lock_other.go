//go:build !(darwin || dragonfly || freebsd || linux || netbsd || openbsd || windows)

package folderlock

import "os"

// lockFile only opens the file. These systems have no locks that are released when
// the process ends.
func lockFile(path string) (f *os.File, enforced bool, err error) {
	f, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	return f, false, err
}
