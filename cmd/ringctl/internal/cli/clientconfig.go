package command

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

// config merges flags over the context.
func (c *connection) config(ctx context.Context) (client.Config, error) {
	cfg := client.Config{
		Seeds: c.seeds, HTTP: c.http, Label: cmp.Or(c.label, c.context.Label), Product: cmp.Or(c.product, c.context.Product),
		Timeout:          cmp.Or(c.timeout, time.Duration(c.context.Timeout)),
		HeartbeatTimeout: cmp.Or(c.heartbeatTimeout, time.Duration(c.context.HeartbeatTimeout)),
		LeaseStore:       cmp.Or(c.leaseStore, c.context.LeaseStore),
		KafkaConfig:      cmp.Or(c.kafkaConfig, c.context.KafkaConfig), KafkaStatus: c.context.KafkaStatus,
		Etcd: c.etcd, Consul: c.consul, KVPrefixes: c.kvPrefixes,
		Now: c.env.Now, Dial: c.env.Dial, Profiles: map[string]model.Profile{},
	}
	if c.isSet["label"] {
		cfg.Label = c.label
	}
	var err error
	if len(c.selected()) == 0 {
		cfg.Seeds, cfg.HTTP, cfg.Etcd, cfg.Consul = c.context.Seeds, c.context.HTTP, c.context.Etcd, c.context.Consul
	}
	if err := moveURLs(&cfg); err != nil {
		return cfg, err
	}
	if len(cfg.KVPrefixes) == 0 {
		cfg.KVPrefixes = c.context.KVPrefixes
	}
	if slices.Contains(c.given, "--kv-prefix") && len(cfg.Etcd) == 0 && cfg.Consul == "" {
		return cfg, usageError("--kv-prefix requires --etcd or --consul")
	}
	if cfg.Platform, err = c.platform(); err != nil {
		return cfg, err
	}
	if cfg.TLS, err = c.loadTLS(ctx, cfg.Platform); err != nil {
		return cfg, usageError("%w", err)
	}
	if cfg.Platform != nil && (len(cfg.Etcd) > 0 || cfg.Consul != "") {
		cfg.Platform, cfg.Pods, cfg.Dial = nil, cfg.Platform, cfg.Platform.Dial
	}
	if cluster, ok := cfg.Pods.(*kube.Cluster); ok {
		if _, err := cluster.ListPods(ctx, time.Second); err != nil { // without them, a stop would seem to lose nothing
			return cfg, model.Fail(model.CodeNoView, "", "", "%w", err)
		}
	}
	cfg.Pods = cmp.Or(cfg.Pods, c.inside)
	return cfg, c.addFacts(&cfg)
}

// moveURLs reads seeds that are URLs as --http does, unless they have the port of gossip. It makes URLs of the
// addresses in --http.
func moveURLs(cfg *client.Config) error {
	var seeds, urls []string
	_, gossipPort, _ := net.SplitHostPort(client.DefaultSeed) // a constant
	for _, seed := range cfg.Seeds {
		switch u, err := url.Parse(seed); {
		case err != nil || u.Host == "" || !among("http https", u.Scheme):
			seeds = append(seeds, seed)
		case u.Port() == gossipPort:
			seeds = append(seeds, u.Host)
		default:
			urls = append(urls, seed)
		}
	}
	if len(seeds) > 0 && len(urls) > 0 {
		return usageError("--seeds has both gossip addresses and URLs; use one kind")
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
func (c *connection) addFacts(cfg *client.Config) error {
	zoneAware, err := parseSwitch("zone-aware", c.zoneAware)
	cfg.ZoneAware, cfg.ExtendWrites, cfg.AssumeReady = c.context.ZoneAware, c.context.ExtendWrites, c.context.AssumeReady
	if c.isSet["zone-aware"] {
		cfg.ZoneAware = zoneAware
	}
	if c.isSet["extend-writes"] {
		cfg.ExtendWrites, _ = parseSwitch("extend-writes", c.extendWrites) // checkValues has checked it
	}
	if c.isSet["assume-ready"] {
		cfg.AssumeReady = c.assumeReady
	}
	cfg.ReplicationFactor = cmp.Or(c.replicationFactor, c.context.ReplicationFactor)
	for name, r := range c.context.Rings {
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
		ports = c.context.HTTPPorts
	}
	if len(ports) > 0 {
		cfg.HTTPPort, cfg.HTTPPorts = ports[0], ports[1:]
	}
	return err
}

// platform returns the Kubernetes cluster that is selected, or nil. The plugin of kubectl uses the current namespace if
// nothing is selected.
func (c *connection) platform() (client.Platform, error) {
	target, selector := c.kube, c.kubeSelector
	if len(c.selected()) == 0 {
		target, selector = c.context.Kube, cmp.Or(selector, c.context.KubeSelector)
	}
	switch {
	case c.inside != nil && len(c.selected()) == 0:
		return c.inside, nil
	case c.inside != nil:
		return nil, nil
	case target != "":
		t, err := kube.ParseTarget(target)
		if err != nil {
			return nil, usageError("%w", err)
		}
		t.Selector = selector
		return c.env.kubectl.Open(t), nil
	case c.env.Plugin && c.contextName == "" && len(c.selected()) == 0:
		return c.env.kubectl.Open(kube.Target{Selector: selector}), nil
	case slices.Contains(c.given, "--kube-selector"):
		return nil, usageError("--kube-selector requires --kube")
	}
	return nil, nil
}

// loadTLS reads the certificates from files, or from a Secret of the platform.
func (c *connection) loadTLS(ctx context.Context, platform client.Platform) (*tls.Config, error) {
	t := cmp.Or(c.tls, c.context.TLS)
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
