package doctor

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// factors sorts tempod's processes by their replication factor.
type factors struct {
	byPhase   map[string][]string
	published map[int]bool // by ingesters
	all       map[int]bool
	inForce   int // the highest published one; 0 if there is none
	// copying has the ingesters that know of spans with too few copies.
	copying []string
}

func placementOf(process *model.Process) *ringapi.Placement {
	if all := phasesOf(process); all != nil {
		return all.Placement
	}
	return nil
}

// runsAny reports whether a process of tempod runs one of some components.
func runsAny(process *model.Process, components ...string) bool {
	return process.Report != nil && process.Runs(components...)
}

func factorsOf(of *model.Ring, processes []*model.Process) *factors {
	f := &factors{byPhase: map[string][]string{}, published: map[int]bool{}, all: map[int]bool{}}
	for n := range of.Instances {
		if factor := int(of.Instances[n].Versions[ring.MarkFactor]); factor > 0 {
			f.published[factor], f.inForce = true, max(f.inForce, factor)
			f.add(factor, "", of.Instances[n].ID)
		}
	}
	for _, process := range processes {
		name, placement := process.DisplayName(), placementOf(process)
		switch {
		case !runsAny(process, "distributor", "querier", "ingester"), placement == nil:
		case !process.Runs("ingester"):
			f.add(placement.Factor, ", follows the ingesters", name)
		case placement.FewestCopies > 0 && placement.FewestCopies <= f.inForce/2 && len(of.Instances) > 1:
			f.copying = append(f.copying, name)
		}
	}
	return f
}

func (f *factors) add(factor int, remark, name string) {
	phase := fmt.Sprintf("replication_factor %d%s", factor, remark)
	f.all[factor], f.byPhase[phase] = true, append(f.byPhase[phase], name)
}

// next returns the next step, if nothing is in its way.
func (f *factors) next() string {
	switch {
	case len(f.published) > 1:
		return fmt.Sprintf("restart the next ingester with the new replication_factor; all processes use %d as long as "+
			"one ingester has it", f.inForce)
	case f.inForce == 1:
		return "give the other processes replication_factor 1; to raise it instead, drain one ingester and restart it " +
			"with the new factor"
	}
	return fmt.Sprintf("give the other processes replication_factor %d, or restart the ingesters one by one with the "+
		"new factor", f.inForce)
}

func factorChange(p *diagnosis, r Rule) {
	if len(p.views) == 0 {
		return
	}
	of, ok := p.views[0].Ring("ingester")
	if !ok {
		return
	}
	f := factorsOf(of, p.processes())
	if len(f.all) <= 1 && len(f.copying) == 0 {
		return
	}
	finding := Finding{Ring: of.Name, Evidence: listPhases(f.byPhase)}
	switch obstacle := p.obstacle(); {
	case obstacle != "":
		finding.Cause = "the next step is not safe: " + obstacle
	case len(f.copying) > 0:
		slices.Sort(f.copying)
		finding.Cause = "the next step is not safe: wait for " + model.JoinSome(f.copying) +
			" to see all copies of the spans that were stored with a lower replication_factor"
	default:
		finding.Cause = "the next step is safe: " + f.next()
	}
	p.add(r, nil, finding)
}

func overridesDiffer(p *diagnosis, r Rule) {
	for _, s := range []struct {
		setting string
		users   []string
		version func(*ringapi.Placement) string
	}{
		{"tenant_shard_size", []string{"distributor", "querier", "ingester"},
			func(p *ringapi.Placement) string { return p.Shards }},
		{"write_path", []string{"distributor", "querier"}, func(p *ringapi.Placement) string { return p.Paths }},
	} {
		byVersion := map[string][]string{}
		for _, process := range p.processes() {
			if placement := placementOf(process); placement != nil && runsAny(process, s.users...) {
				version := "version " + model.Printable(cmp.Or(s.version(placement), "unknown"))
				byVersion[version] = append(byVersion[version], process.DisplayName())
			}
		}
		if len(byVersion) > 1 {
			p.add(r, nil, Finding{
				Cause:    "the next step is not safe: wait until all processes have the same " + s.setting + " for each tenant",
				Evidence: listPhases(byVersion),
			})
		}
	}
}
