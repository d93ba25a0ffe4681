package doctor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

func foreignKeys(p *diagnosis, r Rule, v *model.Snapshot) {
	if len(v.Products) < 2 {
		return
	}
	f := Finding{Cause: "the state contains keys of " + strings.Join(v.Products, " and "), Fix: "ringctl members --gossip"}
	for i := range v.Rings {
		f.Evidence = append(f.Evidence, fmt.Sprintf("%s: %d instances", v.Rings[i].Key, len(v.Rings[i].Instances)))
	}
	for i := range v.PartitionRings {
		f.Evidence = append(f.Evidence, fmt.Sprintf("%s: %d partitions", v.PartitionRings[i].Key, len(v.PartitionRings[i].Partitions)))
	}
	p.add(r, v, f)
}

func unlabelled(p *diagnosis, r Rule, v *model.Snapshot) {
	gossiped := v.Mode != model.HTTP && v.Mode != model.Store && v.Mode != model.Recorded
	if v.Label == "" && gossiped &&
		!slices.ContainsFunc(v.Products, func(name string) bool { return product.Named(name).NoLabel }) {
		p.add(r, v, Finding{Cause: "nodes accept connections without a cluster label"})
	}
}

func spansLost(p *diagnosis, r Rule) {
	for _, process := range p.processes() {
		if process.Report != nil && process.Report.LostSpans != "" {
			p.add(r, nil, Finding{Subject: process.DisplayName(), Cause: model.Printable(process.Report.LostSpans),
				Fix: "ringctl traces losses"})
		}
	}
}

func unauthenticated(p *diagnosis, r Rule, v *model.Snapshot) {
	if v.Unauthenticated {
		p.add(r, v, Finding{Cause: "the nodes listen beyond loopback without certificates or a cluster secret"})
	}
}

func undecodable(p *diagnosis, r Rule, v *model.Snapshot) {
	for _, o := range v.Opaque {
		if o.Error != "" {
			p.add(r, v, Finding{Ring: o.Key, Cause: "the value cannot be decoded as " + o.Codec, Evidence: []string{o.Error}, Fix: "ringctl status --keys"})
		}
	}
}

// largeState is half the size that nodes accept.
const largeState = 10 << 20

func stateBloat(p *diagnosis, r Rule, v *model.Snapshot) {
	if v.StateBytes > largeState {
		f := Finding{Cause: fmt.Sprintf("the state has %.1f MiB; nodes refuse more than 20 MiB",
			float64(v.StateBytes)/(1<<20)), Fix: "ringctl status --keys"}
		for i := range v.Rings {
			f.Evidence = append(f.Evidence, fmt.Sprintf("%s: %d bytes, %d instances, %d healthy, %d tokens", v.Rings[i].Name, v.Rings[i].Bytes, len(v.Rings[i].Instances), v.Rings[i].HealthyCount, v.Rings[i].Tokens))
		}
		p.add(r, v, f)
	}
}

func gossipNotAlive(p *diagnosis, r Rule, v *model.Snapshot) {
	running := map[string]bool{}
	for _, m := range v.Nodes {
		if m.State == "alive" {
			running[model.TrimNodeSuffix(m.Name)] = true
		}
	}
	for _, m := range v.Nodes {
		// A process that restarted after a crash has a new suffix, and its old name disappears after a while.
		again := model.TrimNodeSuffix(m.Name) != m.Name && running[model.TrimNodeSuffix(m.Name)]
		if (m.State == "suspect" || m.State == "dead") && !again {
			p.add(r, v, Finding{Subject: m.Name, Cause: fmt.Sprintf("gossip reports it as %s at %s", m.State, m.Addr), Fix: "ringctl members --gossip"})
		}
	}
}

func islands(p *diagnosis, r Rule) {
	if stray := p.shown.Probes().Stray(); stray != nil {
		p.add(r, nil, Finding{Subject: stray.DisplayName(), Cause: model.Printable(stray.Report.Stray),
			Action: "Correct its memberlist.join_members or its bucket, and restart it. Forget nothing: the replicas " +
				"that look absent from here are running.", Fix: awaitRecovery})
	}
	groups := model.Islands(p.views)
	if len(groups) < 2 {
		return
	}
	f := Finding{Cause: fmt.Sprintf("%d groups of nodes do not know each other", len(groups)), Fix: "ringctl views"}
	for _, g := range groups {
		f.Evidence = append(f.Evidence, fmt.Sprintf("%d nodes: %s", len(g), strings.Join(g[:min(len(g), 8)], ", ")))
	}
	p.add(r, nil, f)
}

func viewsDiffer(p *diagnosis, r Rule) {
	for _, a := range model.Agreements(p.views) {
		if a.Agreed() {
			continue
		}
		f := Finding{Ring: a.Name, Cause: fmt.Sprintf("%d nodes see %d different versions of it", len(p.views), len(a.Groups)), Fix: "ringctl views"}
		for _, g := range a.Groups {
			f.Evidence = append(f.Evidence, fmt.Sprintf("%s: %s", g.Hash, strings.Join(g.Members[:min(len(g.Members), 8)], ", ")))
		}
		if len(a.Missing) > 0 {
			f.Evidence = append(f.Evidence, "without the key: "+strings.Join(a.Missing[:min(len(a.Missing), 8)], ", "))
		}
		if len(a.Groups) > 1 {
			f.Fix = model.Command("views", []string{a.Groups[0].Members[0], a.Groups[1].Members[0]})
		}
		p.add(r, nil, f)
	}
}

func unreachable(p *diagnosis, r Rule) {
	for name, err := range p.options.Unreachable {
		p.add(r, nil, Finding{Subject: name, Cause: "it cannot be read", Evidence: []string{err.Error()}, Fix: "ringctl members --gossip"})
	}
}
