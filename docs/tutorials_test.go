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
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testbin"
	"github.com/ringctl/ringctl/internal/testsize"
)

func TestMain(m *testing.M) {
	defer testbin.Remove()
	m.Run()
}

// TestTutorialOfTempod has no network to install the SDK. It uses the one of .ci/tools clients, or else ends there.
func TestTutorialOfTempod(t *testing.T) {
	testsize.OnlyLong(t)
	all := steps(documents(t)["tutorials/tempod.md"])
	install := slices.IndexFunc(all, func(s step) bool { return strings.Contains(s.command, "pip install") })
	if clients := os.Getenv("RINGCTL_TEST_CLIENTS"); clients != "" {
		all[install].command = fmt.Sprintf("ln -s '%s/venv' venv", clients)
	} else {
		all = all[:install]
	}
	startShell(t).follow(all)
}

// TestRecipeOfBackups starts with the tempod and the trace of the tutorial.
func TestRecipeOfBackups(t *testing.T) {
	pages := documents(t)
	startShell(t).follow(append(steps(pages["tutorials/tempod.md"])[:3], steps(pages["recipes/backup.md"])...))
}

func TestTutorialOfTheDemo(t *testing.T) {
	testsize.OnlyLong(t)
	startShell(t).follow(steps(documents(t)["tutorials/demo.md"]))
}

// threeIngesters stands in for the reader's cluster and for the script that restarts one of its instances.
const threeIngesters = `cat > start.sh <<'END'
tempod --target ingester --instance.id "$1" --data.dir "$1" --ingester.replication-factor 3 \
  --memberlist.bind-addr "127.0.0.$((11 + ${1#*-}))" \
  --memberlist.join 127.0.0.11:7946 --memberlist.join 127.0.0.12:7946 >>"$1.log" 2>&1 &
echo $! >"$1.pid"
END
cat > restart.sh <<'END'
pid=$(cat "$1.pid")
kill "$pid"
while kill -0 "$pid" 2>/dev/null; do sleep 0.1; done
sh start.sh "$1"
END
for n in 0 1 2; do sh start.sh ingester-$n; done`

// TestTutorialOfAnExistingCluster runs the commands on tempod. The page shows the output of Tempo, so only the exit
// codes and the phrases that its text relies on are compared.
func TestTutorialOfAnExistingCluster(t *testing.T) {
	testsize.OnlyLong(t)
	all := steps(documents(t)["tutorials/your-cluster.md"])
	phrases := make([][]string, len(all))
	for _, phrase := range []string{
		"using context prod", "ingester OK 3/3 3 ACTIVE - ok +1 ok +1", "replication factor 3 (cluster)",
		"every quorum remains without ingester-0", "would fail without ingester-0, ingester-1",
		"no: not safe to stop together; safe to stop: ingester-0", "true in",
	} {
		found := false
		for i, s := range all {
			if shows(strings.Join(s.output, "\n"), []string{"…" + phrase + "…"}) {
				phrases[i], found = append(phrases[i], "…"+phrase+"…"), true
			}
		}
		if !found {
			t.Errorf("the page does not show %q", phrase)
		}
	}
	for i := range all {
		all[i].output = phrases[i]
	}
	startShell(t).follow(append([]step{{command: threeIngesters, exit: "0"}}, all...))
}

func TestOutputIsCompared(t *testing.T) {
	const got = "RING   HEALTHY  AGE\ningester  8/9  12s\ndone\n"
	for shown, want := range map[string]bool{
		"RING HEALTHY AGE\ningester 8/9 3s": true,
		"…\ningester …\n…":                  true,
		"ingester 9/9 3s":                   false,
		"ingester 8/9":                      false,
		"done\nRING HEALTHY AGE":            false,
	} {
		if shows(got, strings.Split(shown, "\n")) != want {
			t.Errorf("%q in %q: got %v, want %v", shown, got, !want, want)
		}
	}
}

// step is a command of a tutorial with the output and the exit code that the page shows.
type step struct {
	command, exit string
	output        []string
}

// steps returns a step for each sh block and for each prompt of a console block. The exit code is 0 unless the next
// command is `echo $?`.
func steps(page string) (all []step) {
	for _, m := range block.FindAllStringSubmatch(page, -1) {
		switch m[1] {
		case "sh":
			all = append(all, step{command: strings.TrimSpace(m[2]), exit: "0"})
		case "console":
			for _, text := range strings.Split("\n"+strings.TrimSpace(m[2]), "\n$ ")[1:] {
				lines := strings.Split(text, "\n")
				if lines[0] == "echo $?" {
					all[len(all)-1].exit = lines[1]
					continue
				}
				all = append(all, step{command: lines[0], exit: "0", output: lines[1:]})
			}
		}
	}
	return all
}

// varying matches what differs between runs: times, ages, shares, free ports and the random ends of node names.
var varying = regexp.MustCompile(
	`\d{4}-\d\d-\d\d.[\d:]{8}Z|\b(\d+m)?\d+s\b|\d+\.\d+( ?%|x)|:\d{5}\b|-[0-9a-f]{8}\b`)

func normalize(line string) string {
	return varying.ReplaceAllString(strings.Join(strings.Fields(line), " "), "N")
}

// shows reports whether the output has these lines in this order, perhaps among others. "…" matches any text.
func shows(output string, lines []string) bool {
	got := strings.Split(output, "\n")
	for _, line := range lines {
		if line == "…" {
			continue
		}
		want := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(normalize(line)), "…", ".*") + "$")
		for len(got) > 0 && !want.MatchString(normalize(got[0])) {
			got = got[1:]
		}
		if len(got) == 0 {
			return false
		}
		got = got[1:]
	}
	return true
}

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
	const prepare = "ip link set lo up && hash curl pgrep"
	if out, err := exec.Command("unshare", append(isolated, prepare)...).CombinedOutput(); err != nil {
		t.Skipf("needs Linux namespaces, ip, curl and pgrep: %v: %s", err, out)
	}
	programs := filepath.Dir(testbin.Path(t, "tempod"))
	testbin.Path(t, "ringctl")
	s := &shell{t: t, dir: t.TempDir()}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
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

// follow runs the steps. A reader is slower than a test, so a step is repeated until the cluster has caught up with
// the page. A command in the background is started once, and only its output is polled.
func (s *shell) follow(all []step) {
	s.t.Helper()
	if len(all) == 0 {
		s.t.Fatal("the page has no commands")
	}
	poll := time.NewTicker(500 * time.Millisecond)
	defer poll.Stop()
	for i, step := range all {
		file := filepath.Join(s.dir, fmt.Sprint(".output-", i))
		deadline := time.Now().Add(3 * time.Minute)
		for exit := s.run(step.command, file); ; {
			output, err := os.ReadFile(file)
			if err == nil && exit == step.exit && shows(string(output), step.output) {
				break
			}
			if time.Now().After(deadline) {
				s.t.Fatalf("$ %s\ngot exit code %s and\n%s\nwant exit code %s and\n%s",
					step.command, exit, output, step.exit, strings.Join(step.output, "\n"))
			}
			<-poll.C
			if !strings.HasSuffix(step.command, "&") {
				exit = s.run(step.command, file)
			}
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
