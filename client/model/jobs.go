package model

import (
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// JobRebalance is the job in the lease of a rebalance.
const JobRebalance = "rebalance"

// Drained reports whether the instance is a read-only ingester of tempod that no query needs.
func (i *Instance) Drained() bool {
	entry := ring.Instance{ReadOnly: i.ReadOnly, ReadOnlyUpdatedTimestamp: i.ReadOnlySince.Unix(), Versions: i.Versions}
	return entry.Drained()
}

// VersionName returns the name of a key of [Instance].Versions that tempod uses, or else its number.
func VersionName(key uint64) string { return ring.MarkName(key) }

// DisplayName returns the ID of the process in the rings, or else its name.
func (p *Process) DisplayName() string {
	if len(p.Instances) == 1 {
		return Printable(p.Instances[0])
	}
	return p.Name
}

// Silent returns the nodes and instances that may run, and whose process has not described itself. It is sorted.
func Silent(views []*Snapshot) []string {
	var names []string
	for _, v := range views {
		responded := map[string]bool{}
		for _, p := range v.Probes().Processes {
			responded[p.Node] = true
		}
		for _, n := range v.Nodes {
			if n.Running() && !responded[n.Addr] && v.Failed()[n.Addr] != Refused {
				names = including(names, n.Name)
			}
		}
		for k := range v.Rings {
			if r := &v.Rings[k]; r.Store != "" || len(v.Nodes) == 0 {
				for _, id := range r.idsWhere(func(i *Instance) bool { return i.process == nil && i.Health != Unhealthy }) {
					names = including(names, id)
				}
			}
		}
	}
	slices.Sort(names)
	return names
}
