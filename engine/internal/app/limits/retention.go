package limits

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// highest returns the value of a tenant in the place with the highest precedence that has one.
func highest[T ~int64](inDefaults T, entries map[string]T, tenantID string) (T, retention.Source) {
	if value, ok := entries[tenantID]; ok && tenantID != tenant.Wildcard {
		return value, retention.Tenant
	}
	if value, ok := entries[tenant.Wildcard]; ok {
		return value, retention.Wildcard
	}
	if inDefaults > 0 {
		return inDefaults, retention.ConfigFile
	}
	return 0, retention.Default
}

// Retentions applies the retention of the configuration, or the one that was set if that has gone missing.
type Retentions struct {
	cfg     *config.Config
	limits  *Overrides
	record  *retention.Record
	workers *retention.Workers // nil: there are no others
	log     *slog.Logger
	zeros   map[string]bool // entries that warnOfZeros has logged
}

// NewRetentions returns the retentions of a backend worker. With workers, which may be nil, it applies the longest
// retention of all running workers.
func NewRetentions(o *Overrides, b bucket.Bucket, workers *retention.Workers, log *slog.Logger) *Retentions {
	return &Retentions{cfg: o.process, limits: o, record: retention.NewRecord(b, log), workers: workers, log: log}
}

// Applied returns the retentions that this worker applies.
func (r *Retentions) Applied() retention.Settings { return r.record.Applied() }

// setting returns the configured retention of a tenant. A zero in the overrides stands for that of the backend worker.
func (r *Retentions) setting(written tenant.Written, tenantID string) (s retention.Setting) {
	defaults := r.cfg.Overrides.Defaults.Compaction
	s.Size.Bytes, s.Size.Source = highest(defaults.MaxStoredBytes, written.Sizes, tenantID)
	s.Period, s.Source = highest(time.Duration(defaults.BlockRetention), written.Retentions, tenantID)
	if s.Period > 0 {
		return s
	}
	s.Period, s.Source = r.cfg.Worker.Compaction.BlockRetention, retention.Default
	if config.RetentionChosen(r.cfg) {
		s.Source, s.InWorker = retention.ConfigFile, true
	}
	return s
}

// Compaction applies the limits of a tenant to the settings for all, with the retention and the size limit in force.
func (r *Retentions) Compaction(tenantID string, all compactor.Config) (compactor.Config, bool) {
	c, merge := r.limits.compaction(tenantID, all)
	applied := r.record.Of(tenantID, r.setting(r.limits.writtenRetentions(), tenantID))
	c.Retention, c.MaxStored = applied.Period, applied.Size.Bytes
	if r.workers != nil {
		c.Retention = r.workers.Period(tenantID, c.Retention)
	}
	return c, merge
}

// Update notes the configured retentions in the bucket.
func (r *Retentions) Update(ctx context.Context) {
	written := r.limits.writtenRetentions()
	configured := retention.Settings{Shared: r.setting(written, tenant.Wildcard), Tenants: map[string]retention.Setting{}}
	for _, id := range slices.AppendSeq(slices.Collect(maps.Keys(written.Retentions)), maps.Keys(written.Sizes)) {
		if id != tenant.Wildcard {
			configured.Tenants[id] = r.setting(written, id)
		}
	}
	if err := r.record.Update(ctx, time.Now(), configured); err != nil && ctx.Err() == nil {
		r.log.Warn("cannot compare the retention with the one that was set before, retrying", "err", err)
	}
	r.warnOfZeros(written)
}

// warnOfZeros logs each zero in the overrides that deletes, because the same value of the backend worker keeps.
func (r *Retentions) warnOfZeros(written tenant.Written) {
	zeros := map[string]bool{}
	warn := func(where, tenantID string) {
		period := r.record.Period(tenantID, r.setting(written, tenantID))
		if zeros[where] = period > 0; zeros[where] && !r.zeros[where] {
			r.log.Warn("block_retention: 0s in the overrides does not keep traces forever, but selects "+
				"backend_worker.compaction.block_retention; to keep traces, set a long time such as 876000h",
				"where", where, "retention", period)
		}
	}
	if _, isReplaced := written.Retentions[tenant.Wildcard]; config.ZeroRetentionInDefaults(r.cfg) && !isReplaced {
		warn("overrides.defaults", tenant.Wildcard)
	}
	for _, id := range slices.Sorted(maps.Keys(written.Retentions)) {
		if written.Retentions[id] == 0 {
			warn("tenant "+id, id)
		}
	}
	r.zeros = zeros
}

// During runs work, and updates the record before it and until it returns.
func (r *Retentions) During(ctx context.Context, work func(context.Context) error) error {
	return lifecycle.Alongside(ctx, max(r.cfg.Worker.Compaction.Every, time.Second), r.Update, work)
}

// RetentionOf returns the retention of a tenant for a process that may lack the settings of the backend workers.
func (o *Overrides) RetentionOf(ctx context.Context, b bucket.Bucket, tenantID string) (time.Duration, error) {
	noted, err := retention.Read(ctx, b, retention.ObjectName)
	s := noted.Of(tenantID)
	if s.Source == retention.Default {
		s = (&Retentions{cfg: o.process}).setting(o.writtenRetentions(), tenantID)
	}
	return max(s.Period, 0), err
}
