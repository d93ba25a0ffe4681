// Package clienttest runs small real gossip clusters on loopback and injects faults.
//
// [Start] starts nodes that know each other. [Cluster.Put] fills the rings; [Ring] and [Partitions] create common ones. By
// default the nodes do not gossip: [Cluster.Sync] spreads the state on demand, so that tests do not depend on time. With
// [Config.Live] they gossip.
//
// Every node is behind a small proxy, which can delay, drop or refuse connections.
package clienttest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/kv/gossipkv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Config describes a cluster.
type Config struct {
	// Names are the gossip names; nil means node-0, node-1 and node-2.
	Names []string
	// Label is the cluster label.
	Label string
	// Live enables gossip. Without it, Sync spreads the state.
	Live bool
	// Gossip is the gossip interval of a live cluster; zero is 20 ms. Production uses 200 ms.
	Gossip time.Duration
	// PullPush is the interval of full state exchanges in a live cluster; zero is 500 ms. Production uses 30 s.
	PullPush time.Duration
	// Alone keeps the nodes from joining each other.
	Alone bool
	// Star lets each node join only the first one, which alone knows all others. That starts hundreds of nodes quickly.
	Star bool
	// Foreign nodes do not describe themselves and grant no leases, like those of other products than tempod.
	Foreign bool
}

// Cluster is a running cluster. Its methods may be called from any goroutine.
type Cluster struct {
	cfg   Config
	nodes []*node

	mu    sync.Mutex
	names []string // of all nodes that were started
	edits []func(name string, n *ringapi.Node)
	// lastRing is the ring that was decoded last, from lastValue.
	lastValue []byte
	lastRing  *ring.Desc
}

type node struct {
	name    string
	cluster *gossip.Cluster
	proxy   *proxy
	done    chan error
	stop    context.CancelFunc
	cut     bool // disconnected from Sync
	dead    bool
	leases  ringapi.LeaseTable
}

// Start starts the nodes and waits until they all know each other. The caller must close the cluster.
func Start(ctx context.Context, cfg Config) (*Cluster, error) {
	if len(cfg.Names) == 0 {
		cfg.Names = []string{"node-0", "node-1", "node-2"}
	}
	c := &Cluster{cfg: cfg}
	for _, name := range cfg.Names {
		if err := c.add(ctx, name); err != nil {
			return nil, errors.Join(err, c.Close())
		}
	}
	if !cfg.Alone && !cfg.Star {
		if err := c.waitForNodes(ctx); err != nil {
			return nil, errors.Join(err, c.Close())
		}
	}
	return c, nil
}

// Add starts another node and waits until all running nodes know it.
func (c *Cluster) Add(ctx context.Context, name string) error {
	if err := c.add(ctx, name); err != nil {
		return err
	}
	c.cfg.Names = append(c.cfg.Names, name)
	return c.waitForNodes(ctx)
}

