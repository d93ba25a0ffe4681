package cli

import (
	"context"
	"errors"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// searchTimeout limits the time to find the label.
const searchTimeout = 2 * time.Second

// ConfigWithLabel returns the configuration. If no label is given, it finds out whether the cluster has none or that of
// tempod.
func (c *Connection) ConfigWithLabel(ctx context.Context) (client.Config, error) {
	cfg, err := c.Config(ctx)
	if err != nil || c.isSet["label"] || cfg.Label != "" || len(cfg.HTTP)+len(cfg.Etcd) > 0 || cfg.Consul != "" {
		return cfg, err
	}
	if cfg.Platform != nil { // each installation has a label of its own
		cl, err := client.New(cfg)
		if err != nil {
			return cfg, err
		}
		cfg.Label, err = cl.ConfiguredLabel(ctx)
		return cfg, err
	}
	defaultLabel := product.Own().DefaultLabel
	if cfg.Product != "" && product.Named(cfg.Product).DefaultLabel == "" {
		return cfg, err
	}
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	labels := []string{"", defaultLabel}
	if len(cfg.Seeds) == 0 { // probably a local tempod, or a port-forward
		cfg.Seeds, labels = []string{client.DefaultSeed}, []string{defaultLabel, ""}
	}
	for _, seed := range cfg.Seeds {
		addrs, _ := gossip.Resolve(ctx, seed) // the command reports the error
		for _, addr := range addrs {
			if label, found := findLabel(ctx, cfg, addr, labels); found {
				cfg.Label = label
				return cfg, nil
			}
		}
	}
	return cfg, nil
}

// findLabel returns the first label that a member accepts.
func findLabel(ctx context.Context, cfg client.Config, addr string, labels []string) (string, bool) {
	for _, label := range labels {
		d := gossip.Dialer{Label: label, Timeout: searchTimeout, TLS: cfg.TLS, Dial: cfg.Dial}
		if err := d.Ping(ctx, addr); err == nil {
			return label, true
		} else if !errors.Is(err, gossip.ErrRefused) {
			break
		}
	}
	return "", false
}
