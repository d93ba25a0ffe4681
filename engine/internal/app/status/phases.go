package status

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// describePhases returns the settings with which the doctor follows a change of the cluster.
func (p *Node) describePhases() *ringapi.Phases {
	phases := &ringapi.Phases{Stores: p.Rings.DescribeStores(), TLS: ringapi.Phase{Uses: ringapi.Plain},
		ZoneAware: p.Config.Ingester.Lifecycler.Ring.ZoneAwareness, ExcludedZones: config.ExcludedZones(p.Config)}
	phases.Placement = p.Limits.DescribePlacement()
	if r := p.Replicas[peer.RoleIngester]; r != nil {
		phases.Placement.FewestCopies = r.FewestCopies()
	}
	other := ringapi.Encrypted
	if p.Ports.TLS.Dialing() != nil {
		phases.TLS.Uses, other = ringapi.Encrypted, ringapi.Plain
	}
	if p.Ports.TLS.AcceptsPlain() {
		phases.TLS.Also = []string{other}
	}
	if m := &p.Config.Memberlist; p.Rings.Cluster != nil {
		phases.Label = &ringapi.Phase{Uses: m.ClusterLabel, Any: m.ClusterLabelVerificationDisabled,
			Also: slices.DeleteFunc(slices.Clone(m.ClusterLabelsAccepted),
				func(l string) bool { return l == m.ClusterLabel })}
	}
	return phases
}
