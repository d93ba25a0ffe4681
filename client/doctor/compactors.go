package doctor

import (
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// indexStale reports an old tenant index, and whether a process is in sight that should renew it.
func indexStale(p *diagnosis, r Rule, v *model.Snapshot) {
	reason, isStale := reasonOf(v.Reasons, model.ReasonIndexStale)
	if !isStale {
		return
	}
	f := Finding{Cause: reason.Text}
	if builders := indexBuilders(v); len(builders) > 0 && !showsAny(v, builders) {
		f.Cause += "; no " + strings.Join(builders, " or ") + " is visible, and only these renew it"
	}
	p.add(r, v, f)
}

// noCompactor reports that nothing merges blocks or renews the tenant index. A compactor without a ring does not
// gossip, so it is invisible. Its absence is therefore evidence only if the queriers' configuration gives it a ring.
func noCompactor(p *diagnosis, r Rule, v *model.Snapshot) {
	builders := indexBuilders(v)
	if len(v.Nodes) == 0 || showsAny(v, builders) {
		return
	}
	for _, process := range v.Probes().Processes {
		for _, spec := range product.Named(process.Product).Rings {
			isGossiped := process.Config.Ring(spec.Key).Text("kvstore.store") == "memberlist"
			if isGossiped && slices.Contains(builders, spec.Name) && process.Runs("querier") {
				p.add(r, v, Finding{Cause: "no " + spec.Name + " is running, so nothing renews the tenant index"})
				return
			}
		}
	}
}

// indexBuilders returns the components that renew the tenant index; none if the product has no such index.
func indexBuilders(v *model.Snapshot) []string {
	if index := product.Named(v.Probes().Product()).Index; index != nil {
		return index.Builders
	}
	return nil
}

// showsAny reports whether a view has a process or a ring entry of one of some components.
func showsAny(v *model.Snapshot, components []string) bool {
	runs := func(p *model.Process) bool { return p.Runs(components...) }
	hasEntries := func(r model.Ring) bool { return slices.Contains(components, r.Name) && len(r.Instances) > 0 }
	return slices.ContainsFunc(v.Probes().Processes, runs) || slices.ContainsFunc(v.Rings, hasEntries)
}
