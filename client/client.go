package client

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/gossip"
	"github.com/ringctl/ringctl/engine/naming"
)

// DefaultSeed is the address used without configured seeds.
const DefaultSeed = "127.0.0.1:7946"

const (
	defaultTimeout = 10 * time.Second
	defaultPoll    = 5 * time.Second
	// hedgeDelay is the time after which the next seed is tried in parallel.
	hedgeDelay = time.Second
	// parallelPulls bounds how many nodes are read at once, because each encodes its whole state. The states read at once
	// have at most pullBytes together, unless a single one is larger.
	parallelPulls = 16
	pullBytes     = 8 << 20
)

// Platform runs the processes of a cluster, and reaches those that have no address on this machine's network.
type Platform interface {
	// Name identifies the cluster on the platform.
	Name() string
	// Seeds returns the gossip addresses of the running nodes.
	Seeds(ctx context.Context) ([]string, error)
	// Dial connects to an address that is valid inside the cluster.
	Dial(ctx context.Context, addr string) (net.Conn, error)
	// Pods describes the processes.
	Pods() []model.Pod
	// Log returns the last lines that a pod logged; with previous, those before its last restart.
	Log(ctx context.Context, pod string, lines int, previous bool) ([]string, error)
}

// Config describes a cluster and how to reach it. The zero value connects to [DefaultSeed].
type Config struct {
	// Seeds are gossip addresses: host:port, dns+host:port, dnssrv+name.
	Seeds []string
	// HTTP are base URLs of servers, used instead of gossip when Seeds is empty.
	HTTP []string
	// Etcd are the endpoints of an etcd, and Consul is the address of an agent: HOST:PORT or https://HOST:PORT. Either one
	// replaces Seeds and HTTP. KVPrefixes select the keys of the rings there; nil is the defaults of all products.
	Etcd       []string
	Consul     string
	KVPrefixes []string
	// HTTPPort is the HTTP port of the processes, and HTTPPorts are further ones. Without any, the usual ports of the
	// product are tried. tempod publishes its port.
	HTTPPort  int
	HTTPPorts []int
	// AssumeReady counts instances whose readiness cannot be read as ready if their gossip node responds.
	AssumeReady bool
	// LeaseStore is the URL of the store of leases, see [CheckLeaseStore]; "" selects that of the cluster.
	LeaseStore string
	// KafkaConfig is a YAML file with the keys of ingest.kafka. It replaces those that Tempo's processes report.
	KafkaConfig string
	// KafkaStatus are base URLs of tempod processes that use Kafka. Without them, they are found in the rings.
	KafkaStatus []string
	// HTTPClient sends HTTP requests; nil is a client with Timeout and TLS.
	HTTPClient *http.Client
	// Label is the cluster label.
	Label string
	// TLS turns on TLS for gossip; nil is plain TCP.
	TLS *tls.Config
	// Timeout bounds each exchange with one node; zero is 10 s.
	Timeout time.Duration
	// Product selects the defaults of a product, see [model.Products]; "" detects it.
	Product string
	// HeartbeatTimeout overrides the timeout of all rings; zero keeps the timeout of each ring.
	HeartbeatTimeout time.Duration
	// ReplicationFactor and ZoneAware override the settings of all rings with replicas.
	ReplicationFactor int
	ZoneAware         *bool
	// ExtendWrites is the setting distributor.extend_writes, for clusters where it cannot be read.
	ExtendWrites *bool
	// Profiles override the settings of single rings, by key or short name.
	Profiles map[string]model.Profile
	// Join lets Watch join as a guest where possible. Advertise is the ip:port at which nodes reach the guest.
	Join      bool
	Advertise string
	// Poll is the interval of Watch without joining; zero is 5 s, and the minimum is 1 s.
	Poll time.Duration
	// Now is the clock; nil is time.Now.
	Now func() time.Time
	// Dial replaces the network dialer, for example with one through a tunnel.
	Dial func(ctx context.Context, addr string) (net.Conn, error)
	// Platform replaces Seeds, HTTP and Dial.
	Platform Platform
}

// DefaultHTTPPort is the HTTP port of tempod and Tempo.
const DefaultHTTPPort = 3200

// Client reads and changes the rings of one cluster. It keeps no connections between calls, and is safe for
// concurrent use.
type Client struct {
	cfg     Config
	buffers bufferPool
	store   *ringStore // nil unless etcd or Consul is read directly

	findings atomic.Pointer[findings] // of the last round of probes; never nil
	builtAt  sync.Map                 // when blocks first contained all data of a partition: time.Time by drainID
}

