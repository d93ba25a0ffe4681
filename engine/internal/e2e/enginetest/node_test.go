package enginetest

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/await"
	"github.com/ringctl/ringctl/internal/testing/testbin"
)

func TestMain(m *testing.M) {
	defer testbin.Remove()
	m.Run()
}

// tempod returns the path of the program under test.
func tempod(t testing.TB) string {
	t.Helper()
	if path := os.Getenv("RINGCTL_TEST_TEMPOD"); path != "" {
		return path
	}
	return testbin.Path(t, "tempod")
}

// patience bounds every wait for tempod, on a busy machine with a slow disk.
const patience = 2 * time.Minute

// until waits for a condition of other processes.
var until = await.Until

// node is one tempod process, which may be restarted.
type node struct {
	t    testing.TB
	name string
	args []string
	log  string // path

	program string // empty: the tempod under test

	mu    sync.Mutex
	addrs map[string]string // from the ready line
	cmd   *exec.Cmd
	stdin io.Closer     // closing it asks the process to stop; the system closes it when the test dies
	ended chan struct{} // closed when the process is gone
}

func (n *node) addr(name string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.addrs[name]
}

func (n *node) http() string { return "http://" + n.addr("http") }

// exec starts the process without waiting for it.
func (n *node) exec() (ready <-chan map[string]string) {
	n.t.Helper()
	logFile, err := os.OpenFile(n.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		n.t.Fatal(err)
	}
	defer logFile.Close()
	cmd := exec.Command(cmp.Or(n.program, tempod(n.t)), append([]string{"--stop-on-stdin-eof"}, n.args...)...)
	cmd.Stderr = logFile
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		n.t.Fatal(err)
	}
	stdin, err := cmd.StdinPipe()
	if err != nil {
		n.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		n.t.Fatal(err)
	}
	lines, ended := make(chan map[string]string, 1), make(chan struct{})
	n.mu.Lock()
	n.cmd, n.stdin, n.ended = cmd, stdin, ended
	n.mu.Unlock()
	go func() {
		defer close(ended)
		for s := bufio.NewScanner(stdout); s.Scan(); {
			if rest, ok := strings.CutPrefix(s.Text(), "tempod ready"); ok {
				lines <- fields(rest)
			}
		}
		cmd.Wait() //nolint:errcheck // the exit code is in cmd.ProcessState
	}()
	return lines
}

func fields(line string) map[string]string {
	out := map[string]string{}
	for f := range strings.FieldsSeq(line) {
		if k, v, ok := strings.Cut(f, "="); ok {
			out[k] = v
		}
	}
	return out
}

// launch starts the process and waits for its ready line.
func (n *node) launch() {
	n.t.Helper()
	lines := n.exec()
	timeout := time.NewTimer(patience)
	defer timeout.Stop()
	select {
	case addrs := <-lines:
		n.mu.Lock()
		n.addrs = addrs
		n.mu.Unlock()
	case <-n.ended:
		n.t.Fatalf("%s ended while starting:\n%s", n.name, n.logText())
	case <-timeout.C:
		n.t.Fatalf("%s has no ready line after %s:\n%s", n.name, patience, n.logText())
	}
}

// ready waits until /ready succeeds.
func (n *node) ready() *node {
	n.t.Helper()
	until(n.t, n.name+" ready", func() error {
		code, body, err := n.get("/ready")
		if err != nil || code != http.StatusOK {
			return fmt.Errorf("%d %s %v\n%s", code, body, err, n.logText())
		}
		return nil
	})
	return n
}

// get reads a page of the process.
func (n *node) get(path string) (int, string, error) {
	resp, err := http.Get(n.http() + path)
	if err != nil {
		return 0, "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return resp.StatusCode, string(body), err
}

// kill ends the process without a shutdown and waits for it.
func (n *node) kill() {
	n.mu.Lock()
	cmd, ended, stdin := n.cmd, n.ended, n.stdin
	n.mu.Unlock()
	if cmd == nil {
		return
	}
	cmd.Process.Kill() //nolint:errcheck // it may be gone already
	<-ended
	stdin.Close()
}

// stop shuts the process down and returns its exit code.
func (n *node) stop() int {
	n.t.Helper()
	if err := n.cmd.Process.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) {
		n.t.Fatal(err)
	}
	return n.wait()
}

// wait waits for the end of the process and returns its exit code.
func (n *node) wait() int {
	n.t.Helper()
	timeout := time.NewTimer(patience)
	defer timeout.Stop()
	select {
	case <-n.ended:
	case <-timeout.C:
		n.cmd.Process.Signal(syscall.SIGQUIT) //nolint:errcheck // for its stacks
		<-n.ended
		n.t.Fatalf("%s does not stop:\n%s", n.name, n.logText())
	}
	return n.cmd.ProcessState.ExitCode()
}

func (n *node) logText() string {
	b, err := os.ReadFile(n.log)
	if err != nil {
		return err.Error()
	}
	const most = 20_000
	return string(b[max(0, len(b)-most):])
}

// newNode creates a process without starting it. The end of the test ends it.
func newNode(t testing.TB, name string, args ...string) *node {
	t.Helper()
	n := &node{t: t, name: name, args: args, log: filepath.Join(t.TempDir(), name+".log")}
	t.Cleanup(func() {
		n.kill()
		if t.Failed() {
			t.Logf("log of %s:\n%s", name, n.logText())
		}
	})
	return n
}

// anyPort returns flags for free ports on loopback.
var anyPort = []string{"--server.http-listen-address=127.0.0.1", "--server.http-listen-port=0", "--server.grpc-listen-address=127.0.0.1",
	"--server.grpc-listen-port=0", "--otlp.grpc-endpoint=127.0.0.1:0", "--otlp.http-endpoint=127.0.0.1:0", "--memberlist.bind-port=0", "--instance.id=single"}

// single creates a node with all components and a configuration file over the
// defaults.
func single(t testing.TB, dir, yaml string) *node {
	t.Helper()
	config := filepath.Join(t.TempDir(), "tempod.yaml")
	if err := os.WriteFile(config, []byte(yaml), 0o600); err != nil {
		t.Fatal(err)
	}
	n := newNode(t, "single", append([]string{"--config.file", config, "--data.dir", dir}, anyPort...)...)
	return n
}
