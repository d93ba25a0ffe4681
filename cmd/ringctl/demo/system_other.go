//go:build !unix

package demo

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"

	"github.com/ringctl/ringctl/internal/support/folderlock"
)

// detach does nothing: the processes stop by themselves after Ctrl-C.
func detach(*exec.Cmd) {}

// shareLock does nothing: open files of a running process cannot be removed anyway.
func shareLock(*exec.Cmd, *folderlock.Lock) {}

// isPrivate returns true: every user has a directory for temporary files.
func isPrivate(fs.FileInfo) bool { return true }

// freeze returns an error: there is no signal for it.
func freeze(*os.Process, bool) error { return errors.ErrUnsupported }
