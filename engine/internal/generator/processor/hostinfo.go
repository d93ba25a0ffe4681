package processor

import (
	"time"

	"github.com/ringctl/ringctl/engine/internal/generator/registry"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// HostInfo generates a series for each host that spans come from.
type HostInfo struct {
	group *registry.Group
	keys  []string
	found []trace.Value
}

// HostInfoGroup names the series of [HostInfo] in the registry.
const HostInfoGroup = "host-info"

// NewHostInfo declares the metric in r.
func NewHostInfo(r *registry.Registry, c tenant.HostInfo) *HostInfo {
	return &HostInfo{keys: c.HostIdentifiers, found: make([]trace.Value, len(c.HostIdentifiers)),
		group: r.Group(HostInfoGroup, []string{"grafana_host_id", "host_source"}, registry.Metric{Name: c.MetricName, Help: "Hosts that sent spans.", Kind: registry.Gauge})}
}

// Resource implements [Processor].
func (h *HostInfo) Resource(r *Resource) {
	clear(h.found)
	trace.FindResourceAttrs(r.Raw, h.keys, h.found)
	for i := range h.found {
		if id := as(trace.KindString, &h.found[i]).Bytes; len(id) > 0 {
			h.group.Series([][]byte{id, []byte(h.keys[i])}).Set(0, 1)
			return
		}
	}
}

// Span implements [Processor].
func (h *HostInfo) Span(*Span) {}

// Tick implements [Processor].
func (h *HostInfo) Tick(time.Time) {}
