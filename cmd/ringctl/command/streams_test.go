package command

import (
	"strings"
	"syscall"
	"testing"
)

type failingWriter struct{ err error }

func (w failingWriter) Write([]byte) (int, error) { return 0, w.err }

func TestFailedOutput(t *testing.T) {
	for _, line := range []string{"version", "--help", "completion bash", "doctor --list -o json"} {
		env, _, stderr := testEnv(strings.Fields(line)...)
		env.Stdout = failingWriter{syscall.ENOSPC}
		if code := Run(t.Context(), env); code != 9 || !strings.Contains(stderr.String(), "output is incomplete") {
			t.Errorf("%s on a full disk: got exit code %d and %q, want 9 and the cause", line, code, stderr)
		}
		stderr.Reset()
		env.Stdout = failingWriter{syscall.EPIPE}
		if code := Run(t.Context(), env); code != 141 || strings.Contains(stderr.String(), "error") {
			t.Errorf("%s into a closed pipe: got exit code %d and %q, want 141 and no error", line, code, stderr)
		}
	}
}