// New validates the configuration and returns a client. It does not connect.
func New(cfg Config) (*Client, error) {
	var errs []error
	if len(cfg.Seeds) > 0 && len(cfg.HTTP) > 0 {
		errs = append(errs, errors.New("both gossip seeds and HTTP addresses are set; use only one"))
	}
	if cfg.Product != "" && !slices.Contains(model.Products(), cfg.Product) {
		errs = append(errs, fmt.Errorf("unknown product %q; known are %s", cfg.Product, strings.Join(model.Products(), ", ")))
	}
	if len(cfg.Label) > 255 {
		errs = append(errs, errors.New("the cluster label is longer than 255 bytes"))
	}
	if cfg.Timeout < 0 || cfg.HeartbeatTimeout < 0 {
		errs = append(errs, errors.New("a timeout is negative"))
	}
	if err := CheckLeaseStore(cfg.LeaseStore); err != nil {
		errs = append(errs, err)
	}
	store, err := newRingStore(&cfg)
	if err != nil {
		errs = append(errs, err)
	}
	if len(errs) > 0 {
		return nil, model.Fail(model.CodeUsage, "configure client", "", "%w", errors.Join(errs...))
	}
	switch {
	case store != nil:
		cfg.Join = false
	case cfg.Platform != nil:
		cfg.Seeds, cfg.HTTP, cfg.Dial, cfg.Join = nil, nil, cfg.Platform.Dial, false
	case len(cfg.Seeds) == 0 && len(cfg.HTTP) == 0:
		cfg.Seeds = []string{DefaultSeed}
	}
	if cfg.Timeout == 0 {
		cfg.Timeout = defaultTimeout
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Poll == 0 {
		cfg.Poll = defaultPoll
	}
	c := &Client{cfg: cfg, store: store}
	c.findings.Store(&findings{})
	return c, nil
}

// Config returns the configuration, defaults included.
func (c *Client) Config() Config { return c.cfg }

func (c *Client) dialer(timeout time.Duration) gossip.Dialer {
	return gossip.Dialer{Label: c.cfg.Label, TLS: c.cfg.TLS, Timeout: timeout, Dial: c.cfg.Dial}
}

// dial connects to an address of the cluster.
func (c *Client) dial(ctx context.Context, addr string) (net.Conn, error) {
	if c.cfg.Dial != nil {
		return c.cfg.Dial(ctx, addr)
	}
	return new(net.Dialer).DialContext(ctx, "tcp", addr)
}

func (c *Client) options(mode model.Mode) model.Options {
	if c.store != nil {
		mode = model.Store
	}
	o := model.Options{
		Now: c.cfg.Now(), Mode: mode, Label: c.cfg.Label, Product: c.cfg.Product,
		HeartbeatTimeout: c.cfg.HeartbeatTimeout, Profiles: c.cfg.Profiles,
		ReplicationFactor: c.cfg.ReplicationFactor, ZoneAware: c.cfg.ZoneAware, ExtendWrites: c.cfg.ExtendWrites,
		Probes: &c.findings.Load().Probes, AssumeReady: c.cfg.AssumeReady,
	}
	if c.cfg.Platform != nil {
		o.Pods = c.cfg.Platform.Pods()
	}
	return o
}

// Snapshot reads the state of the first seed that responds. The next seed is tried when one fails or takes longer than a
// second. It judges the state with what all processes respond within about a second.
func (c *Client) Snapshot(ctx context.Context) (*model.Snapshot, error) {
	return c.firstSnapshot(ctx, nil)
}

func (c *Client) firstSnapshot(ctx context.Context, before *model.Snapshot) (*model.Snapshot, error) {
	if len(c.cfg.HTTP) > 0 {
		return c.httpSnapshot(ctx, before != nil)
	}
	seeds, err := c.seeds(ctx)
	if err != nil {
		return nil, err
	}
	first, err := c.firstView(ctx, seeds)
	if err != nil {
		return nil, err
	}
	defer c.buffers.put(first.buffer)
	return c.probed(ctx, c.build(first.view, model.Observe, before), before != nil), nil
}

// build judges a view at the time it arrived, because other nodes may take much longer to respond.
func (c *Client) build(v *gossip.View, mode model.Mode, before *model.Snapshot) *model.Snapshot {
	o := c.options(mode)
	o.Now, o.Previous = v.At, before
	return model.Build(v, o)
}

// pullResult is the response of one node. The values of the view lie in the buffer, which returns to the pool when they are
// no longer needed.
type pullResult struct {
	addr   string
	view   *gossip.View
	buffer []byte
	err    error
}

// pull reads the view of one node and dates it by the configured clock.
func (c *Client) pull(ctx context.Context, addr string, timeout time.Duration) pullResult {
	p := pullResult{addr: addr}
	if c.store != nil {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		p.view, p.err = c.store.pull(ctx)
	} else {
		p.view, p.buffer, p.err = c.dialer(timeout).PullInto(ctx, addr, c.buffers.get())
	}
	if p.err != nil {
		c.buffers.put(p.buffer)
		return pullResult{addr: addr, err: printableError{p.err}}
	}
	p.view.At = c.cfg.Now()
	return p
}

// printableError escapes what a node wrote into an error.
type printableError struct{ err error }

func (e printableError) Error() string { return naming.Printable(e.err.Error()) }
func (e printableError) Unwrap() error { return e.err }

// SnapshotFrom reads the state of the node with this gossip name, with or without its random suffix, or address.
func (c *Client) SnapshotFrom(ctx context.Context, name string) (*model.Snapshot, error) {
	return c.SnapshotFromReusing(ctx, name, nil)
}

// SnapshotFromReusing is [Client.SnapshotFrom] with an earlier snapshot of the cluster, see [model.Options.Previous].
func (c *Client) SnapshotFromReusing(ctx context.Context, name string, before *model.Snapshot) (*model.Snapshot, error) {
	addr := name
	if !strings.Contains(name, ":") || c.store != nil {
		s, err := c.Snapshot(ctx)
		if err != nil {
			return nil, err
		}
		m, ok := findNode(s, name)
		if !ok {
			return nil, model.Fail(model.CodeNotFound, "ask "+name, "ringctl views lists the nodes", "no gossip node has this name")
		}
		addr = m.Addr
	}
	p := c.pull(ctx, addr, c.cfg.Timeout)
	if p.err != nil {
		return nil, c.noViewError(p.err)
	}
	defer c.buffers.put(p.buffer)
	return c.probed(ctx, c.build(p.view, model.Observe, before), before != nil), nil
}

// findNode finds a gossip node by its name or address. The name without its random suffix is enough if only one running node
// has it.
func findNode(s *model.Snapshot, name string) (*model.Node, bool) {
	var same []*model.Node
	for i := range s.Nodes {
		m := &s.Nodes[i]
		if m.Name == name || m.Addr == name {
			return m, true
		}
		if model.TrimNodeSuffix(m.Name) == name && (m.State == "alive" || m.State == "suspect") {
			same = append(same, m)
		}
	}
	if len(same) != 1 {
		return nil, false
	}
	return same[0], true
}

func (c *Client) noViewError(err error) error {
	if model.CodeOf(err) == model.CodeInterrupted {
		return err
	}
	if c.store != nil {
		return model.Fail(model.CodeNoView, "read "+c.store.String(), "check the address, --tls-*, and ETCDCTL_USER or CONSUL_HTTP_TOKEN", "%w", err)
	}
	return &model.Error{Code: model.CodeNoView, Op: "get a view", Err: err,
		Hint: "check --seeds (gossip port, 7946 by default), --label and --tls-*"}
}

// seeds resolves the configured seeds to distinct addresses, in order.
func (c *Client) seeds(ctx context.Context) ([]string, error) {
	if c.store != nil {
		return []string{c.store.String()}, nil
	}
	if c.cfg.Platform != nil {
		seeds, err := c.cfg.Platform.Seeds(ctx)
		if err != nil {
			return nil, &model.Error{Code: model.CodeNoView, Op: "find the cluster", Err: err}
		}
		return seeds, nil
	}
	var out []string
	var errs []error
	for _, s := range c.cfg.Seeds {
		addrs, err := gossip.Resolve(ctx, s)
		if err != nil {
			errs = append(errs, err)
		}
		for _, a := range addrs {
			if !slices.Contains(out, a) {
				out = append(out, a)
			}
		}
	}
	if len(out) == 0 {
		return nil, c.noViewError(errors.Join(errs...))
	}
	return out, nil
}

// firstView reads the addresses with hedging and returns the first response.
func (c *Client) firstView(ctx context.Context, addrs []string) (pullResult, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers := make(chan pullResult, len(addrs))
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	next := 0
	start := func() {
		addr := addrs[next]
		next++
		wg.Go(func() {
			answers <- c.pull(ctx, addr, c.cfg.Timeout)
		})
	}
	start()
	timer := time.NewTimer(hedgeDelay)
	defer timer.Stop()
	var errs []error
	for {
		select {
		case a := <-answers:
			if a.err == nil {
				return a, nil
			}
			errs = append(errs, a.err)
			if len(errs) == len(addrs) {
				return pullResult{}, c.noViewError(errors.Join(errs...))
			}
			if next < len(addrs) {
				start()
			}
		case <-timer.C:
			if next < len(addrs) {
				start()
				timer.Reset(hedgeDelay)
			}
		}
	}
}
