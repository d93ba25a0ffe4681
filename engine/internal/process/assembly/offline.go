package assembly

import (
	"context"
	"log/slog"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/bucket/local"
	"github.com/ringctl/ringctl/engine/compactor"
	"github.com/ringctl/ringctl/engine/internal/process/config"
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
