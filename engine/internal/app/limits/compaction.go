package limits

import (
	"log/slog"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/horizon"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// CompactionRules returns the settings for all tenants.
func CompactionRules(cfg *config.Config) compactor.Config {
	c := cfg.Worker.Compaction
	return compactor.Config{
		Window: c.Window, MaxInputs: c.MaxInputs, MaxSpans: c.MaxSpans, Settle: c.Settle,
		Retention: c.BlockRetention, Delay: c.KeepCompacted, ConvertTempo: c.ConvertTempo,
		KeepConverted: !cfg.Worker.MigrationFinished, KeepExpiredTempo: !config.RetentionChosen(cfg),
		SettleSmall: config.SettleSmall(cfg), SettleWindow: horizon.SettledAfter(cfg),
		Recent: horizon.MergedAgainAfter(cfg),
	}
}

// compaction applies the limits of a tenant to the settings for all.
func (o *Overrides) compaction(tenantID string, c compactor.Config) (compactor.Config, bool) {
	l := o.For(tenantID).Compaction
	if l.BlockRetention > 0 {
		c.Retention, c.KeepExpiredTempo = time.Duration(l.BlockRetention), false
	}
	if l.CompactionWindow > 0 {
		c.Window = time.Duration(l.CompactionWindow)
	}
	c.MaxStored = l.MaxStoredBytes
	return c, !l.CompactionDisabled
}

// LongestRetention returns the longest retention of the tenants whose names start with a text, 0 for no limit.
func (o *Overrides) LongestRetention(prefix string) (longest time.Duration) {
	for _, id := range append(o.OfOperator().Tenants(), tenant.Wildcard) {
		if id != tenant.Wildcard && !strings.HasPrefix(id, prefix) {
			continue
		}
		rules, _ := o.compaction(id, CompactionRules(o.process))
		if rules.Retention <= 0 {
			return 0
		}
		longest = max(longest, rules.Retention)
	}
	return longest
}

// ConfiguredRetentions returns the retention that the configuration and the overrides file give to each tenant.
func ConfiguredRetentions(cfg *config.Config) (retention.Settings, error) {
	limits, err := Open(cfg, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		return retention.Settings{}, err
	}
	return config.Retention(cfg, limits.writtenRetentions()).All(), nil
}

// TenantRules returns the settings that a backend worker would apply to each tenant.
func TenantRules(cfg *config.Config, log *slog.Logger) (func(tenantID string) compactor.Config, error) {
	limits, err := Open(cfg, log, prometheus.NewRegistry())
	if err != nil {
		return nil, err
	}
	return func(tenantID string) compactor.Config {
		rules, _ := limits.compaction(tenantID, CompactionRules(cfg))
		rules.Retention = config.Retention(cfg, limits.writtenRetentions()).Of(tenantID).Period
		return rules
	}, nil
}

// NotedRules is [TenantRules] for a bucket that has noted a retention. A backup must not fail for an overrides file
// that it cannot read, so the noted retention stands in for that file.
func NotedRules(cfg *config.Config, log *slog.Logger) func(retention.Settings, string) compactor.Config {
	limits, err := Open(cfg, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		log.Warn("cannot read the overrides, so the retention that is recorded in the bucket applies", "err", err)
	}
	return func(noted retention.Settings, tenantID string) compactor.Config {
		rules := CompactionRules(cfg)
		var written tenant.Written
		if err == nil {
			rules, _ = limits.compaction(tenantID, rules)
			written = limits.writtenRetentions()
		}
		rules.Retention = noted.Period(tenantID, config.Retention(cfg, written).Of(tenantID))
		return rules
	}
}
