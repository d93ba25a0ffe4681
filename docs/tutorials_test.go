package docs_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testbin"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func TestMain(m *testing.M) {
	if addr := os.Getenv(storeVariable); addr != "" {
		fmt.Fprintln(os.Stderr, serveStore(addr))
		return
	}
	defer testbin.Remove()
	m.Run()
}

// reading describes how a test follows a tutorial or a recipe.
type reading struct {
	// before provides what the page says that it needs.
	before []step
	// skip is the number of steps at the start of the page for which before stands in.
	skip int
	// replace maps a part of a command to what the reader types in its place.
	replace map[string]string
	// phrases are for a page that shows measurements, or the output of another cluster. Only the exit codes and these
	// phrases, on which its text relies, are compared.
	phrases []string
	// ownTest is set if TestPages leaves the page to another test.
	ownTest bool
}

const noCommands = "it has no block of commands"

// notRun has the reason for each tutorial and recipe that no test follows. To exempt a single block instead, put
// <!-- not run: REASON --> before it.
var notRun = map[string]string{
	"recipes/dashboard.md":          "it needs a terminal; the tests of cmd/ringctl drive the dashboard in tmux",
	"recipes/go.md":                 noCommands,
	"recipes/guard.md":              "it needs Kubernetes",
	"recipes/migrate-from-tempo.md": "it needs Kubernetes",
	"recipes/upgrade.md":            noCommands,
}

// threeIngesters stands in for the reader's cluster and for the script that restarts one of its instances.
const threeIngesters = `cat > start.sh <<'END'
tempod --target ingester --instance.id "$1" --data.dir "$1" --ingester.replication-factor 3 \
  --storage.local-path blocks --memberlist.bind-addr "127.0.0.$((11 + ${1#*-}))" \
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

// slowPayments gives one tempod 20 minutes of traces with the demo's fault. It stands in for the demo, in which the
// hundreds of lookups of "traces why" go to nine ingesters, and fail on an overloaded machine.
const slowPayments = `text='{"key":"%s","value":{"stringValue":"%s"}}' now=$(date +%s) tiers=(free pro)
span() { # SERVICE NAME VERSION MILLISECONDS
  local start=$(((now - 5 * n) * 1000))
  printf '{"resourceSpans":[{"resource":{"attributes":['"$text,$text,$text,$text"']},' \
    service.name "$1" service.version "$3" service.namespace shop deployment.environment demo
  printf '"scopeSpans":[{"spans":[{"traceId":"%032x","spanId":"%016x","kind":2,"name":"%s",' $((++id)) 1 "$2"
  printf '"startTimeUnixNano":"%d000000","endTimeUnixNano":"%d000000",' $start $((start + $4))
  printf '"attributes":['"$text"']}]}]}]}\n' user.tier "${tiers[n % 2]}"
}
for n in {1..240}; do
  if ((n > 80)); then version=2.3.1; else version=2.4.0; fi
  span payment 'charge card' $version $((n <= 80 && n % 2 == 1 ? 900 : 10))
  if ((n < 10)); then span cart 'get cart' 2.3.1 10; fi
