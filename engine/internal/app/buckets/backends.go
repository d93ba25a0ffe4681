package assembly

import (
	"context"
	"log/slog"
	"path/filepath"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backup"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/security"
)

// ExistingBucket opens the bucket of the blocks as a tempod finds it, and changes nothing in it.
func ExistingBucket(ctx context.Context, cfg *config.Config) (bucket.Bucket, error) {
	b, err := OpenExisting(ctx, &cfg.Storage.Trace.BucketConfig)
	if err != nil {
		return nil, err
	}
	return backup.NewView(b, slog.New(slog.DiscardHandler)).Resolve(ctx)
}

// OpenExisting opens a bucket as it is stored, and changes nothing in it.
func OpenExisting(ctx context.Context, c *config.BucketConfig) (bucket.Bucket, error) {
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
func DialNodes(ctx context.Context, cfg *config.Config, log *slog.Logger) (_ *peer.Client, err error) {
	e := &Engine{cfg: *cfg, log: log, env: environmentOf(ctx)}
	e.tls, err = security.Open(cfg.TLS, log)
	if err != nil {
		return nil, err
	}
	certs, err := e.listenerTLS(cfg.Server.GRPCTLS)
	if err != nil {
		return nil, err
	}
	return peer.NewClient(peer.Config{TLS: certs.Dialing, Dial: e.dialer()}), nil
}

// NotedRules is [TenantRules] for a bucket that has noted a retention. A backup must not fail for an overrides file
// that it cannot read, so the noted retention stands in for that file.
func NotedRules(cfg *config.Config, log *slog.Logger) func(retention.Settings, string) compactor.Config {
	limits, err := openOverrides(cfg.Overrides, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		log.Warn("cannot read the overrides, so the retention that is recorded in the bucket applies", "err", err)
	}
	return func(noted retention.Settings, tenantID string) compactor.Config {
		rules := compactionRules(cfg)
		var written tenant.Written
		if err == nil {
			rules, _ = limits.compaction(tenantID, rules)
			written = limits.writtenRetentions()
		}
		rules.Retention = noted.Period(tenantID, (&retentions{cfg: cfg}).setting(written, tenantID))
		return rules
	}
}

// Location names an installation for people.
func Location(cfg *config.Config) string {
	place := bucketLocation(&cfg.Storage.Trace.BucketConfig)
	if abs, err := filepath.Abs(place); err == nil && cfg.Storage.Trace.Backend == "local" {
		return cfg.Instance.ID + ":" + abs
	}
	prefixes := map[string]string{
		"s3": cfg.Storage.Trace.S3.Prefix, "gcs": cfg.Storage.Trace.GCS.Prefix, "azure": cfg.Storage.Trace.Azure.Prefix,
	}
	if prefix := strings.Trim(prefixes[cfg.Storage.Trace.Backend], "/"); prefix != "" {
		return place + "/" + prefix
	}
	return place
}
