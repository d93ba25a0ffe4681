package cli

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/kube"
)

// Config merges flags over the context.
func (c *Connection) Config(ctx context.Context) (client.Config, error) {
	cfg := client.Config{
		Seeds: c.seeds, HTTP: c.HTTP, Label: cmp.Or(c.label, c.Context.Label), Product: cmp.Or(c.product, c.Context.Product),
		Timeout:          cmp.Or(c.Timeout, time.Duration(c.Context.Timeout)),
		HeartbeatTimeout: cmp.Or(c.heartbeatTimeout, time.Duration(c.Context.HeartbeatTimeout)),
		LeaseStore:       cmp.Or(c.leaseStore, c.Context.LeaseStore),
		KafkaConfig:      cmp.Or(c.kafkaConfig, c.Context.KafkaConfig), KafkaStatus: c.Context.KafkaStatus,
		Etcd: c.Etcd, Consul: c.Consul, KVPrefixes: c.kvPrefixes,
		Now: c.env.Now, Dial: c.env.Dial, Profiles: map[string]model.Profile{},
	}
	if c.isSet["label"] {
		cfg.Label = c.label
	}
	var err error
	if len(c.Selected()) == 0 {
		cfg.Seeds, cfg.HTTP, cfg.Etcd, cfg.Consul = c.Context.Seeds, c.Context.HTTP, c.Context.Etcd, c.Context.Consul
	}
	if err := moveURLs(&cfg); err != nil {
		return cfg, err
	}
	if len(cfg.KVPrefixes) == 0 {
		cfg.KVPrefixes = c.Context.KVPrefixes
	}
	if slices.Contains(c.Given, "--kv-prefix") && len(cfg.Etcd) == 0 && cfg.Consul == "" {
		return cfg, UsageError("--kv-prefix requires --etcd or --consul")
	}
	cfg.Platform, err = c.Platform()
	if err != nil {
		return cfg, err
	}
	if cfg.TLS, err = c.loadTLS(ctx, cfg.Platform); err != nil {
		return cfg, UsageError("%w", err)
	}
	platform := cfg.Platform
	cfg.ReloadTLS = func() (*tls.Config, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), reloadTimeout)
		defer cancel()
		return c.loadTLS(ctx, platform)
	}
	if p, ok := cfg.Platform.(interface{ UseOwnTLS() }); ok && cfg.TLS != nil {
		p.UseOwnTLS()
	}
	if cfg.Platform != nil && (len(cfg.Etcd) > 0 || cfg.Consul != "") {
		cfg.Platform, cfg.Pods, cfg.Dial = nil, cfg.Platform, cfg.Platform.Dial
	}
	if cluster, ok := cfg.Pods.(*kube.Cluster); ok {
		if _, err := cluster.ListPods(ctx, time.Second); err != nil { // without them, a stop would seem to lose nothing
			return cfg, model.Fail(model.CodeNoView, "", "", "%w", err)
		}
	}
	cfg.Pods = cmp.Or(cfg.Pods, c.Inside)
	return cfg, c.addFacts(&cfg)
}

// moveURLs reads seeds that are URLs as --http does, unless they have the port of gossip. It makes URLs of the
// addresses in --http.
func moveURLs(cfg *client.Config) error {
	var seeds, urls []string
	_, gossipPort, _ := net.SplitHostPort(client.DefaultSeed) // a constant
	for _, seed := range cfg.Seeds {
		switch u, err := url.Parse(seed); {
		case err != nil || u.Host == "" || !Among("http https", u.Scheme):
			seeds = append(seeds, seed)
		case u.Port() == gossipPort:
			seeds = append(seeds, u.Host)
		default:
			urls = append(urls, seed)
		}
	}
	if len(seeds) > 0 && len(urls) > 0 {
		return UsageError("--seeds has both gossip addresses and URLs; use one kind")
	}
	cfg.Seeds, cfg.HTTP = seeds, slices.Concat(cfg.HTTP, urls)
	for i, addr := range cfg.HTTP {
		if _, _, err := net.SplitHostPort(addr); err == nil && !strings.Contains(addr, "/") {
			cfg.HTTP[i] = "http://" + addr
		}
	}
	return nil
}

