package assembly

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/engine/compactor"
	"github.com/ringctl/ringctl/engine/internal/program/config"
	"github.com/ringctl/ringctl/engine/internal/storage/retention"
	"github.com/ringctl/ringctl/engine/tenant"
	"github.com/ringctl/ringctl/internal/clock"
)

// writtenRetentions returns the entries of a valid overrides file that have a retention. The merged limits cannot tell
// those from entries that inherit one.
func writtenRetentions(text []byte) (map[string]time.Duration, error) {
	type value struct {
		Retention *tenant.Duration `yaml:"block_retention"`
	}
	var file struct {
		Overrides map[string]struct {
			Flat       value `yaml:",inline"` // as in Tempo 2
			Compaction value `yaml:"compaction"`
		} `yaml:"overrides"`
	}
	err := yaml.Unmarshal(text, &file)
	written := map[string]time.Duration{}
	for id, entry := range file.Overrides {
		for _, v := range []value{entry.Flat, entry.Compaction} {
			if v.Retention != nil {
				written[id] = time.Duration(*v.Retention)
			}
		}
	}
	return written, err
}

// retentions applies the retention of the configuration, or the one that was set if that has gone missing.
type retentions struct {
	cfg     *config.Config
	limits  *overrides
	record  *retention.Record
	workers *retention.Workers // nil: there are no others
	log     *slog.Logger
	zeros   map[string]bool // entries that warnOfZeros has logged
}

// setting returns the configured retention of a tenant. A zero in the overrides stands for that of the backend worker.
func (r *retentions) setting(written map[string]time.Duration, tenantID string) retention.Setting {
	inDefaults := time.Duration(r.cfg.Overrides.Defaults.Compaction.BlockRetention)
	s := retention.Setting{Period: inDefaults, Source: retention.ConfigFile}
	if period, ok := written[tenant.Wildcard]; ok {
		s = retention.Setting{Period: period, Source: retention.Wildcard}
	}
	if period, ok := written[tenantID]; ok && tenantID != tenant.Wildcard {
		s = retention.Setting{Period: period, Source: retention.Tenant}
	}
	switch {
	case s.Period > 0:
		return s
	case config.RetentionChosen(r.cfg):
		return retention.Setting{Period: r.cfg.Worker.Compaction.BlockRetention, Source: retention.ConfigFile}
	}
	return retention.Setting{Period: r.cfg.Worker.Compaction.BlockRetention}
}

// compaction is [overrides.compaction] with the retention that applies.
func (r *retentions) compaction(tenantID string, all compactor.Config) (compactor.Config, bool) {
	c, merge := r.limits.compaction(tenantID, all)
	c.Retention = r.record.Period(tenantID, r.setting(r.limits.writtenRetentions(), tenantID))
	if r.workers != nil {
		c.Retention = r.workers.Period(tenantID, c.Retention)
	}
	return c, merge
}

// update notes the configured retentions in the bucket.
func (r *retentions) update(ctx context.Context) {
	written := r.limits.writtenRetentions()
	configured := retention.Settings{Shared: r.setting(written, tenant.Wildcard), Tenants: map[string]retention.Setting{}}
	for id := range written {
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
func (r *retentions) warnOfZeros(written map[string]time.Duration) {
	zeros := map[string]bool{}
	warn := func(where, tenantID string) {
		period := r.record.Period(tenantID, r.setting(written, tenantID))
		if zeros[where] = period > 0; zeros[where] && !r.zeros[where] {
			r.log.Warn("block_retention: 0s in the overrides does not keep traces forever, but selects "+
				"backend_worker.compaction.block_retention; to keep traces, set a long time such as 876000h",
				"where", where, "retention", period)
		}
	}
	if _, isReplaced := written[tenant.Wildcard]; config.ZeroRetentionInDefaults(r.cfg) && !isReplaced {
		warn("overrides.defaults", tenant.Wildcard)
	}
	for _, id := range slices.Sorted(maps.Keys(written)) {
		if written[id] == 0 {
			warn("tenant "+id, id)
		}
	}
	r.zeros = zeros
}

// during runs work, and updates the record before it and until it returns.
func (r *retentions) during(ctx context.Context, work func(context.Context) error) error {
	return alongside(ctx, max(r.cfg.Worker.Compaction.Every, time.Second), r.update, work)
}

// alongside runs work, and calls update before it and at an interval until it returns.
func alongside(
	ctx context.Context, every time.Duration, update func(context.Context), work func(context.Context) error,
) error {
	update(ctx)
	var updating sync.WaitGroup
	defer updating.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	updating.Go(func() {
		for clock.Sleep(ctx, every) == nil {
			update(ctx)
		}
	})
	return work(ctx)
}

// retentionOf returns the retention of a tenant for a process that may lack the settings of the backend workers.
func (e *Engine) retentionOf(ctx context.Context, tenantID string) (time.Duration, error) {
	noted, err := retention.Read(ctx, e.bucket, retention.ObjectName)
	s := noted.Of(tenantID)
	if s.Source == retention.Default {
		s = (&retentions{cfg: &e.cfg}).setting(e.limits.writtenRetentions(), tenantID)
	}
	return max(s.Period, 0), err
}
