package enginetest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/testing/await"
	"github.com/ringctl/ringctl/tui"
	"github.com/ringctl/ringctl/tui/viewmodel"
)

// outage names processes that fail together, and what the headline must call them.
type outage struct {
	victims, named []string
}

func ofProcesses(names ...string) outage { return outage{names, names} }

func ofZone(zone string) outage {
	o := outage{named: []string{"zone " + zone}}
	for _, l := range outageLayout {
		if l[2] == zone {
			o.victims = append(o.victims, l[1])
		}
	}
	return o
}

// outageLayout has two queriers, so that a component without replicas can also lose a process and go on.
var outageLayout = append(slices.Clone(layout), [3]string{"querier", "querier-2", "c"})

// allOutages returns each component, each zone, and each pair of components.
func allOutages() []outage {
	one := []string{"distributor", "ingester-a", "live-store-b-0", "querier-2", "query-frontend", "backend-worker"}
	all := []outage{ofProcesses("ingester-a", "ingester-b"), ofProcesses("live-store-a-0", "live-store-b-0"),
		ofProcesses("querier", "querier-2")}
	for i, first := range one {
		all = append(all, ofProcesses(first))
		for _, second := range one[:i] {
			all = append(all, ofProcesses(first, second))
		}
	}
	return append(all, ofZone("a"), ofZone("b"), ofZone("c"))
}

// fault takes a process out, and returns the function that brings it back.
type fault func(c *cluster, n *node) (repair func())

func killed(c *cluster, n *node) func() {
	n.kill()
	return func() { c.launch(n) }
}

func paused(c *cluster, n *node) func() {
	if err := await.Suspend(n.cmd.Process); err != nil {
		c.t.Fatal(err)
	}
	return func() {
		if err := n.cmd.Process.Signal(syscall.SIGCONT); err != nil {
			c.t.Fatal(err)
		}
	}
}

// cutOff drops all packets to and from a process, which runs with the group of [groupOf].
func cutOff(c *cluster, n *node) func() {
	var ports []string
	for _, name := range []string{"http", "grpc", "gossip", "otlp-http"} {
		if _, port, err := net.SplitHostPort(n.addr(name)); err == nil {
			ports = append(ports, port)
		}
	}
	group := groupOf(n.name)
	nft(c.t, "table inet cut%d { chain out { type filter hook output priority 0; meta skgid %[1]d drop; "+
		"tcp dport { %s } drop; }; }", group, strings.Join(ports, ", "))
	return func() { nft(c.t, "delete table inet cut%d", group) }
}

func nft(t testing.TB, format string, args ...any) {
	t.Helper()
	if out, err := exec.Command("nft", fmt.Sprintf(format, args...)).CombinedOutput(); err != nil {
		t.Fatalf("nft: %v: %s", err, out)
	}
}

func groupOf(name string) int {
	return 50000 + slices.IndexFunc(outageLayout, func(l [3]string) bool { return l[1] == name })
}

// inOwnNetwork reports whether the test runs in a network of its own, in which it may drop packets. If the test does
// not, inOwnNetwork runs it in one. RINGCTL_TEST_OUTAGES selects subtests.
func inOwnNetwork(t *testing.T) bool {
	t.Helper()
	const inside = "RINGCTL_TEST_IN_OWN_NETWORK"
	if os.Getenv("RINGCTL_TEST_NETNS") == "" {
		t.Skip("set RINGCTL_TEST_NETNS=1 and run as root, with nft")
	}
	if os.Getenv(inside) == "" {
		cmd := exec.Command("unshare", "-n", "sh", "-c", `ip link set lo up && exec "$@"`, "sh", os.Args[0], "-test.v",
			"-test.parallel=3", "-test.run=^"+t.Name()+"$/"+os.Getenv("RINGCTL_TEST_OUTAGES"))
		cmd.Env = append(os.Environ(), inside+"=1", "RINGCTL_TEST_TEMPOD="+tempod(t))
		cmd.Stdout, cmd.Stderr = t.Output(), t.Output()
		if err := cmd.Run(); err != nil {
			t.Fatal(err)
		}
		return false
	}
	return true
}

// TestHeadlineInSomeOutages is a sample of TestHeadlineInEveryOutage with every component and every kind of fault.
func TestHeadlineInSomeOutages(t *testing.T) {
	if !inOwnNetwork(t) {
		return
	}
	c := startOutageCluster(t, true)
	checkOutages(t, c, killed, ofProcesses("distributor"), ofProcesses("backend-worker"), ofZone("b"),
		ofProcesses("ingester-a", "ingester-b"))
	checkOutages(t, c, paused, ofProcesses("ingester-a"), ofProcesses("query-frontend"))
	checkOutages(t, c, cutOff, ofProcesses("querier-2"), ofProcesses("live-store-a-0", "live-store-b-0"))
}

func TestHeadlineInEveryOutage(t *testing.T) {
	if !inOwnNetwork(t) {
		return
	}
	for name, f := range map[string]fault{"killed": killed, "paused": paused, "cut": cutOff} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkOutages(t, startOutageCluster(t, name == "cut"), f, allOutages()...)
		})
	}
}

