package docs_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/testbin"
)

// shell is the reader's terminal: bash in an empty directory. It has a network of its own, so the ports on the page are
// free, and process IDs of its own, so everything that it starts ends with it.
type shell struct {
	t         *testing.T
	dir       string
	input     io.Writer
	exitCodes *bufio.Scanner
}

func startShell(t *testing.T) *shell {
	t.Helper()
	isolated := []string{"--map-root-user", "--net", "--pid", "--fork", "--kill-child", "--mount-proc", "bash", "-c"}
	const prepare = "ip link set lo up && hash curl openssl pgrep"
	if out, err := exec.Command("unshare", append(isolated, prepare)...).CombinedOutput(); err != nil {
		t.Skipf("needs Linux namespaces, ip, curl, openssl and pgrep: %v: %s", err, out)
	}
	programs := filepath.Dir(testbin.Path(t, "tempod"))
	testbin.Path(t, "ringctl")
	s := &shell{t: t, dir: t.TempDir()}
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	cmd := exec.CommandContext(ctx, "unshare", append(isolated, prepare+" && exec bash")...)
	cmd.Dir = s.dir
	cmd.Env = []string{"PATH=" + programs + ":" + os.Getenv("PATH"), "HOME=" + s.dir, "TMPDIR=" + s.dir}
	input, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	output, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Cancel, cmd.WaitDelay = input.Close, 30*time.Second // bash ends with its input, after its processes are gone
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cancel()
		_ = cmd.Wait() // it reports the cancellation
	})
	s.input, s.exitCodes = input, bufio.NewScanner(output)
	return s
}

var (
	// reads matches the commands that change nothing.
	reads = regexp.MustCompile(`^(\w+=\S+ )?(curl -s http|ringctl (--\S+ \S+ )*(status|members|doctor|partitions|` +
		`tenants|simulate|lookup|explain|can-stop|rollout \w+$|` +
		`traces (search|get|why|services|compare|metrics|pins|deletions))\b).*$`)
	// refusal matches the output of a safety check that has prevented a change, also the check of can-stop in a script.
	refusal = regexp.MustCompile(`(?m)^(refused: |no {2,}ingester )`)
)

// follow runs the steps, and fails at the first one whose result is not the one on the page.
func (s *shell) follow(all []step) {
	s.t.Helper()
	for i, next := range all {
		s.expect(next, filepath.Join(s.dir, fmt.Sprint(".output-", i)))
	}
}

// expect runs a step. A reader is slower than a test, so the test waits until the cluster has caught up with the page.
// It repeats a command only if the command reads or was refused, because a second attempt could hide the failure of a
// change. A command in the background is started once, and its output is polled.
func (s *shell) expect(want step, file string) {
	s.t.Helper()
	poll := time.NewTicker(time.Second)
	defer poll.Stop()
	began := time.Now()
	for exit := s.run(want.command, file); ; {
		output, err := os.ReadFile(file)
		if err == nil && exit == want.exit && shows(string(output), want.output) {
			s.t.Logf("%.60q took %s", want.command, time.Since(began).Round(time.Second))
			return
		}
		repeat := reads.MatchString(want.command) || refusal.Match(output)
		canCatchUp := repeat || strings.HasSuffix(want.command, "&")
		if !canCatchUp || time.Since(began) > 5*time.Minute {
			s.t.Fatalf("$ %s\ngot exit code %s and\n%s\nwant exit code %s and\n%s",
				want.command, exit, output, want.exit, strings.Join(want.output, "\n"))
		}
		<-poll.C
		if repeat {
			exit = s.run(want.command, file)
		}
	}
}

// run runs a command with its output in a file, and returns its exit code.
func (s *shell) run(command, file string) string {
	s.t.Helper()
	_, err := fmt.Fprintf(s.input, "{ %s\n} >'%s' 2>&1 </dev/null; echo $?\n", command, file)
	if err != nil || !s.exitCodes.Scan() {
		s.t.Fatalf("$ %s\nthe shell has ended (%v)", command, err)
	}
	return s.exitCodes.Text()
}
