package processor

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/engine/generator/registry"
	"github.com/ringctl/ringctl/engine/tenant"
	"github.com/ringctl/ringctl/engine/trace"
)

// targetInfo generates a series for each resource, with its attributes as labels.
type targetInfo struct {
	group    *registry.Group
	excluded []string
	instance bool
}

// TargetInfoGroup names the series of target info in the registry.
const TargetInfoGroup = "target-info"

func newTargetInfo(r *registry.Registry, c tenant.SpanMetrics) *targetInfo {
	return &targetInfo{
		group:    r.Group(TargetInfoGroup, nil, registry.Metric{Name: "traces_target_info", Help: "Attributes of the sources of spans.", Kind: registry.Gauge}),
		excluded: append(slices.Clone(identity), c.TargetInfoExcluded...), instance: c.InstanceLabel != tenant.Off,
	}
}

func (t *targetInfo) update(r *Resource) {
	var labels []registry.Label
	trace.EachResourceAttr(r.Raw, func(a *trace.Attr) {
		if !slices.Contains(t.excluded, string(a.Key)) {
			labels = append(labels, registry.Label{Name: LabelName(string(a.Key)), Value: string(appendText(nil, &a.Value))})
		}
	})
	if len(labels) == 0 || len(r.Job) == 0 && len(r.Instance) == 0 {
		return
	}
	own := []registry.Label{{Name: "job", Value: string(r.Job)}}
	if t.instance {
		own = append(own, registry.Label{Name: "instance", Value: string(r.Instance)})
	}
	labels = slices.DeleteFunc(append(own, labels...), func(l registry.Label) bool { return l.Value == "" || l.Name == "" })
	slices.SortStableFunc(labels, func(a, b registry.Label) int { return cmp.Compare(a.Name, b.Name) })
	labels = slices.CompactFunc(labels, func(a, b registry.Label) bool { return a.Name == b.Name })
	t.group.Labelled(labels).Set(0, 1)
}
