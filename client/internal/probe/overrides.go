package probe

import (
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// overridesLife is the time for which rounds share a reading of the overrides. Servers reload them about as often.
const overridesLife = 10 * time.Second

// readOverrides reads the limits of tenants for their shard sizes. tempod has reported those already.
func (r *round) readOverrides(ctx context.Context) {
	if last := r.prober.Last(); time.Since(last.overridesAt) < overridesLife && last.Overrides != nil {
		r.Overrides, r.overridesAt = last.Overrides, last.overridesAt
	} else if !product.Named(r.Product()).Native {
		ctx, cancel := context.WithTimeout(ctx, r.timeout)
		defer cancel()
		r.Overrides, r.overridesAt = r.prober.Overrides(ctx, &r.Probes), time.Now()
	}
}

// Overrides reads the limits of tenants from the first distributor that shows them; nil if none does.
func (pr *Prober) Overrides(ctx context.Context, probes *model.Probes) (found *model.Overrides) {
	tried := 0
	for _, p := range probes.Processes {
		if p.URL != "" && p.Runs("distributor") && tried < 2 && (found == nil || found.Partial) {
			found = pr.overridesOf(ctx, p)
			tried++
		}
	}
	return found
}

func (pr *Prober) overridesOf(ctx context.Context, p *model.Process) *model.Overrides {
	described := &product.Named(p.Product).Load
	where := described.Overrides
	o := &model.Overrides{Replaces: where.Replaces, Tenants: map[string]model.ServerConfig{}}
	o.Defaults, _ = p.Config[where.Defaults].(map[string]any)
	o.Partial = len(where.Files) == 0 || p.Config.Value(where.Files[0]) == nil ||
		slices.ContainsFunc(where.Files, func(path string) bool { return p.Config.Text(path) != "" })
	if o.Partial && where.Page != "" {
		entry := settingTree{}
		for _, path := range described.TenantSettings() {
			entry.add(path)
		}
		body, _ := pr.Net.Get(ctx, p.URL+where.Page) // without the page, they stay partial
		page, err := parseSettings(body, settingTree{"defaults": entry, "overrides": {anyKey: entry}})
		o.Partial = err != nil
		if where.Defaults == "" {
			o.Defaults, _ = page["defaults"].(map[string]any)
		}
		entries, _ := page["overrides"].(map[string]any)
		for tenant, settings := range entries {
			o.Tenants[model.Printable(tenant)], _ = settings.(map[string]any)
		}
	}
	if o.Defaults == nil {
		return nil
	}
	return o
}
