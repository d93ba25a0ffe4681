package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/await"
	"github.com/ringctl/ringctl/internal/testing/testbin"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// program returns the path of a binary.
var program = testbin.Path

// processCluster is a cluster of tempod processes in zones a, b and c.
type processCluster struct {
	t         *testing.T // the current subtest
	parent    *testing.T // stops the processes at its end
	dir, home string
	servers   []*server
	flags     []string // of ringctl, to select the cluster
	variables []string // of ringctl, for the settings that only some commands use
}

// server is a tempod process.
type server struct {
	name, zone string
	args       []string
	cmd        *exec.Cmd
	stdin      io.Closer
	stopped    chan struct{}
	addrs      map[string]string
}

const clusterConfig = `server: {http_listen_address: 127.0.0.1, http_listen_port: 0, grpc_listen_address: 127.0.0.1, grpc_listen_port: 0}
memberlist: {node_name: "${NODE}", cluster_label: test, bind_addr: [127.0.0.1], bind_port: 0, rejoin_interval: 1s}
distributor:
  write_path: partitions
  ring: %[1]s
  receivers: {otlp: {protocols: {grpc: {endpoint: "127.0.0.1:0"}, http: {endpoint: "127.0.0.1:0"}}}}
ingester: {lifecycler: {num_tokens: 64, ring: {heartbeat_period: 1s, heartbeat_timeout: 16s, replication_factor: 3, zone_awareness_enabled: true}}}
live_store:
  ring: %[1]s
  partition_ring: {min_partition_owners_duration: 1s}
  max_block_duration: 2s
  complete_block_timeout: 1s
  trace_idle_period: 500ms
storage: {trace: {backend: local, local: {path: %[2]q}, blocklist_poll: 500ms}}
`

// ringConfig has a heartbeat timeout that tolerates a busy machine.
const ringConfig = "{heartbeat_period: 1s, heartbeat_timeout: 16s, auto_forget_unhealthy_periods: 0}"