done >shop.jsonl
ringctl traces import shop.jsonl`

func readings(pages map[string]string) map[string]reading {
	oneTrace := steps(pages["tutorials/tempod.md"])[:3] // up to the end of "Send a trace"
	practice := steps(pages["recipes/practice.md"])
	practiceFiles, practiceCluster := practice[:1], practice[:2]
	ownCluster := []step{succeeds(threeIngesters)}
	return map[string]reading{
		"tutorials/demo.md":          {ownTest: true},
		"tutorials/first-cluster.md": {before: startStore("127.0.0.1:9000")},
		"tutorials/loki-mimir.md": {
			before: ownCluster, replace: map[string]string{"loki-": "ingester-"},
			phrases: []string{
				"using context prod", "ingester OK 3/3 3 ACTIVE - ok +1 ok +1", "ingester-2 ACTIVE healthy",
				"write quorum ok +1 ok +0", "write quorum ok +1 LOST 100%",
			},
		},
		"tutorials/tempod.md": {ownTest: true},
		"tutorials/your-cluster.md": {before: ownCluster, phrases: []string{
			"using context prod", "ingester OK 3/3 3 ACTIVE - ok +1 ok +1", "every quorum remains without ingester-0",
			"would fail without ingester-0, ingester-1",
			"no: not safe to stop together; safe to stop: ingester-0", "true in",
		}},
		"recipes/backup.md": {ownTest: true, before: oneTrace},
		"recipes/connect.md": {
			ownTest: true, before: oneTrace[:1], replace: map[string]string{"//tempod:": "//127.0.0.1:"},
		},
		"recipes/find-a-cause.md": {
			replace: map[string]string{"--since 5m": "--since 1h"}, // the stand-in sends no further traces
			before:  []step{oneTrace[0], succeeds(slowPayments)}, skip: 2,
			phrases: []string{"1. payment: charge card", `"2.4.0" && span.user.tier = "pro"`},
		},
		"recipes/forget.md": {
			before: practiceFiles,
			phrases: []string{
				"ingester-4 ACTIVE unhealthy", "forget ingester ingester-4 done", "true in",
				"100 % of keys have three healthy copies",
			},
		},
		"recipes/power-cut.md": {before: practiceFiles},
		"recipes/hot-ingester.md": {
			replace: map[string]string{ // the shard differs between runs
				"--instance ingester-a-2": "--instance $(ringctl members ingester --tenant noisy -o name | tail -n 1)",
			},
			phrases: []string{
				"The cluster runs until", "noisy ingester-", "WARNING shard-too-small",
				"tenant_shard_size: 9", "local limit of noisy",
				"ingester-a-0 … of noisy", "ingester-a-1 … of noisy", // two in one zone, so the shard has grown
			},
		},
		"recipes/install.md": {before: oneTrace[:1]},
		"recipes/kafka.md": {phrases: []string{
			"The cluster runs until", "OFFSET LAG BEHIND", "block-builder-", "live-store-a-0 live-store-a",
		}},
		"recipes/metrics-generator.md":  {before: oneTrace},
		"recipes/partitions.md":         {before: practiceFiles},
		"recipes/practice.md":           {},
		"recipes/production.md":         {before: practiceCluster},
		"recipes/replication-factor.md": {before: practiceFiles},
		"recipes/ringctl.md": {
			before: practiceFiles,
			replace: map[string]string{
				`ssh "$host" sudo systemctl restart tempod`: `sh restart.sh "$host"`,
				"ingester --run": "ingester --stable-for 1s --run",
			},
		},
		"recipes/scale.md":           {before: practiceFiles},
		"recipes/scripts.md":         {before: practiceFiles},
		"recipes/traces.md":          {before: oneTrace},
		"recipes/troubleshooting.md": {before: oneTrace[:1]},
	}
}

// stepsOf returns everything that a test runs for a page.
func stepsOf(t *testing.T, pages map[string]string, path string) []step {
	t.Helper()
	r, text := readings(pages)[path], pages[path]
	for old, typed := range r.replace {
		if !strings.Contains(text, old) {
			t.Fatalf("%s does not contain %q", path, old)
		}
		text = strings.ReplaceAll(text, old, typed)
	}
	all := steps(text)[r.skip:]
	compared := make([][]string, len(all))
	for _, phrase := range r.phrases {
		line, found := "…"+phrase+"…", false
		for i, s := range all {
			if shows(strings.Join(s.output, "\n"), []string{line}) {
				compared[i], found = append(compared[i], line), true
			}
		}
		if !found {
			t.Errorf("%s does not show %q", path, phrase)
		}
	}
	if r.phrases != nil {
		for i := range all {
			all[i].output = compared[i]
		}
	}
	return slices.Concat(r.before, all)
}

func TestEveryPageIsRunOrExempt(t *testing.T) {
	pages := documents(t)
	run, seen := readings(pages), 0
	for path, text := range pages {
		if dir := filepath.Dir(path); dir != "recipes" && dir != "tutorials" {
			continue
		}
		seen++
		_, isRun := run[path]
		switch reason, n := notRun[path], len(steps(text)); {
		case isRun == (reason != ""):
			t.Errorf("%s: got an entry in both or neither of readings and notRun, want one entry", path)
		case (n == 0) != (reason == noCommands):
			t.Errorf("%s: got %d commands and the reason %q, want noCommands exactly if it has none", path, n, reason)
		case isRun:
			stepsOf(t, pages, path) // checks its phrases, also where the page is too long to run
		}
	}
	if listed := len(run) + len(notRun); listed != seen {
		t.Errorf("got %d entries, want one for each of the %d pages", listed, seen)
	}
}

// TestPages follows the pages side by side. They mostly wait for timers, so it does not use t.Parallel, which would run
// only one page for each processor. A demo has 19 processes and short timeouts, so the demos take turns.
func TestPages(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	pages := documents(t)
	demos, others := make(chan struct{}, 1), make(chan struct{}, 6)
	var running sync.WaitGroup
	for path, r := range readings(pages) {
		if r.ownTest {
			continue
		}
		slots := others
		if r.skip == 0 && strings.Contains(pages[path], "$ ringctl demo") {
			slots = demos
		}
		running.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			t.Run(filepath.Base(path), func(t *testing.T) { startShell(t).follow(stepsOf(t, pages, path)) })
		})
	}
	running.Wait()
}

// TestTutorialOfTheDemo runs before the parallel tests, because its output needs all 19 processes to be on time.
func TestTutorialOfTheDemo(t *testing.T) {
	testsize.OnlyLong(t)
	startShell(t).follow(stepsOf(t, documents(t), "tutorials/demo.md"))
}

// TestRecipeOfBackups is the page that also runs in the quick size. The merges on the page find nothing missing, so the
// test repeats them after a loss.
func TestRecipeOfBackups(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	all := stepsOf(t, documents(t), "recipes/backup.md")
	for _, flags := range []string{"", " --tenant single-tenant"} {
		all = append(all, succeeds("rm -r tempod-data/blocks/single-tenant"),
			succeeds("tempod restore --from copy --merge"+flags, "backup 000001-…: 1 of 1 block restored (0.0 MB)"))
	}
	startShell(t).follow(all)
}

// TestTutorialOfTempod has no network to install the SDK. It uses the one of .ci/tools clients, or else ends there.
func TestTutorialOfTempod(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	all := stepsOf(t, documents(t), "tutorials/tempod.md")
	install := slices.IndexFunc(all, func(s step) bool { return strings.Contains(s.command, "pip install") })
	if clients := os.Getenv("RINGCTL_TEST_CLIENTS"); clients != "" {
		all[install].command = fmt.Sprintf("ln -s '%s/venv' venv", clients)
	} else {
		all = all[:install]
	}
	startShell(t).follow(all)
}

// oneSpan is an application that takes all its settings from the environment.
const oneSpan = `from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.sdk.trace import TracerProvider, export
provider = TracerProvider()
provider.add_span_processor(export.SimpleSpanProcessor(OTLPSpanExporter()))
provider.get_tracer("test").start_span("pay").end()`

// TestRecipeOfConnecting gives the variables of the page to a real SDK.
func TestRecipeOfConnecting(t *testing.T) {
	clients := os.Getenv("RINGCTL_TEST_CLIENTS")
	if clients == "" {
		t.Skip("set RINGCTL_TEST_CLIENTS to the directory of .ci/tools clients")
	}
	t.Parallel()
	startShell(t).follow(append(stepsOf(t, documents(t), "recipes/connect.md"),
		succeeds(fmt.Sprintf("'%s/venv/bin/python' -c '%s'", clients, oneSpan)),
		succeeds("ringctl traces search '{}'", "… checkout pay")))
}
