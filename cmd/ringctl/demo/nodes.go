package demo

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/internal/support/folderlock"
)

// process describes one process of a demo.
type process struct{ target, name, zone string }

// layout lists the processes of a demo.
var layout = []process{
	{"distributor", "distributor", "a"}, {"querier", "querier", "b"}, {"query-frontend", "query-frontend", "c"}, {"backend-worker", "backend-worker", "a"},
	{"ingester", "ingester-a-0", "a"}, {"ingester", "ingester-b-0", "b"}, {"ingester", "ingester-c-0", "c"},
	{"ingester", "ingester-a-1", "a"}, {"ingester", "ingester-b-1", "b"}, {"ingester", "ingester-c-1", "c"},
	{"ingester", "ingester-a-2", "a"}, {"ingester", "ingester-b-2", "b"}, {"ingester", "ingester-c-2", "c"},
	{"live-store", "live-store-a-0", "a"}, {"live-store", "live-store-b-0", "b"}, {"live-store", "live-store-c-0", "c"},
	{"live-store", "live-store-a-1", "a"}, {"live-store", "live-store-b-1", "b"}, {"live-store", "live-store-c-1", "c"},
}

// builders write the blocks of the Kafka write path.
var builders = []process{{"block-builder", "block-builder-0", "a"}, {"block-builder", "block-builder-1", "b"}}

const (
	startTimeout = 2 * time.Minute
	// stopTimeout is long because all processes leave their rings at the same time.
	stopTimeout = time.Minute
)

// node is one tempod process.
type node struct {
	name string
	cmd  *exec.Cmd
	// stdin stops the process when it is closed, also by the death of this one.
	stdin io.Closer
	// addrs are the listen addresses by protocol: http, grpc, gossip, otlp-http.
	addrs   map[string]string
	log     string // path
	stopped chan struct{}
	paused  bool
}

// nodes are the processes of a demo and their directory.
type nodes struct {
	tempod, dir string
	lock        *folderlock.Lock // of dir, shared with the processes
	broker      *broker          // nil without the Kafka write path
	progress    *progress

	// changing is held for reading during each change of a process, so that close can wait for them.
	changing sync.RWMutex
	// mu guards the fields below once the demo has started.
	mu     sync.Mutex
	layout []process
	all    []*node         // by layout; nil for a process that has never started
	busy   map[string]bool // the names of those that are being changed
	closed bool
}

// newNodes creates the directory with the configuration.
func newNodes(tempod, writePath string, heartbeatTimeout time.Duration) (*nodes, error) {
	dir, lock, err := makeDir()
	if err != nil {
		return nil, err
	}
	n := &nodes{tempod: tempod, dir: dir, lock: lock, layout: layout, busy: map[string]bool{}}
	address := ""
	if writePath == tenantKafka {
		if n.broker, err = startBroker(dir); err != nil {
			return nil, errors.Join(err, n.close())
		}
		n.layout, address = slices.Concat(layout, builders), n.broker.address()
	}
	if err := writeConfig(dir, writePath, address, heartbeatTimeout); err != nil {
		return nil, errors.Join(err, n.close())
	}
	return n, nil
}