func startOutageCluster(t *testing.T, ownGroups bool) *cluster {
	c := newCluster(t)
	for _, l := range outageLayout {
		if ownGroups {
			c.program = filepath.Join(c.dir, l[1]+".sh")
			script := fmt.Sprintf("#!/bin/sh\nexec setpriv --regid %d --clear-groups %q \"$@\"\n", groupOf(l[1]), tempod(t))
			if err := os.WriteFile(c.program, []byte(script), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		c.add(l[0], l[1], l[2])
	}
	return c
}

// checkOutage applies a fault to a healthy cluster, and compares all faces with each other and with the clients. The
// first reading must be right, because it rests on probes and not on timeouts of the cluster. A process that misses the
// deadline of a probe is in an outage too, so other tests must leave the processors to this one.
func checkOutage(t *testing.T, c *cluster, f fault, o outage) error {
	t.Helper()
	spared := c.nodes[slices.IndexFunc(c.nodes, func(n *node) bool { return !slices.Contains(o.victims, n.name) })]
	w := newWatchers(t, c, spared)
	defer w.stop()
	until(t, "a healthy cluster", func() error {
		return w.compare(t.Context(), "OK  writes and queries work, but cannot lose any distributor or query-frontend")
	})
	began := time.Now()
	for _, name := range o.victims {
		defer f(c, c.node(name))()
	}
	victims := strings.Join(o.victims, ", ")
	h, err := w.check(t.Context(), o)
	if err != nil {
		return fmt.Errorf("%s: %w", victims, err)
	}
	t.Logf("%s, after %.1f s: %s", victims, time.Since(began).Seconds(), h)
	return nil
}

// checkOutages reports the failures together at the end, where a log that is cut short still has them.
func checkOutages(t *testing.T, c *cluster, f fault, outages ...outage) {
	t.Helper()
	var all error
	for _, o := range outages {
		all = errors.Join(all, checkOutage(t, c, f, o))
	}
	if all != nil {
		t.Error(all)
	}
}

// watchers are the clients of a cluster, and all that show its headline.
type watchers struct {
	cluster   *cluster
	spared    *node
	operator  *operator
	senders   []*traffic
	dashboard atomic.Pointer[model.Headline]
	stop      func()
}

func newWatchers(t *testing.T, c *cluster, spared *node) *watchers {
	w := &watchers{cluster: c, spared: spared, operator: newOperator(t, spared)}
	otlp := func() string { return c.node("distributor").addr("otlp-http") }
	w.senders = []*traffic{newTraffic(t, otlp, byRing, "outage"), newTraffic(t, otlp, byPartition, "outage")}
	cl, err := client.New(client.Config{Seeds: []string{spared.addr("gossip")}, Label: labelOf(c.t), Join: true})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	w.dashboard.Store(&model.Headline{})
	wg.Go(func() {
		for s, err := range tui.NewSource(cl, tui.About{}, nil).Watch(ctx) {
			if err == nil {
				w.dashboard.Store(&viewmodel.Build(s, nil).Headline)
			}
		}
	})
	w.stop = func() { cancel(); wg.Wait() }
	return w
}

// check reads the headline while clients send requests, and returns how it is wrong.
func (w *watchers) check(ctx context.Context, o outage) (h model.Headline, err error) {
	var writes, queries, faces error
	var wg sync.WaitGroup
	wg.Go(func() { writes, queries = w.sendRequests(ctx) })
	var shown map[string]string
	wg.Go(func() { shown = w.read(ctx) })
	_, out, _ := w.operator.try(ctx, "status", "-o", "json")
	wg.Wait()
	var status struct{ Headline model.Headline }
	if err := json.Unmarshal([]byte(out), &status); err != nil {
		return h, fmt.Errorf("status: %w in %q", err, out)
	}
	h = status.Headline
	if (h.Writes == model.Working && writes != nil) || (h.Queries == model.Working && queries != nil) {
		// The request may have failed after the reading. "Work" is false only if it is said after the failure.
		_, out, _ = w.operator.try(ctx, "status", "-o", "json")
		status.Headline = model.Headline{}
		if err := json.Unmarshal([]byte(out), &status); err != nil {
			return h, fmt.Errorf("status: %w in %q", err, out)
		}
	}
	afterwards := map[string]model.Service{"writes": status.Headline.Writes, "queries": status.Headline.Queries}
	faces = w.catchUp(ctx, shown, h.String())
	agrees := func(kind string, said model.Service, failure error) error {
		if afterwards[kind] == model.Working && failure != nil {
			return fmt.Errorf("%w for %s: the clients saw %w", errFalseWork, kind, failure)
		}
		if want := map[bool]model.Service{false: model.Working, true: model.Failing}[failure != nil]; said != want {
			return fmt.Errorf("got %q for %s, want %q: the clients saw %w", said, kind, want, cmp.Or(failure, errNone))
		}
		return nil
	}
	err = errors.Join(faces, agrees("writes", h.Writes, writes), agrees("queries", h.Queries, queries))
	for _, name := range o.named {
		if !slices.Contains(strings.FieldsFunc(h.Text, func(r rune) bool { return strings.ContainsRune(" ,;", r) }), name) &&
			!strings.HasPrefix(h.Text, name+" ") {
			err = errors.Join(err, fmt.Errorf("it does not name %s", name))
		}
	}
	if len(h.Causes) != len(o.named) {
		err = errors.Join(err, fmt.Errorf("got the causes %v, want %v", h.Causes, o.named))
	}
	if err != nil {
		return h, fmt.Errorf("%s: %w", h, err)
	}
	return h, nil
}

var (
	errFalseWork = errors.New(`a false "work"`)
	errNone      = errors.New("no failure")
	tooWide      = regexp.MustCompile(`.{81}`)
)

// catchUp returns how the faces differ from a headline. It gives those that keep a reading the time for their next one:
// the dashboard starts one every five seconds, and the pages reuse theirs for a moment.
func (w *watchers) catchUp(ctx context.Context, shown map[string]string, want string) error {
	limit, cancel := context.WithTimeout(ctx, 8*time.Second)
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for ; ; <-tick.C {
		if shown[firstPage] != want || shown[gossipPage] != want {
			maps.Copy(shown, w.read(ctx, firstPage, gossipPage))
		}
		shown["dashboard"] = w.dashboard.Load().String()
		if (shown["dashboard"] == want && shown[firstPage] == want && shown[gossipPage] == want) || limit.Err() != nil {
			return differences(shown, want)
		}
	}
}

const firstPage, gossipPage = "the first page", "the page of gossip"

// compare returns how the faces and the clients of a healthy cluster differ from a headline.
func (w *watchers) compare(ctx context.Context, want string) error {
	if err := w.catchUp(ctx, w.read(ctx), want); err != nil {
		return err
	}
	return errors.Join(w.sendRequests(ctx))
}

func differences(shown map[string]string, want string) (err error) {
	for face, got := range shown {
		if got != want {
			err = errors.Join(err, fmt.Errorf("%s shows %q, want %q", face, got, want))
		}
	}
	return err
}

// read returns the headline on the named faces, or on all except the dashboard.
func (w *watchers) read(ctx context.Context, only ...string) map[string]string {
	command := func(args ...string) func() string {
		return func() string { _, out, _ := w.operator.try(ctx, args...); return out }
	}
	page := func(path string) func() string {
		return func() string { _, body, _ := w.spared.get(path); return body }
	}
	const inTerminal = `\A(\w+)  (.*\n(?: {4,}.*\n)?)`
	const inPage = `role="status"><b>(\w+)</b> (.*?)</p>`
	faces := []struct {
		name, pattern string
		read          func() string
	}{
		{"status", inTerminal, command("status")},
		{"doctor", inTerminal, command("doctor")},
		{"exporter", `headline_info{verdict="(\w+)",text="(.*)"}`, command("status", "--format", "prometheus")},
		{firstPage, inPage, page("/")},
		{gossipPage, inPage, page("/memberlist")},
	}
	shown := map[string]string{}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, face := range faces {
		if len(only) > 0 && !slices.Contains(only, face.name) {
			continue
		}
		wg.Go(func() {
			text := face.read()
			if m := regexp.MustCompile(face.pattern).FindStringSubmatch(text); m != nil &&
				(face.pattern != inTerminal || !tooWide.MatchString(m[0])) {
				text = m[1] + "  " + strings.Join(strings.Fields(html.UnescapeString(m[2])), " ")
			}
			mu.Lock()
			defer mu.Unlock()
			shown[face.name] = text
		})
	}
	wg.Wait()
	return shown
}

// sendRequests sends exports and queries on both write paths, and returns a failure of each kind.
func (w *watchers) sendRequests(ctx context.Context) (write, query error) {
	ctx, cancel := context.WithTimeout(ctx, 6*time.Second) // a client that waits for longer has failed
	defer cancel()
	const each = 4
	writes, queries := make([]error, 2*each), make([]error, 2*each)
	var wg sync.WaitGroup
	for i := range 2 * each {
		sender := w.senders[i%2]
		wg.Go(func() { writes[i] = sender.send(ctx, rand.New(rand.NewPCG(rand.Uint64(), 1)), 4, 2) })
		wg.Go(func() { queries[i] = w.search(ctx, sender.tenant) })
	}
	wg.Wait()
	return cmp.Or(writes...), cmp.Or(queries...)
}

// search asks for something that no span has, so that the query needs all data.
func (w *watchers) search(ctx context.Context, tenant string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet,
		w.cluster.node("query-frontend").http()+"/api/search?q=%7Bname%3D%22none%22%7D", http.NoBody)
	if err != nil {
		return err
	}
	req.Header.Set("X-Scope-OrgID", tenant)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	return nil
}
