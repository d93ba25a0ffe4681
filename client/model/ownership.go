package model

import (
	"math"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Placement returns the ring that places the keys of r, without its read-only instances. It is nil for a snapshot that
// [Build] has not created.
func (s *Snapshot) Placement(r *Ring) *ring.Ring {
	if s.contents == nil || s.contents.rings[r.Key] == nil {
		return nil
	}
	return r.placing(placedRing(s.contents.rings[r.Key], s.contents.configs[r.Key]))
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
			h.byID[i.ID] = roundedPercent(100 * float64(keys) / keysOfRing)
			all = append(all, h.byID[i.ID])
			byZone[i.Zone] = append(byZone[i.Zone], h.byID[i.ID])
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

// fillOwnership sets the share of each instance, and the zones.
func (r *Ring) fillOwnership(share map[string]float64) {
	byZone := map[string]*Zone{}
	shares := map[string][]float64{}
	var all []float64
	for n := range r.Instances {
		i := &r.Instances[n]
		i.Ownership = share[i.ID]
		z := byZone[i.Zone]
		if z == nil {
			z = &Zone{Name: i.Zone}
			byZone[i.Zone] = z
		}
		z.Instances++
		z.Tokens += i.Tokens
		if i.Health == Healthy {
			z.Healthy++
		}
		if i.Tokens > 0 && !i.ReadOnly {
			shares[i.Zone] = append(shares[i.Zone], i.Ownership)
			all = append(all, i.Ownership)
		}
	}
	r.Zones = make([]Zone, 0, len(byZone))
	for name, z := range byZone {
		z.Spread = spreadOf(shares[name])
		r.Zones = append(r.Zones, *z)
	}
	slices.SortFunc(r.Zones, func(a, b Zone) int { return strings.Compare(a.Name, b.Name) })
	r.Spread = spreadOf(all)
	r.Spread.MaxOverZoneMean = 0
	for _, z := range r.Zones {
		r.Spread.MaxOverZoneMean = max(r.Spread.MaxOverZoneMean, z.Spread.MaxOverMean)
	}
}

func spreadOf(shares []float64) Spread {
	if len(shares) == 0 {
		return Spread{}
	}
	s := Spread{Min: math.Inf(1)}
	sum := 0.0
	for _, v := range shares {
		s.Min = min(s.Min, v)
		s.Max = max(s.Max, v)
		sum += v
	}
	s.Mean = sum / float64(len(shares))
	for _, v := range shares {
		s.StdDev += (v - s.Mean) * (v - s.Mean)
	}
	s.StdDev = math.Sqrt(s.StdDev / float64(len(shares)))
	if s.Mean > 0 {
		s.MaxOverMean = s.Max / s.Mean
		s.MaxOverZoneMean = s.MaxOverMean
	}
	return s
}
