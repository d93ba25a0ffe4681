package assembly

import (
	"context"
	"log/slog"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/bucket/local"
	"github.com/ringctl/ringctl/engine/compactor"
	"github.com/ringctl/ringctl/engine/internal/process/config"
	"github.com/ringctl/ringctl/engine/peer"
	"github.com/ringctl/ringctl/engine/security"
)

// ExistingBucket opens the bucket of the blocks as it is stored, and changes nothing in it.
func ExistingBucket(ctx context.Context, cfg *config.Config) (bucket.Bucket, error) {
	c := &cfg.Storage.Trace.BucketConfig
	if c.Backend == "local" {
		return local.OpenExisting(c.Local.Path)
	}
	return openBucket(ctx, c)
}

// TenantRules returns the settings that a backend worker would apply to each tenant.
func TenantRules(cfg *config.Config, log *slog.Logger) (func(tenantID string) compactor.Config, error) {
	limits, err := openOverrides(cfg.Overrides, log, prometheus.NewRegistry())
	if err != nil {
		return nil, err
	}
	return func(tenantID string) compactor.Config {
		rules, _ := limits.compaction(tenantID, compactionRules(cfg))
		return rules
	}, nil
}

// OpenBucket opens a bucket for writing, and creates it if it is a folder.
func OpenBucket(ctx context.Context, c *config.BucketConfig) (bucket.Bucket, error) {
	return openBucket(ctx, c)
}

// DialNodes returns a client with which a command calls running processes as one of them.
func DialNodes(cfg *config.Config, log *slog.Logger) (_ *peer.Client, err error) {
	e := &Engine{cfg: *cfg, log: log}
	e.tls, err = security.Open(cfg.TLS, log)
	if err != nil {
		return nil, err
	}
	certs, err := e.listenerTLS(cfg.Server.GRPCTLS)
	if err != nil {
		return nil, err
	}
	return peer.NewClient(certs.Dialing), nil
}
