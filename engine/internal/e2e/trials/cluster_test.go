package trials

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/testing/await"
	"github.com/ringctl/ringctl/internal/testing/consultest"
)

// fault is the state of a process.
type fault string

const (
	running fault = "running"
	killed  fault = "killed"
	paused  fault = "paused"  // it holds its connections and does nothing
	dropped fault = "dropped" // packets to it are lost, packets from it arrive
	unready fault = "unready" // it is ACTIVE and sends heartbeats, but refuses requests
	joining fault = "joining" // it is JOINING, and becomes unready after the decision
	left    fault = "left"    // it has shut down gracefully
)

// process is a node in a process of its own, behind a proxy for each of its ports.
type process struct {
	nodeConfig
	cmd                 *exec.Cmd
	stdin               io.Closer
	gossip, data, pages *proxy
	fault               fault
}

// cluster is a running cluster of processes.
type cluster struct {
	t     *testing.T
	rng   *rand.Rand
	nodes []*process
	settings
	leaseStore string
	early      []uint32 // keys that have no more copies than their quorum
}

func oneOf[T any](rng *rand.Rand, values ...T) T { return values[rng.IntN(len(values))] }

func randomSettings(rng *rand.Rand) settings {
	s := settings{
		ReplicationFactor: oneOf(rng, 1, 2, 2, 3, 3, 3, 3), Product: oneOf(rng, "tempod", "tempo", "tempo"),
		HeartbeatTimeout: oneOf(rng, 5*time.Second, time.Minute, 5*time.Minute),
		Labelled:         oneOf(rng, true, true, false), OneName: oneOf(rng, true, false),
	}
	s.ZoneAware = s.Labelled && rng.IntN(2) == 0 || rng.IntN(10) == 0
	s.Hidden = s.Product == "tempo" && rng.IntN(6) == 0
	s.StaysLeaving, s.Unextended = rng.IntN(2) == 0, s.Product == "tempo" && rng.IntN(3) == 0
	return s
}

// newCluster starts a random cluster.
func newCluster(t *testing.T, rng *rand.Rand) *cluster {
	c := &cluster{t: t, rng: rng, settings: randomSettings(rng), leaseStore: "consul://" + consultest.Start(t, "")}
	zones := []string{""}
	if c.Labelled {
		zones = []string{"a", "b", "c"}
	}
	dir := t.TempDir()
	var seeds []string
	for i := range 3 + rng.IntN(5) {
		p := &process{gossip: newProxy(t), data: newProxy(t), pages: newProxy(t), fault: killed}
		p.nodeConfig = nodeConfig{settings: c.settings, Name: "ingester-" + strconv.Itoa(i), Zone: zones[i%len(zones)], Dir: dir,
			GossipPort: p.gossip.port, Port: p.data.port, HTTPPort: p.pages.port, Tokens: randomTokens(rng)}
		c.nodes = append(c.nodes, p)
		seeds = append(seeds, p.gossipAddr())
	}
	t.Cleanup(c.stop)
	for _, p := range c.nodes {
		p.Join = seeds
		c.start(p)
	}
	return c
}

func (p *process) gossipAddr() string { return "127.0.0.1:" + strconv.Itoa(p.GossipPort) }
func (p *process) dataAddr() string   { return "127.0.0.1:" + strconv.Itoa(p.Port) }

func (c *cluster) start(p *process) {
	cfg, err := json.Marshal(p.nodeConfig)
	if err != nil {
		c.t.Fatal(err)
	}
	p.cmd = exec.Command(os.Args[0])
	p.cmd.Env = append(os.Environ(), nodeEnv+"="+string(cfg), "GOMAXPROCS=1")
	p.cmd.Stderr = os.Stderr
	stdin, errIn := p.cmd.StdinPipe()
	stdout, errOut := p.cmd.StdoutPipe()
	if err := errors.Join(errIn, errOut, p.cmd.Start()); err != nil {
		c.t.Fatal(err)
	}
	p.stdin = stdin
	var gossipPort, dataPort, httpPort int
	if _, err := fmt.Fscan(stdout, &gossipPort, &dataPort, &httpPort); err != nil {
		c.t.Fatalf("start %s: %v", p.Name, err)
	}
	p.gossip.forward(gossipPort)
	p.data.forward(dataPort)
	p.pages.forward(httpPort)
	p.fault = running
}

