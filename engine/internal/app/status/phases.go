package assembly

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/multikv"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// describePhases returns the settings with which the doctor follows a change of the cluster.
func (e *Engine) describePhases() *ringapi.Phases {
	p := &ringapi.Phases{Stores: map[string]ringapi.Phase{}, TLS: ringapi.Phase{Uses: ringapi.Plain},
		ZoneAware: e.cfg.Ingester.Lifecycler.Ring.ZoneAwareness, ExcludedZones: config.ExcludedZones(&e.cfg)}
	p.Placement = e.describePlacement()
	for name, store := range e.rings.stores {
		stores := config.RingNamed(name).KVStore(&e.cfg).Stores()
		phase := ringapi.Phase{Uses: stores[0], Also: stores[1:]}
		if multi, ok := store.(*multikv.Store); ok {
			phase.Problem = multi.Problem()
		}
		p.Stores[name] = phase
	}
	other := ringapi.Encrypted
	if e.tls.Dialing() != nil {
		p.TLS.Uses, other = ringapi.Encrypted, ringapi.Plain
	}
	if e.tls.AcceptsPlain() {
		p.TLS.Also = []string{other}
	}
	if m := &e.cfg.Memberlist; e.rings.cluster != nil {
		p.Label = &ringapi.Phase{Uses: m.ClusterLabel, Any: m.ClusterLabelVerificationDisabled,
			Also: slices.DeleteFunc(slices.Clone(m.ClusterLabelsAccepted), func(l string) bool { return l == m.ClusterLabel })}
	}
	return p
}

// warnExcludedZones tells where the setting takes effect, in a process that only reads the ring.
func (e *Engine) warnExcludedZones() {
	if zones := config.ExcludedZones(&e.cfg); len(zones) > 0 && !e.cfg.Has(config.TargetIngester) && e.cfg.Has(config.TargetDistributor) {
		e.log.Warn("excluded_zones takes effect when the ingesters of these zones run with it; see: ringctl doctor", "zones", zones)
	}
}
