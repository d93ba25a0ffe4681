//go:build unix

package demo

import (
	"io/fs"
	"os"
	"os/exec"
	"syscall"

	"github.com/ringctl/ringctl/internal/support/folderlock"
)

// detach protects a process from Ctrl-C at the terminal, because the demo stops it.
func detach(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

// shareLock passes the lock of the directory to a process, which can outlive the demo.
func shareLock(cmd *exec.Cmd, lock *folderlock.Lock) {
	cmd.ExtraFiles = append(cmd.ExtraFiles, lock.File())
}

// isPrivate reports whether only this user has access.
func isPrivate(info fs.FileInfo) bool {
	st, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(st.Uid) == os.Geteuid() && info.Mode().Perm()&0o077 == 0
}

// freeze stops a process from running, or continues it.
func freeze(p *os.Process, frozen bool) error {
	if frozen {
		return p.Signal(syscall.SIGSTOP)
	}
	return p.Signal(syscall.SIGCONT)
}