// inject puts a process into another state.
func (c *cluster) inject(p *process, f fault) {
	if p.fault == f {
		return
	}
	switch p.fault { // repair it first
	case killed:
		c.start(p)
	case paused:
		c.signal(p, syscall.SIGCONT)
	case dropped:
		p.gossip.drop(false)
		p.data.drop(false)
		p.pages.drop(false)
	case unready, joining:
		c.send(p, "ready")
	}
	p.fault = f
	switch f {
	case killed:
		c.end(p, syscall.SIGKILL)
	case paused:
		if err := await.Suspend(p.cmd.Process); err != nil {
			c.t.Errorf("suspend %s: %v", p.Name, err)
		}
	case dropped:
		p.gossip.drop(true)
		p.data.drop(true)
		p.pages.drop(true)
	case unready, joining:
		c.send(p, string(f))
	case left:
		c.end(p, syscall.SIGTERM)
	}
}

// awaitState gives gossip some time to show the state of a process to all running nodes. A process that has ended may have
// taken that news along.
func (c *cluster) awaitState(p *process, state ring.State) {
	pace, end := time.Tick(100*time.Millisecond), time.Now().Add(requestTimeout)
	for _, entry := range c.entries() {
		for request(entry.dataAddr(), fmt.Sprintf("sees %d %d", p.Port, state), impatience) != nil && time.Now().Before(end) {
			<-pace
		}
	}
}

func (c *cluster) send(p *process, verb string) {
	if err := request(p.dataAddr(), verb, patience); err != nil {
		c.t.Fatalf("%s %s: %v", verb, p.Name, err)
	}
}

func (c *cluster) signal(p *process, s os.Signal) {
	if err := p.cmd.Process.Signal(s); err != nil {
		c.t.Errorf("signal %s: %v", p.Name, err)
	}
}

// end ends a process. SIGTERM lets it leave the ring.
func (c *cluster) end(p *process, s os.Signal) {
	c.signal(p, s)
	if s == syscall.SIGTERM { // it must leave while its ports still work
		_ = p.cmd.Wait()
	}
	p.gossip.close()
	p.data.close()
	p.pages.close()
	if s != syscall.SIGTERM {
		_ = p.cmd.Wait()
	}
	p.fault = killed
}

func (c *cluster) stop() {
	for _, p := range c.nodes {
		if p.cmd != nil && p.fault != killed {
			_ = p.cmd.Process.Kill()
			_ = p.cmd.Wait()
		}
		p.gossip.close()
		p.data.close()
		p.pages.close()
	}
}

// entries returns the processes through which clients can write and query.
func (c *cluster) entries() []*process {
	return slices.DeleteFunc(slices.Clone(c.nodes), func(p *process) bool { return p.fault != running })
}

// proxy listens on a fixed port in front of a process that changes its port with each start. A closed proxy refuses
// connections.
type proxy struct {
	t    *testing.T
	port int

	mu       sync.Mutex
	listener net.Listener
	target   string
	dropping bool
	conns    map[net.Conn]bool
}

// nextPort is the next port to try. The range is below that of outgoing connections, which could take the port of a killed
// process.
var nextPort atomic.Int32

func newProxy(t *testing.T) *proxy {
	const first, count = 25000, 1000
	for range count {
		port := first + (os.Getpid()*37+int(nextPort.Add(1)))%count
		if l, err := net.Listen("tcp", "127.0.0.1:"+strconv.Itoa(port)); err == nil {
			l.Close()
			return &proxy{t: t, port: port, conns: map[net.Conn]bool{}}
		}
	}
	t.Fatal("no free port")
	return nil
}

func (p *proxy) forward(port int) {
	l, err := net.Listen("tcp", "127.0.0.1:"+strconv.Itoa(p.port))
	if err != nil {
		p.t.Fatal(err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.listener, p.target, p.dropping = l, "127.0.0.1:"+strconv.Itoa(port), false
	go p.accept(l)
}

func (p *proxy) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.listener != nil {
		p.listener.Close()
		p.listener = nil
	}
	for c := range p.conns {
		c.Close()
	}
	clear(p.conns)
}

// drop keeps connections open without forwarding them.
func (p *proxy) drop(on bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.dropping = on
	for c := range p.conns {
		c.Close()
	}
	clear(p.conns)
}

func (p *proxy) accept(l net.Listener) {
	for {
		conn, err := l.Accept()
		if err != nil {
			if !errors.Is(err, net.ErrClosed) {
				p.t.Errorf("port %d: %v", p.port, err) // its process looks paused from now on
			}
			return
		}
		p.mu.Lock()
		target, dropping := p.target, p.dropping
		p.conns[conn] = true
		p.mu.Unlock()
		if !dropping {
			go p.copy(conn, target)
		}
	}
}

func (p *proxy) copy(conn net.Conn, target string) {
	defer func() {
		conn.Close()
		p.mu.Lock()
		delete(p.conns, conn)
		p.mu.Unlock()
	}()
	back, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	defer back.Close()
	go func() {
		_, _ = io.Copy(back, conn)
		_ = back.(*net.TCPConn).CloseWrite()
	}()
	_, _ = io.Copy(conn, back)
}
