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
			if label, found := findLabel(ctx, cfg, addr, labels[0], labels[1]); found {
				cfg.Label = label
				return cfg, nil
			}
		}
	}
	return cfg, nil
}

// findLabel tries the first of two labels at a member. If the member refuses it, the second one needs no try, because
// the command reports a refusal itself.
func findLabel(ctx context.Context, cfg client.Config, addr, first, second string) (label string, found bool) {
	d := gossip.Dialer{Label: first, Timeout: searchTimeout, TLS: cfg.TLS, Dial: cfg.Dial}
	err := d.Ping(ctx, addr)
	if errors.Is(err, gossip.ErrRefused) {
		return second, true
	}
	return first, err == nil
}
