//go:build unix

package await

import (
	"errors"
	"fmt"
	"os"
	"syscall"
)

// Suspend stops a running child process and returns when all of its threads stand still. The signal alone takes
// effect only when one of them is scheduled to receive it; on a busy machine, the others serve requests until then.
func Suspend(p *os.Process) error {
	if err := p.Signal(syscall.SIGSTOP); err != nil {
		return err
	}
	for {
		var status syscall.WaitStatus
		_, err := syscall.Wait4(p.Pid, &status, syscall.WUNTRACED, nil)
		switch {
		case errors.Is(err, syscall.EINTR):
		case err == nil && !status.Stopped():
			return fmt.Errorf("process %d ended instead of stopping", p.Pid)
		default:
			return err
		}
	}
}
