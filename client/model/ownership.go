package model

import (
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Placement returns the ring that places the keys of r, without its read-only instances. It is nil for a snapshot that
// [Build] has not created.
func (s *Snapshot) Placement(r *Ring) *ring.Ring {
	if s.contents == nil || s.contents.rings[r.Key] == nil {
		return nil
	}
	return r.placing(newRing(s.contents.rings[r.Key], s.contents.configs[r.Key]))
}

// placing returns the part of a ring that receives keys. A ring that only divides work has one copy of each key.
func (r *Ring) placing(built *ring.Ring) *ring.Ring {
	if r.Kind.hasReplicas() {
		return built.Writable()
	}
	return built.Writable().WithReplicationFactor(1)
}

// holdings is the effective ownership in a ring.
type holdings struct {
	byID   map[string]float64
	spread Spread
	zones  map[string]Spread
}

func holdingsOf(placing *ring.Ring) holdings {
	h := holdings{byID: map[string]float64{}, zones: map[string]Spread{}}
	var all []float64
	byZone := map[string][]float64{}
	for n, keys := range placing.Holdings() {
		if i := &placing.Instances()[n]; len(i.Tokens) > 0 {
			h.byID[i.ID] = rounded(100 * float64(keys) / keySpace)
			all, byZone[i.Zone] = append(all, h.byID[i.ID]), append(byZone[i.Zone], h.byID[i.ID])
		}
	}
	h.spread = spreadOf(all)
	h.spread.MaxOverZoneMean = 0
	for zone, shares := range byZone {
		h.zones[zone] = spreadOf(shares)
		h.spread.MaxOverZoneMean = max(h.spread.MaxOverZoneMean, h.zones[zone].MaxOverMean)
	}
	return h
}

// fillEffectiveOwnership sets the share of each instance, and the spreads. The zones must be filled already.
func (r *Ring) fillEffectiveOwnership(built *ring.Ring) {
	h := holdingsOf(r.placing(built))
	r.EffectiveSpread = h.spread
	for n := range r.Instances {
		r.Instances[n].EffectiveOwnership = h.byID[r.Instances[n].ID]
	}
	for n := range r.Zones {
		r.Zones[n].EffectiveSpread = h.zones[r.Zones[n].Name]
	}
}

// MeanOwnership returns the effective ownership that an instance would have if the tokens were even: the mean of its
// zone in a zone-aware ring, and otherwise the mean of the ring.
func (r *Ring) MeanOwnership(i *Instance) float64 {
	if n := slices.IndexFunc(r.Zones, func(z Zone) bool { return z.Name == i.Zone }); n >= 0 && r.ZoneAware {
		return r.Zones[n].EffectiveSpread.Mean
	}
	return r.EffectiveSpread.Mean
}