func (c *Cluster) add(ctx context.Context, name string) error {
	n, err := c.open(name)
	if err != nil {
		return fmt.Errorf("start node %s: %w", name, err)
	}
	c.nodes = append(c.nodes, n)
	select {
	case <-n.cluster.Joined():
		return nil
	case err := <-n.done:
		n.done <- err
		return fmt.Errorf("start node %s: %w", name, err)
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (c *Cluster) open(name string) (*node, error) {
	p, err := newProxy()
	if err != nil {
		return nil, err
	}
	cfg := gossip.DefaultConfig()
	cfg.NodeName, cfg.RandomizeNodeName = name, false
	if !c.cfg.Foreign {
		cfg.Instance = name
	}
	cfg.ClusterLabel, cfg.AllowUnlabelled = c.cfg.Label, true
	cfg.BindAddr, cfg.BindPort = []string{"127.0.0.1"}, 0
	cfg.AdvertiseAddr, cfg.AdvertisePort = "127.0.0.1", p.port()
	cfg.MaxHeartbeatAhead, cfg.RejoinInterval = 0, 0
	cfg.DisableAdvertiseAddressCheck = true
	cfg.BroadcastTimeoutForLocalUpdates, cfg.LeaveTimeout = 0, 100*time.Millisecond
	cfg.StreamTimeout = startTimeout // there is only one exchange, so it must succeed on a slow machine
	cfg.GossipInterval, cfg.PullPushInterval = time.Hour, 0
	cfg.RetransmitFactor = 1000 // a new node exchanges its state with all others
	if c.cfg.Live {
		cfg.GossipInterval, cfg.PullPushInterval = 20*time.Millisecond, 500*time.Millisecond
		cfg.RetransmitFactor = gossip.DefaultConfig().RetransmitFactor
		if c.cfg.Gossip > 0 {
			cfg.GossipInterval = c.cfg.Gossip
		}
		if c.cfg.PullPush > 0 {
			cfg.PullPushInterval = c.cfg.PullPush
		}
	}
	if !c.cfg.Alone {
		for _, other := range c.nodes {
			cfg.JoinMembers = append(cfg.JoinMembers, other.proxy.addr())
			if c.cfg.Star {
				break
			}
		}
	}
	cl, err := gossip.Open(cfg, gossipkv.Codecs(), slog.New(slog.DiscardHandler), nil)
	if err != nil {
		return nil, errors.Join(err, p.close())
	}
	p.forward(net.JoinHostPort("127.0.0.1", strconv.Itoa(cl.Port())))
	ctx, stop := context.WithCancel(context.Background())
	n := &node{name: name, cluster: cl, proxy: p, done: make(chan error, 1), stop: stop}
	c.serveCalls(n)
	go func() { n.done <- cl.Run(ctx) }()
	return n, nil
}

// startTimeout bounds the start of a node.
const startTimeout = time.Minute

// waitForNodes waits until every node knows all others.
func (c *Cluster) waitForNodes(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	ticker := time.NewTicker(10 * time.Millisecond)
	defer ticker.Stop()
	for {
		complete := true
		for _, n := range c.nodes {
			complete = complete && (n.dead || len(n.cluster.Members()) >= len(c.nodes))
		}
		if complete {
			return nil
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return fmt.Errorf("members do not know each other: %w", ctx.Err())
		}
	}
}

// Close stops all nodes.
func (c *Cluster) Close() error {
	var errs []error
	for _, n := range c.nodes {
		errs = append(errs, n.close())
	}
	return errors.Join(errs...)
}

func (n *node) close() error {
	if n.dead {
		return nil
	}
	n.dead = true
	n.stop()
	err := n.cluster.Close()
	<-n.done // why it ended is in the error of Close
	return errors.Join(err, n.proxy.close())
}

// Seeds returns the gossip addresses of all nodes.
func (c *Cluster) Seeds() []string {
	out := make([]string, len(c.nodes))
	for i, n := range c.nodes {
		out[i] = n.proxy.addr()
	}
	return out
}

// Addr returns the gossip address of a node.
func (c *Cluster) Addr(name string) string { return c.node(name).proxy.addr() }

func (c *Cluster) node(name string) *node {
	i := slices.IndexFunc(c.nodes, func(n *node) bool { return n.name == name })
	if i < 0 {
		panic("clienttest: no member " + name)
	}
	return c.nodes[i]
}

// Put merges a ring into the named nodes, or into all.
func (c *Cluster) Put(key string, d *ring.Desc, names ...string) error {
	return c.PutPair(wire.Pair{Key: key, Codec: ring.Codec, Value: ring.EncodeValue(d)}, names...)
}

// PutPartitions merges a partition ring into the named nodes, or into all.
func (c *Cluster) PutPartitions(key string, d *partition.Desc, names ...string) error {
	return c.PutPair(wire.Pair{Key: key, Codec: partition.Codec, Value: partition.EncodeValue(d)}, names...)
}

// PutPair merges any pair into the named nodes, or into all.
func (c *Cluster) PutPair(p wire.Pair, names ...string) error {
	for _, n := range c.nodes {
		if n.dead || len(names) > 0 && !slices.Contains(names, n.name) {
			continue
		}
		if err := n.cluster.Merge(p); err != nil {
			return fmt.Errorf("put %s into %s: %w", p.Key, n.name, err)
		}
	}
	return nil
}

// Names returns the gossip names of the nodes.
func (c *Cluster) Names() []string { return slices.Clone(c.cfg.Names) }

// Ring returns the ring of a node under a key, including tombstones, or nil.
func (c *Cluster) Ring(name, key string) *ring.Desc {
	p, ok := c.node(name).cluster.Raw(key)
	if !ok {
		return nil
	}
	d, err := ring.DecodeValue(p.Value)
	if err != nil {
		return nil
	}
	return d
}

// Partitions returns the partition ring of a node under a key, including tombstones, or nil.
func (c *Cluster) Partitions(name, key string) *partition.Desc {
	p, ok := c.node(name).cluster.Raw(key)
	if !ok {
		return nil
	}
	d, err := partition.DecodeValue(p.Value)
	if err != nil {
		return nil
	}
	return d
}

// CountNodes returns the number of nodes that a node knows, including itself.
func (c *Cluster) CountNodes(name string) int { return len(c.node(name).cluster.Members()) }

// Sync spreads the state of every node to all others, except for nodes that are cut off or stopped.
func (c *Cluster) Sync() error {
	for _, from := range c.nodes {
		for _, to := range c.nodes {
			if from == to || from.cut || to.cut || from.dead || to.dead {
				continue
			}
			for _, p := range from.cluster.Pairs() {
				if err := to.cluster.Merge(p); err != nil {
					return fmt.Errorf("sync %s to %s: %w", from.name, to.name, err)
				}
			}
		}
	}
	return nil
}

// Cut disconnects a node, until Heal: its port refuses connections and Sync skips it.
func (c *Cluster) Cut(name string) {
	n := c.node(name)
	n.cut = true
	n.proxy.refuse(true)
}

// Heal undoes Cut and DropIncoming.
func (c *Cluster) Heal(name string) {
	n := c.node(name)
	n.cut = false
	n.proxy.refuse(false)
	n.proxy.mute(false)
}

// DropIncoming makes a node miss all changes, while it still responds to requests.
func (c *Cluster) DropIncoming(name string) {
	n := c.node(name)
	n.cut = true
	n.proxy.mute(true)
}

// Delay delays connections to a node.
func (c *Cluster) Delay(name string, d time.Duration) { c.node(name).proxy.slow(d) }

// Kill stops a node without leaving the cluster: its port refuses connections, and the other nodes consider it alive for a
// while.
func (c *Cluster) Kill(name string) error { return c.node(name).close() }

// proxy forwards connections to a node and injects faults.
type proxy struct {
	listener net.Listener
	wg       sync.WaitGroup

	mu      sync.Mutex
	target  string
	refused bool
	muted   bool
	delay   time.Duration
	conns   map[net.Conn]bool
	closed  bool
}

func newProxy() (*proxy, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	p := &proxy{listener: l, conns: map[net.Conn]bool{}}
	p.wg.Go(p.accept)
	return p, nil
}

func (p *proxy) addr() string { return p.listener.Addr().String() }
func (p *proxy) port() int    { return p.listener.Addr().(*net.TCPAddr).Port }

func (p *proxy) set(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

func (p *proxy) forward(target string) { p.set(func() { p.target = target }) }
func (p *proxy) refuse(on bool)        { p.set(func() { p.refused = on }) }
func (p *proxy) mute(on bool)          { p.set(func() { p.muted = on }) }
func (p *proxy) slow(d time.Duration)  { p.set(func() { p.delay = d }) }

func (p *proxy) close() error {
	err := p.listener.Close()
	p.set(func() {
		p.closed = true
		for conn := range p.conns {
			conn.Close()
		}
	})
	p.wg.Wait()
	return err
}

func (p *proxy) accept() {
	for {
		conn, err := p.listener.Accept()
		if err != nil {
			return
		}
		p.wg.Go(func() { p.serve(conn) })
	}
}

func (p *proxy) serve(conn net.Conn) {
	defer conn.Close()
	p.mu.Lock()
	target, refused, muted, delay := p.target, p.refused || p.closed, p.muted, p.delay
	p.conns[conn] = true
	p.mu.Unlock()
	defer p.set(func() { delete(p.conns, conn) })
	if refused {
		// Reset the connection, as a port without a listener does.
		if tcp, ok := conn.(*net.TCPConn); ok {
			_ = tcp.SetLinger(0)
		}
		return
	}
	if delay > 0 {
		time.Sleep(delay)
	}
	back, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	defer back.Close()
	p.set(func() { p.conns[back] = true })
	defer p.set(func() { delete(p.conns, back) })
	relay(conn.(*net.TCPConn), back.(*net.TCPConn), muted)
}
