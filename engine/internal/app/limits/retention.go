package limits

import (
	"context"
	"log/slog"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
)

// Retentions applies the retention of the configuration, or the one that was set if that has gone missing.
type Retentions struct {
	cfg     *config.Config
	limits  *Overrides
	record  *retention.Record
	workers *retention.Workers // nil: there are no others
	clock   *retention.Clock   // nil: the bucket has a clock of its own
	log     *slog.Logger
}

// NewRetentions returns the retentions of a backend worker. With workers, which may be nil, it applies the longest
// retention that any worker has claimed.
func NewRetentions(o *Overrides, b bucket.Bucket, workers *retention.Workers, log *slog.Logger) *Retentions {
	r := &Retentions{cfg: o.process, limits: o, record: retention.NewRecord(b, log), workers: workers, log: log}
	if r.cfg.Storage.Trace.Backend == "local" {
		r.clock = retention.NewClock(b, log)
	}
	return r
}

// Applied returns the retentions that this worker applies.
func (r *Retentions) Applied() retention.Settings { return r.record.Applied() }

// configured returns the settings of this process and of the current overrides file.
func (r *Retentions) configured() retention.Configuration {
	return config.Retention(r.cfg, r.limits.writtenRetentions())
}

// Compaction applies the limits of a tenant to the settings for all, with the retention and the size limit in force.
func (r *Retentions) Compaction(tenantID string, all compactor.Config) (compactor.Config, bool) {
	c, merge := r.limits.compaction(tenantID, all)
	applied := r.record.Of(tenantID, r.configured().Of(tenantID))
	if r.workers != nil {
		applied = r.workers.Extend(tenantID, applied)
	}
	c.Retention = applied.Period
	c.MaxStored = applied.Size.Bytes
	if r.clock != nil {
		now := time.Now()
		c.Retention, c.Abandon = r.clock.Extend(now, c.Retention), r.clock.Extend(now, c.WithDefaults().Abandon)
	}
	return c, merge
}

// Update notes the configured retentions in the bucket, and the time if the bucket has no clock of its own.
func (r *Retentions) Update(ctx context.Context) {
	if err := r.record.Update(ctx, time.Now(), r.configured().All()); err != nil && ctx.Err() == nil {
		r.log.Warn("cannot compare the retention with the one that was set before, retrying", "err", err)
	}
	if r.clock == nil {
		return
	}
	if err := r.clock.Update(ctx, time.Now()); err != nil && ctx.Err() == nil && !diskspace.IsFull(err) {
		r.log.Warn("cannot record the time that has passed for the retention, retrying", "err", err)
	}
}

// During runs work, and updates the record before it and until it returns.
func (r *Retentions) During(ctx context.Context, work func(context.Context) error) error {
	every := min(max(r.cfg.Worker.Compaction.Every, time.Second), retention.RenewEvery)
	return lifecycle.Alongside(ctx, every, r.Update, work)
}

// RetentionOf returns the retention of a tenant for a process that may lack the settings of the backend workers.
func (o *Overrides) RetentionOf(ctx context.Context, b bucket.Bucket, tenantID string) (time.Duration, error) {
	noted, err := retention.Read(ctx, b, retention.ObjectName)
	s := noted.Of(tenantID)
	if s.Source == retention.Default {
		s = config.Retention(o.process, o.writtenRetentions()).Of(tenantID)
	}
	return max(s.Period, 0), err
}
