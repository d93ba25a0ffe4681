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

// ConfigWithLabel returns the configuration. If no label is given, it finds one, and keeps it for the further clients
// of the command.
func (c *Connection) ConfigWithLabel(ctx context.Context) (client.Config, error) {
	cfg, err := c.Config(ctx)
	hasLabel := c.isSet["label"] || cfg.Label != ""
	usesGossip := len(cfg.HTTP)+len(cfg.Etcd) == 0 && cfg.Consul == ""
	if err != nil || hasLabel || !usesGossip {
		return cfg, err
	}
	if known := c.foundLabel.Load(); known != nil {
		cfg.Label = *known
		return cfg, nil
	}
	label, found, err := searchLabel(ctx, cfg)
	if found {
		c.foundLabel.Store(&label)
	}
	cfg.Label = label
	return cfg, err
}

// searchLabel reads the label from the pods of a platform. Elsewhere, it finds out whether the cluster has none or that
// of tempod.
func searchLabel(ctx context.Context, cfg client.Config) (label string, found bool, err error) {
	if cfg.Platform != nil { // each installation has a label of its own
		cl, err := client.New(cfg)
		if err != nil {
			return "", false, err
		}
		label, err = cl.ConfiguredLabel(ctx)
		return label, label != "", err
	}
	if cfg.Product != "" && product.Named(cfg.Product).DefaultLabel == "" {
		return "", false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	first := ""
	second := product.Own().DefaultLabel
	if len(cfg.Seeds) == 0 { // probably a local tempod, or a port-forward
		cfg.Seeds = []string{client.DefaultSeed}
		first, second = second, first
	}
	for _, seed := range cfg.Seeds {
		addrs, _ := gossip.Resolve(ctx, seed) // the command reports the error
		for _, addr := range addrs {
			if label, found := tryLabel(ctx, cfg, addr, first, second); found {
				return label, true, nil
			}
		}
	}
	return "", false, nil
}

// tryLabel tries the first of two labels at a member. If the member refuses it, the second one needs no try, because
// the command reports a refusal itself.
func tryLabel(ctx context.Context, cfg client.Config, addr, first, second string) (label string, found bool) {
	d := gossip.Dialer{Label: first, Timeout: searchTimeout, TLS: cfg.TLS, Dial: cfg.Dial}
	err := d.Ping(ctx, addr)
	if errors.Is(err, gossip.ErrRefused) {
		return second, true
	}
	return first, err == nil
}
