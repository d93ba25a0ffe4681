package client

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/leases"
	"github.com/ringctl/ringctl/client/internal/probe"
	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/topic"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/internal/watch"
	"github.com/ringctl/ringctl/client/model"
)

// Client reads and changes the rings of one cluster. It keeps no connections between calls, and is safe for
// concurrent use.
type Client struct {
	cfg     Config
	net     *transport.Network
	source  source.Source
	leases  *leases.Finder
	prober  *probe.Prober
	cluster *cluster.Reader
	watcher *watch.Watcher
	topic   *topic.Reader
	drains  *drainJudge
}

// New validates the configuration and returns a client. It does not connect.
func New(cfg Config) (*Client, error) {
	if err := cfg.validate(); err != nil {
		return nil, model.Fail(model.CodeUsage, "configure client", "", "%w", err)
	}
	cfg.setDefaults()
	n := &transport.Network{Label: cfg.Label, TLS: cfg.outgoing(), Timeout: cfg.Timeout, Tunnel: cfg.Dial, Now: cfg.Now}
	c := &Client{cfg: cfg, net: n}
	c.leases = &leases.Finder{Net: n, URL: cfg.LeaseStore}
	c.prober = &probe.Prober{Net: n, Leases: c.leases, Product: cfg.Product,
		HTTPPort: cfg.HTTPPort, HTTPPorts: cfg.HTTPPorts, AwaitRefusals: cfg.AwaitRefusals, Patient: cfg.Patient,
		Flushed: cfg.AssumeFlushed}
	c.watcher = &watch.Watcher{Poll: cfg.Poll, Advertise: cfg.Advertise}
	c.connect()
	c.cluster = &cluster.Reader{Net: n, Source: c.source, Prober: c.prober, Stated: model.Options{
		Label: cfg.Label, Product: cfg.Product, HeartbeatTimeout: cfg.HeartbeatTimeout, Profiles: cfg.Profiles,
		ReplicationFactor: cfg.ReplicationFactor, ZoneAware: cfg.ZoneAware, ExtendWrites: cfg.ExtendWrites,
		AssumeReady: cfg.AssumeReady,
	}}
	c.cluster.Hosted = cfg.Host != nil
	c.watcher.Cluster = c.cluster
	c.topic = &topic.Reader{Net: n, Prober: c.prober, KafkaConfig: cfg.KafkaConfig,
		URLs: n.TakeLogins(slices.Concat(cfg.KafkaStatus, cfg.HTTP))}
	if p, ok := cfg.Platform.(interface{ DialsDirectly() bool }); ok {
		c.topic.Inside = p.DialsDirectly()
	}
	c.drains = &drainJudge{net: n, topic: c.topic, builtAt: new(sync.Map)}
	return c, nil
}

// connect selects the source, and tells the other parts what this way of connecting offers them.
func (c *Client) connect() {
	cfg, httpTunnel := &c.cfg, c.cfg.Dial
	nodes := &source.Gossip{Net: c.net, Addrs: cfg.Seeds}
	c.source = nodes
	switch server := cfg.server(); {
	case server != nil:
		c.source = &source.Store{Net: c.net, Server: *server, Prefixes: cfg.KVPrefixes}
		c.prober.Server, c.leases.Rings = server, server
	case len(cfg.HTTP) > 0:
		urls := c.net.TakeLogins(cfg.HTTP)
		c.source = &source.HTTP{Gossip: nodes, URLs: urls, Product: cfg.Product}
		c.prober.URLs, c.leases.NoGossip = urls, true
		httpTunnel = nil // the user has named URLs that are valid here
	case cfg.Platform != nil:
		nodes.Discover = cfg.Platform.Seeds
	case cfg.Join:
		c.watcher.Join = nodes
	}
	if platform := cmp.Or(cfg.Platform, cfg.Pods); platform != nil {
		c.usePlatform(platform)
	}
	c.net.HTTP = cmp.Or(cfg.HTTPClient, transport.NewHTTPClient(c.net.TLS, cfg.Timeout, httpTunnel))
}

// usePlatform reads from a platform whatever it offers.
func (c *Client) usePlatform(platform Platform) {
	c.prober.Pods = platform.Pods
	if p, ok := platform.(LeasePlatform); ok {
		c.leases.Platform = p.UpdateLeases
	}
	if p, ok := platform.(GuardedPlatform); ok {
		c.prober.Refusal = p.LastRefusal
	}
	if p, ok := platform.(HandoverPlatform); ok {
		c.prober.Handovers = p.Handovers
	}
	if p, ok := platform.(interface {
		Guard(context.Context) (*model.Guard, error)
	}); ok {
		c.prober.Guard = p.Guard
	}
}

// Config returns the configuration, defaults included.
func (c *Client) Config() Config { return c.cfg }