func startProcesses(t *testing.T) *processCluster {
	l := &processCluster{t: t, parent: t, dir: t.TempDir(), home: t.TempDir()}
	config := fmt.Sprintf(clusterConfig, ringConfig, filepath.Join(l.dir, "blocks"))
	if err := os.WriteFile(filepath.Join(l.dir, "tempod.yaml"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, zone := range []string{"a", "b", "c"} {
		l.add("ingester", "ingester-"+zone, zone)
		l.add("live-store", "live-store-"+zone+"-0", zone)
		l.add("live-store", "live-store-"+zone+"-1", zone)
	}
	l.add("distributor", "distributor", "a")
	seeds := l.server("distributor").addrs["gossip"] + "," + l.server("ingester-a").addrs["gossip"]
	l.flags = []string{"--seeds", seeds, "--label", "test"}
	l.variables = []string{"RINGCTL_HEARTBEAT_TIMEOUT=16s", "RINGCTL_RF=3"}
	l.ringctl(0, "wait", "--for=members=3", "--ring=ingester", "--max=2m", "--interval=500ms")
	l.ringctl(0, "wait", "--for=members=6", "--ring=live-store", "--max=2m", "--interval=500ms")
	l.ringctl(0, "wait", "--for=partition/0=ACTIVE", "--for=partition/1=ACTIVE", "--max=2m", "--interval=500ms")
	l.ringctl(0, "wait", "--for=healthy", "--for=converged", "--stable-for=1s", "--max=2m", "--interval=500ms")
	return l
}

func (l *processCluster) add(target, name, zone string) {
	l.t.Helper()
	s := &server{name: name, zone: zone, args: []string{"--stop-on-stdin-eof", "--config.expand-env", "--config.file", filepath.Join(l.dir, "tempod.yaml"), "--target", target, "--instance.id", name,
		"--instance.zone", zone, "--data.dir", filepath.Join(l.dir, name), "--storage.local-path", filepath.Join(l.dir, "blocks")}}
	l.start(s)
	l.servers = append(l.servers, s)
}

// start starts a process that joins the others, and waits until it is ready.
func (l *processCluster) start(s *server) {
	l.t.Helper()
	args := slices.Clone(s.args)
	for _, o := range l.servers {
		if o != s {
			args = append(args, "--memberlist.join", o.addrs["gossip"])
		}
	}
	log, err := os.OpenFile(filepath.Join(l.dir, s.name+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		l.t.Fatal(err)
	}
	defer log.Close()
	s.cmd = exec.Command(program(l.t, "tempod"), args...)
	s.cmd.Stderr = log
	s.cmd.Env = append(os.Environ(), "NODE="+s.name)
	out, err := s.cmd.StdoutPipe()
	if err != nil {
		l.t.Fatal(err)
	}
	if s.stdin, err = s.cmd.StdinPipe(); err != nil {
		l.t.Fatal(err)
	}
	if err := s.cmd.Start(); err != nil {
		l.t.Fatal(err)
	}
	s.stopped = make(chan struct{})
	l.parent.Cleanup(s.kill)
	ready := make(chan string, 1)
	go func() {
		defer close(s.stopped)
		for lines := bufio.NewScanner(out); lines.Scan(); {
			if line, ok := strings.CutPrefix(lines.Text(), "tempod ready "); ok {
				ready <- line
			}
		}
		_ = s.cmd.Wait() // the reason is in the log
	}()
	select {
	case line := <-ready:
		s.addrs = map[string]string{}
		for f := range strings.FieldsSeq(line) {
			k, v, _ := strings.Cut(f, "=")
			s.addrs[k] = v
		}
	case <-s.stopped:
		b, _ := os.ReadFile(log.Name())
		l.t.Fatalf("%s stopped during its start:\n%s", s.name, b)
	case <-time.After(2 * time.Minute):
		l.t.Fatalf("%s did not become ready", s.name)
	}
}

func (s *server) kill() {
	_ = s.cmd.Process.Kill() // already stopped
	<-s.stopped
}

// stop stops the process gracefully.
func (s *server) stop(t *testing.T) {
	t.Helper()
	s.stdin.Close()
	select {
	case <-s.stopped:
	case <-time.After(2 * time.Minute):
		t.Errorf("%s did not stop", s.name)
		s.kill()
	}
}

func (l *processCluster) server(name string) *server {
	for _, s := range l.servers {
		if s.name == name {
			return s
		}
	}
	l.t.Fatalf("unknown server %s", name)
	return nil
}

func (l *processCluster) command(args ...string) *exec.Cmd {
	cmd := exec.Command(program(l.t, "ringctl"), append(slices.Clone(l.flags), args...)...)
	cmd.Env = []string{"HOME=" + l.home, "PATH=" + os.Getenv("PATH"), "TERM=xterm-256color"}
	cmd.Env = append(cmd.Env, l.variables...)
	return cmd
}

// ringctl runs the program and checks its exit code.
func (l *processCluster) ringctl(code int, args ...string) (stdout, stderr string) {
	l.t.Helper()
	var o, e bytes.Buffer
	cmd := l.command(args...)
	cmd.Stdout, cmd.Stderr = &o, &e
	got := exitCode(l.t, cmd.Run())
	if got != code {
		l.t.Fatalf("ringctl %s: exit code %d, want %d\n%s%s", strings.Join(args, " "), got, code, &o, &e)
	}
	return o.String(), e.String()
}

func exitCode(t *testing.T, err error) int {
	t.Helper()
	if err == nil {
		return 0
	}
	var exit *exec.ExitError
	if !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return exit.ExitCode()
}

// eventually calls get until accept returns true.
func eventually(t *testing.T, what string, get func() string, accept func(string) bool) {
	t.Helper()
	await.Until(t, what, func() error {
		if got := get(); !accept(got) {
			return fmt.Errorf("got %q", got)
		}
		return nil
	})
}

func equals(want string) func(string) bool { return func(got string) bool { return got == want } }
func contains(want string) func(string) bool {
	return func(got string) bool { return strings.Contains(got, want) }
}

// otlp is an OTLP/JSON export with one span.
const otlp = `{"resourceSpans":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"test"}}]},"scopeSpans":[{"spans":[{"traceId":"%032x","spanId":"%016x","name":"op","kind":2,"startTimeUnixNano":"%d","endTimeUnixNano":"%d"}]}]}]}`

// write sends n traces.
func (l *processCluster) write(n int) {
	l.t.Helper()
	url := "http://" + l.server("distributor").addrs["otlp-http"] + "/v1/traces"
	for i := 1; i <= n; i++ {
		now := time.Now().UnixNano()
		export := fmt.Sprintf(otlp, i*7919, i, now-1e6, now)
		resp, err := http.Post(url, "application/json", strings.NewReader(export))
		if err != nil {
			l.t.Fatal(err)
		}
		body, _ := io.ReadAll(resp.Body)
		resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			l.t.Fatalf("write: %s: %s", resp.Status, body)
		}
	}
}

// TestProcessCluster runs ringctl on a cluster of tempod processes.
func TestProcessCluster(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	l := startProcesses(t)
	t.Run("healthy", l.healthy)
	t.Run("find a trace", l.findTrace)
	t.Run("restart a zone", l.restartZone)
	t.Run("drain", l.drain)
}

func (l *processCluster) healthy(t *testing.T) {
	l.t = t
	if _, stderr := l.ringctl(0, "doctor", "--fail-on=warning"); !strings.Contains(stderr, "no findings in 10 views") {
		t.Errorf("doctor: %s", stderr)
	}
	members, _ := l.ringctl(0, "views", "-o", "name")
	names := strings.Fields(members)
	if len(names) != 10 {
		t.Fatalf("views of %v", names)
	}
	l.ringctl(0, "views", names[0], names[9])
	l.ringctl(0, "status", "--all-views", "--fail-on", "warning")
	l.ringctl(0, "status", "--format", "nagios")
	l.ringctl(0, "can-stop", "--ring", "ingester", "--zone", "b")
	l.ringctl(1, "can-stop", "--ring", "ingester", "--zone", "a,b")
	_, facts := l.ringctl(0, "can-stop", "live-store-a-0", "--hold", "1h", "-o", "wide")
	if !strings.Contains(facts, "ready 6 of 6 (cluster)") {
		t.Errorf("can-stop: got the facts %s, want all live-stores ready", facts)
	}
	l.ringctl(1, "can-stop", "live-store-b-0") // one of three owners is no quorum
	l.ringctl(0, "can-stop", "live-store-a-0", "--release")
	if _, stderr := l.ringctl(5, "forget", "ingester", "ingester-a", "--yes"); !strings.Contains(stderr, "it is alive") {
		t.Errorf("forget: %s", stderr)
	}
}

// findTrace finds a new trace on the owners of its partition.
func (l *processCluster) findTrace(t *testing.T) {
	l.t = t
	var all []string
	for _, s := range l.servers {
		all = append(all, "http://"+s.addrs["http"])
	}
	eventually(t, "two of the three owners store it", func() string {
		l.write(1) // recent data is soon in blocks
		out, _ := exec.Command(program(t, "ringctl"), "lookup", fmt.Sprintf("%x", 7919), "--find", "--http", strings.Join(all, ","), "-o", "name").Output()
		return string(out)
	}, func(out string) bool { return strings.Count(out, "live-store-") >= 2 })
}

func (l *processCluster) restartZone(t *testing.T) {
	l.t = t
	var zone []*server
	for _, s := range l.servers {
		if s.zone == "b" {
			zone = append(zone, s)
			s.kill()
		}
	}
	l.ringctl(7, "wait", "--for=healthy", "--max=2s", "--interval=500ms")
	eventually(t, "the doctor finds the zone", func() string {
		rules, _ := l.ringctl(0, "doctor", "-o", "jsonpath={range .items[*]}{.rule} {.subject}{\"\\n\"}{end}")
		return rules
	}, equals("zone-restart zone b\n"))
	if out, _ := l.ringctl(1, "can-stop", "--ring", "ingester", "--zone", "a"); !strings.Contains(out, "no") {
		t.Errorf("can-stop: %s", out)
	}
	for _, s := range zone {
		l.start(s)
	}
	l.ringctl(0, "wait", "--for=healthy", "--for=converged", "--stable-for=1s", "--max=2m", "--interval=500ms")
	l.ringctl(0, "doctor", "--fail-on=warning")
}

// drain scales down partition 1. Every call does the steps that are possible and can be interrupted.
func (l *processCluster) drain(t *testing.T) {
	l.t = t
	owners := []*server{l.server("live-store-a-1"), l.server("live-store-b-1"), l.server("live-store-c-1")}
	var ask []string
	for _, s := range owners {
		ask = append(ask, "http://"+s.addrs["http"])
	}
	l.write(40)
	drain := func(code int, more ...string) (next, stderr string) {
		t.Helper()
		args := append([]string{"partition", "drain", "1", "--window", "3s", "--ask", strings.Join(ask, ","), "-o", "jsonpath={.data.state}: {.data.next}"}, more...)
		return l.ringctl(code, args...)
	}
	if next, _ := drain(1, "--dry-run"); next != "ACTIVE: deactivate it: ringctl partition drain 1 --window 3s --yes\n" {
		t.Errorf("dry run: %q", next)
	}
	drain(6)
	if _, stderr := l.ringctl(1, "partition", "drain", "1", "--dry-run", "--ask", "http://"+l.server("live-store-a-0").addrs["http"]); !strings.Contains(stderr, "INACTIVE since") {
		t.Errorf("the dry run shows no plan: %s", stderr)
	}

	// Interrupt it after the first step.
	cmd := l.command("partition", "drain", "1", "--window", "3s", "--ask", strings.Join(ask, ","), "--yes", "--follow", "5m")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	l.ringctl(0, "wait", "--for=partition/1=INACTIVE", "--max=2m", "--interval=200ms")
	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if code := exitCode(t, cmd.Wait()); code != 130 {
		t.Errorf("interrupted: exit code %d", code)
	}

	// The following steps only wait and require no confirmation.
	eventually(t, "the window has passed and the data is in blocks", func() string { next, _ := drain(1); return next },
		equals("INACTIVE: stop its owners permanently: live-store-a-1, live-store-b-1, live-store-c-1\n"))
	next, _ := l.ringctl(1, "partition", "drain", "1", "--window", "1ms", "--ask", "http://"+l.server("live-store-a-0").addrs["http"], "-o", "jsonpath={.data.blocking[0]}")
	if !strings.Contains(next, "does not own partition 1") {
		t.Errorf("asking a live-store that does not own the partition: %s", next)
	}
	l.ringctl(0, "can-stop", "live-store-a-1", "live-store-b-1", "live-store-c-1")
	for _, s := range owners {
		s.stop(t)
	}
	ask = ask[:0]
	eventually(t, "the owners have left", func() string {
		next, _ = l.ringctl(1, "partition", "drain", "1", "--window", "3s", "-o", "jsonpath={.data.next}")
		return next
	}, contains("ringctl forget live-store-a-1 live-store-b-1 live-store-c-1 --everywhere"))
	for _, s := range owners {
		l.ringctl(0, "partition", "owner", "remove", s.name, "--yes")
	}
	l.ringctl(0, "wait", "--for=converged", "--max=2m", "--interval=500ms")
	if next, _ := l.ringctl(0, "partition", "drain", "1", "--window", "3s", "-o", "jsonpath={.data.next}"); next != "remove the partition: ringctl partition drain 1 --window 3s --remove --confirm=1\n" {
		t.Errorf("before the removal: %q", next)
	}
	l.ringctl(6, "partition", "drain", "1", "--window", "3s", "--remove")
	l.ringctl(0, "partition", "drain", "1", "--window", "3s", "--remove", "--confirm=1")
	if next, _ := l.ringctl(0, "partition", "drain", "1", "--window", "3s", "--remove", "-o", "jsonpath={.data.state}"); next != "gone\n" {
		t.Errorf("after the removal: %q", next)
	}
	l.ringctl(0, "wait", "--for=partition/1=gone", "--for=healthy", "--for=converged", "--max=2m", "--interval=500ms")
}