// addFacts adds what the user states about the cluster. A flag also overrides the context's settings of single rings.
func (c *Connection) addFacts(cfg *client.Config) error {
	zoneAware, err := parseSwitch("zone-aware", c.zoneAware)
	cfg.ZoneAware, cfg.ExtendWrites, cfg.AssumeReady = c.Context.ZoneAware, c.Context.ExtendWrites, c.Context.AssumeReady
	if c.isSet["zone-aware"] {
		cfg.ZoneAware = zoneAware
	}
	if c.isSet["extend-writes"] {
		cfg.ExtendWrites, _ = parseSwitch("extend-writes", c.extendWrites) // CheckValues has checked it
	}
	if c.isSet["assume-ready"] {
		cfg.AssumeReady = c.assumeReady
	}
	cfg.AssumeFlushed = c.Context.AssumeFlushed
	if c.isSet["assume-flushed"] {
		cfg.AssumeFlushed = c.assumeFlushed
	}
	cfg.ReplicationFactor = cmp.Or(c.replicationFactor, c.Context.ReplicationFactor)
	for name, r := range c.Context.Rings {
		p := model.Profile{ReplicationFactor: r.ReplicationFactor, ZoneAware: r.ZoneAware,
			HeartbeatTimeout: time.Duration(r.HeartbeatTimeout), Stateless: r.Stateless}
		if p.ReplicationFactor > 0 {
			p.ReplicationFactor = cmp.Or(c.replicationFactor, p.ReplicationFactor)
		}
		if c.isSet["zone-aware"] {
			p.ZoneAware = zoneAware
		}
		cfg.Profiles[name] = p
	}
	ports := c.httpPorts
	if len(ports) == 0 {
		ports = c.Context.HTTPPorts
	}
	if len(ports) > 0 {
		cfg.HTTPPort, cfg.HTTPPorts = ports[0], ports[1:]
	}
	return err
}

// Platform returns the Kubernetes cluster that is selected, or nil. The plugin of kubectl uses the current namespace if
// nothing is selected.
func (c *Connection) Platform() (client.Platform, error) {
	target, selector := c.Kube, c.KubeSelector
	if len(c.Selected()) == 0 {
		target, selector = c.Context.Kube, cmp.Or(selector, c.Context.KubeSelector)
	}
	switch {
	case c.Inside != nil && len(c.Selected()) == 0:
		return c.Inside, nil
	case c.Inside != nil:
		return nil, nil
	case target != "":
		t, err := kube.ParseTarget(target)
		if err != nil {
			return nil, UsageError("%w", err)
		}
		t.Selector = selector
		return c.env.kubeconfig.Open(t), nil
	case c.env.Plugin && c.ContextName == "" && len(c.Selected()) == 0:
		return c.env.kubeconfig.Open(kube.Target{Selector: selector}), nil
	case slices.Contains(c.Given, "--kube-selector"):
		return nil, UsageError("--kube-selector requires --kube")
	}
	return nil, nil
}

// reloadTimeout bounds the time for which connections wait for a Secret with renewed certificates.
const reloadTimeout = time.Second

// loadTLS reads the certificates from files, or from a Secret of the platform.
func (c *Connection) loadTLS(ctx context.Context, platform client.Platform) (*tls.Config, error) {
	t := cmp.Or(c.TLS, c.Context.TLS)
	if t.KubeSecret == "" {
		return t.Load()
	}
	cluster, ok := platform.(*kube.Cluster)
	if !ok {
		return nil, errors.New("--tls-kube-secret needs --kube")
	}
	secret, err := cluster.Secret(ctx, t.KubeSecret)
	if err != nil {
		return nil, err
	}
	return t.FromKubeSecret(secret)
}
