package processor

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/generator/registry"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// targetInfo generates a series for each resource, with its attributes as labels.
type targetInfo struct {
	registry *registry.Registry
	group    *registry.Group
	excluded []string
	instance bool
}

// TargetInfoGroup names the series of target info in the registry.
const TargetInfoGroup = "target-info"

func newTargetInfo(r *registry.Registry, c tenant.SpanMetrics) *targetInfo {
	return &targetInfo{
		registry: r,
		group:    r.Group(TargetInfoGroup, nil, registry.Metric{Name: "traces_target_info", Help: "Attributes of the sources of spans.", Kind: registry.Gauge}),
		excluded: append(slices.Clone(identity), c.TargetInfoExcluded...), instance: c.InstanceLabel != tenant.Off,
	}
}

func (t *targetInfo) update(r *Resource) {
	values := map[string]string{} // the last attribute with a label's name counts
	trace.EachResourceAttr(r.Raw, func(a *trace.Attr) {
		if key := string(a.Key); key != "" && !startsWithDigit(key) && !slices.Contains(t.excluded, key) {
			values[dimensionName(t.registry, key, true)] = LabelValue(&a.Value)
		}
	})
	var labels []registry.Label
	add := func(name, value string) {
		if value != "" {
			labels = append(labels, registry.Label{Name: name, Value: value})
		}
	}
	for name, value := range values {
		add(name, value)
	}
	described := len(labels)
	add("job", string(r.Job))
	if t.instance {
		add("instance", string(r.Instance))
	}
	if described == 0 || len(labels) == described { // nothing to tell, or nothing to join it by
		return
	}
	slices.SortFunc(labels, func(a, b registry.Label) int { return cmp.Compare(a.Name, b.Name) })
	t.group.Labelled(labels).Set(0, 1)
}