// startAll starts the first process, and then all others, which join it.
func (n *nodes) startAll(ctx context.Context) error {
	var started atomic.Int32
	report := func() { n.progress.report(int(started.Add(1))-1, len(n.layout), "processes have started") }
	report()
	first, err := n.start(ctx, n.layout[0], "", nil)
	n.all = append(n.all, first)
	if err != nil {
		return err
	}
	report()
	n.all = append(n.all, make([]*node, len(n.layout)-1)...)
	errs := make([]error, len(n.layout))
	var wg sync.WaitGroup
	for i := 1; i < len(n.layout); i++ {
		wg.Go(func() {
			if n.all[i], errs[i] = n.start(ctx, n.layout[i], first.addrs["gossip"], nil); errs[i] == nil {
				report()
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

// start starts a process on the ports of addrs, or on free ones, and waits until it is ready. It returns the node also with
// an error, unless the process was not started.
func (n *nodes) start(ctx context.Context, l process, join string, addrs map[string]string) (*node, error) {
	p := &node{name: l.name, log: filepath.Join(n.dir, l.name+".log"), stopped: make(chan struct{})}
	args := []string{"--config.file", filepath.Join(n.dir, configName), "--config.expand-env", "--target", l.target, "--instance.id", l.name,
		"--instance.zone", l.zone, "--data.dir", filepath.Join(n.dir, l.name), "--stop-on-stdin-eof"}
	if join != "" {
		args = append(args, "--memberlist.join", join)
	}
	log, err := os.OpenFile(p.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	defer log.Close()                       //nolint:errcheck // the process has its own descriptor
	p.cmd = exec.Command(n.tempod, args...) // stopped through stdin, so that it can flush its data
	p.cmd.Env = os.Environ()
	p.cmd.Env = append(p.cmd.Env, portVariables(addrs)...)
	p.cmd.Stderr = log
	detach(p.cmd)
	shareLock(p.cmd, n.lock)
	stdout, err := p.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if p.stdin, err = p.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	if err := p.cmd.Start(); err != nil {
		return nil, fmt.Errorf("start %s: %w", l.name, err)
	}
	ready := make(chan map[string]string, 1)
	go func() {
		defer close(p.stopped)
		readAddresses(stdout, ready)
		p.cmd.Wait() //nolint:errcheck // the reason is in the log
	}()
	return p, p.waitReady(ctx, ready)
}

// readAddresses sends the addresses of the line "tempod ready KEY=ADDRESS...".
func readAddresses(stdout io.Reader, ready chan<- map[string]string) {
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		list, ok := strings.CutPrefix(lines.Text(), "tempod ready")
		if !ok {
			continue
		}
		addrs := map[string]string{}
		for field := range strings.FieldsSeq(list) {
			key, addr, _ := strings.Cut(field, "=")
			addrs[key] = addr
		}
		ready <- addrs
		break
	}
	io.Copy(io.Discard, stdout) //nolint:errcheck // keeps the process from blocking
}

func (p *node) waitReady(ctx context.Context, ready <-chan map[string]string) error {
	timeout := time.NewTimer(startTimeout)
	defer timeout.Stop()
	select {
	case p.addrs = <-ready:
		return nil
	case <-p.stopped:
		return fmt.Errorf("%s stopped during its start:\n%s", p.name, tail(p.log))
	case <-timeout.C:
		p.kill()
		return fmt.Errorf("%s was not ready within %s:\n%s", p.name, startTimeout, tail(p.log))
	case <-ctx.Done():
		p.kill()
		return ctx.Err()
	}
}

// tail returns the end of a log.
func tail(path string) string {
	b, err := os.ReadFile(path)
	if err != nil {
		return err.Error()
	}
	return strings.TrimSpace(string(b[max(0, len(b)-2000):]))
}

// kill kills the process and waits until it has ended.
func (p *node) kill() {
	p.cmd.Process.Kill() //nolint:errcheck // already ended
	<-p.stopped
}

// running reports whether the process has started and not ended. p can be nil.
func (p *node) running() bool {
	if p == nil {
		return false
	}
	select {
	case <-p.stopped:
		return false
	default:
		return true
	}
}

// stop shuts the process down, and kills it if that takes too long.
func (p *node) stop() {
	if p.paused {
		freeze(p.cmd.Process, false) //nolint:errcheck // already ended
	}
	p.stdin.Close() //nolint:errcheck // the process has ended
	timeout := time.NewTimer(stopTimeout)
	defer timeout.Stop()
	select {
	case <-p.stopped:
	case <-timeout.C:
		p.kill()
	}
}

// kafkaStatus returns the URLs of processes that know the state of Kafka. The demo's script kills neither of them.
func (n *nodes) kafkaStatus() (urls []string) {
	for i, p := range n.layout {
		if n.broker != nil && (p.target == "distributor" || p.target == "querier") {
			urls = append(urls, "http://"+n.all[i].addrs["http"])
		}
	}
	return urls
}

func (n *nodes) node(name string) *node {
	return n.all[slices.IndexFunc(n.all, func(p *node) bool { return p.name == name })]
}

// close stops all processes and removes the directory.
func (n *nodes) close() error {
	n.changing.Lock()
	defer n.changing.Unlock()
	n.closed = true
	var wg sync.WaitGroup
	for _, p := range n.all {
		if p != nil {
			wg.Go(p.stop)
		}
	}
	wg.Wait()
	if n.broker != nil {
		n.broker.close()
	}
	return errors.Join(n.lock.Close(), os.RemoveAll(n.dir))
}
