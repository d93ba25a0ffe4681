package doctor

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// zonePhases sorts tempod's ingesters by the zone settings that they publish.
type zonePhases struct {
	byPhase         map[string][]string
	ignoring, using int
	excluded        int
	receiving       []string // the zones with an ingester that is not read-only
	lasting         []string // the same without the ingesters that ignore zones
}

func zonePhasesOf(of *model.Ring) zonePhases {
	z := zonePhases{byPhase: map[string][]string{}}
	for n := range of.Instances {
		i := &of.Instances[n]
		phase := "zone awareness unknown"
		switch i.Versions[ring.MarkZones] {
		case ring.ZonesIgnored:
			phase, z.ignoring = "zone awareness off", z.ignoring+1
		case ring.ZonesUsed:
			phase, z.using = "zone awareness on", z.using+1
		}
		if i.ReadOnly && i.Versions[ring.MarkExcluded] != 0 {
			phase, z.excluded = phase+", excluded", z.excluded+1
		}
		name := i.ID
		if i.Zone != "" {
			name += " (zone " + i.Zone + ")"
		}
		if i.Zone != "" && !i.ReadOnly && !slices.Contains(z.receiving, i.Zone) {
			z.receiving = append(z.receiving, i.Zone)
		}
		if i.Versions[ring.MarkZones] == ring.ZonesUsed && !i.ReadOnly && !slices.Contains(z.lasting, i.Zone) {
			z.lasting = append(z.lasting, i.Zone)
		}
		z.byPhase[phase] = append(z.byPhase[phase], name)
	}
	return z
}

// ineffective lists the settings of processes that the ingesters do not follow yet.
func (z *zonePhases) ineffective(processes []*model.Process) (lines []string) {
	byPhase := map[string][]string{}
	for _, process := range processes {
		all := phasesOf(process)
		if all == nil || !process.ReadsRings() {
			continue
		}
		if all.ZoneAware && z.ignoring > 0 && !process.Runs("ingester") {
			const phase = "zone awareness on, without effect until all ingesters have it"
			byPhase[phase] = append(byPhase[phase], process.DisplayName())
		}
		for _, zone := range all.ExcludedZones {
			if zone = model.Printable(zone); slices.Contains(z.receiving, zone) {
				phase := "excludes zone " + zone + ", without effect until the ingesters of that zone have this setting"
				byPhase[phase] = append(byPhase[phase], process.DisplayName())
			}
		}
	}
	return listPhases(byPhase)
}

func zoneChange(p *diagnosis, r Rule) {
	if len(p.views) == 0 {
		return
	}
	of, ok := p.views[0].Ring("ingester")
	if !ok {
		return
	}
	z := zonePhasesOf(of)
	ineffective, mixed := z.ineffective(p.processes()), z.ignoring > 0 && z.using > 0
	if !mixed && z.excluded == 0 && len(ineffective) == 0 {
		return
	}
	var step, obstacle string
	switch {
	case z.excluded > 0:
		step = "restart the excluded ingesters without excluded_zones, or remove them with ringctl drain"
	case z.ignoring > 0 && (mixed || len(ineffective) > 0):
		step = "restart the remaining ingesters with a zone and zone_awareness_enabled, or drain and stop them; " +
			"zones are used once no ingester without zone awareness is left"
	default:
		step = "give all nodes the same excluded_zones"
	}
	if mixed && z.excluded == 0 && z.ignoring == 1 && len(z.lasting) <= of.ReplicationFactor/2 {
		obstacle = fmt.Sprintf("zones are used when the last ingester without zone awareness stops, but only %s would receive writes with replication factor %d",
			model.Plural(len(z.lasting), "zone"), of.ReplicationFactor)
	}
	f := Finding{Ring: of.Name, Cause: "the next step is safe: " + step, Evidence: append(listPhases(z.byPhase), ineffective...)}
	if obstacle = cmp.Or(obstacle, p.obstacle()); obstacle != "" {
		f.Cause = "the next step is not safe: " + obstacle
	}
	p.add(r, nil, f)
}
