package document

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// StopSummary names the instances that can stop together although the requested ones cannot.
func StopSummary(s *model.StopResult) string {
	if len(s.Batch) == 0 {
		return "none of them can stop now"
	}
	return "not safe to stop together; safe to stop: " + strings.Join(s.Batch, " ")
}

// StopAnswer lists why instances can stop together, or why not: kind StopAnswer.
func StopAnswer(s *model.StopResult) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "SAFE"}, {Title: "RING"}, {Title: "VIEW"}, {Title: "REASON"}}}
	t.DropInOrder("VIEW")
	if s.OK {
		reason := "every quorum remains without " + strings.Join(s.Asked, ", ")
		if len(s.Assumptions) > 0 {
			reason += ", assuming that " + strings.Join(s.Assumptions, " and ")
		}
		t.Add(render.Cell{Text: "yes", Tone: render.Good}, strings.Join(s.Rings, ","), fmt.Sprintf("all %d", len(s.Views)), reason)
	}
	for _, r := range s.Reasons {
		t.Add(render.Cell{Text: "no", Tone: render.Bad}, r.Ring, r.View, r.Text)
	}
	return &render.Document{Kind: "StopAnswer", Data: s, Table: t, Names: s.Batch}
}

// SimulationSummary names what would be lost, or else the first reason against the change.
func SimulationSummary(s *model.Simulation) string {
	var lost []string
	for _, reason := range s.Reasons {
		switch {
		case reason.If != "":
		case reason.Code == model.ReasonWriteQuorum && s.Before.Write.LostIn(s.After.Write):
			lost = append(lost, "write quorum")
		case reason.Code == model.ReasonReadQuorum && s.Before.Read.LostIn(s.After.Read):
			lost = append(lost, "read quorum")
		case reason.Code == model.ReasonUnowned:
			lost = append(lost, model.Plural(len(reason.Partitions), "partition"))
		}
	}
	if len(lost) == 0 && len(s.Reasons) > 0 {
		return s.Reasons[0].String()
	}
	return "would lose: " + strings.Join(lost, ", ")
}

// Simulation compares a ring before and after: kind Simulation. With loads it lists the share of each instance instead.
func Simulation(s *model.Snapshot, sim *model.Simulation, loads bool) *render.Document {
	d := &render.Document{Kind: "Simulation", Data: sim, View: ViewOf(s)}
	if loads {
		t := &render.Table{Columns: []render.Column{{Title: "ID"}, {Title: "ZONE"}, {Title: "BEFORE", Right: true}, {Title: "AFTER", Right: true}, {Title: "CHANGE", Right: true}}}
		for _, l := range sim.Loads {
			d.Names = append(d.Names, l.ID)
			t.Add(l.ID, l.Zone, percentCell(l.EffectiveBefore), percentCell(l.EffectiveAfter),
				fmt.Sprintf("%+.1f", l.EffectiveAfter-l.EffectiveBefore))
		}
		d.Table = t
		return d
	}
	t := &render.Table{Columns: []render.Column{{Title: ""}, {Title: "BEFORE"}, {Title: "AFTER"}}}
	b, f := sim.Before, sim.After
	t.Add("instances (healthy)", fmt.Sprintf("%d (%d)", b.Instances, b.Healthy), fmt.Sprintf("%d (%d)", f.Instances, f.Healthy))
	if b.Write != nil || f.Write != nil {
		t.Add("replication factor", b.ReplicationFactor, f.ReplicationFactor)
		t.Add("write quorum", quorumCell(b.Write), quorumCell(f.Write))
		t.Add("read quorum", quorumCell(b.Read), quorumCell(f.Read))
		t.Add("busiest instance", spreadText(b.EffectiveSpread, b.Spread), spreadText(f.EffectiveSpread, f.Spread))
		t.Add("replicas moved", "", percentCell(sim.Moved))
	}
	var lost []string
	for _, p := range sim.LostPartitions {
		lost = append(lost, fmt.Sprintf("%d", p.ID))
	}
	if len(lost) > 0 {
		t.Add("partitions lost", "", render.Cell{Text: strings.Join(lost, ","), Tone: render.Bad})
	}
	hit := func(t model.TenantImpact) bool { return len(t.Lost) > 0 }
	if f.Healthy < b.Healthy || slices.ContainsFunc(sim.Tenants, hit) {
		addTenants(t, sim.Tenants)
	}
	d.Table = t
	return d
}

// addTenants adds a row for each tenant whose shard loses instances.
func addTenants(t *render.Table, tenants []model.TenantImpact) {
	var spared []string
	for _, tenant := range tenants {
		name := "tenant " + tenant.Tenant
		if tenant.Tenant == model.OtherTenants {
			name = "other tenants"
		}
		after := render.Cell{Text: "loses " + model.JoinSome(tenant.Lost), Tone: render.Warn}
		switch {
		case len(tenant.Lost) == 0:
			spared = append(spared, tenant.Tenant)
			continue
		case tenant.Write != nil && !tenant.Write.OK:
			after.Text += ": " + humanize.WholePercent(tenant.Write.Without) + " of its writes fail"
			after.Tone = render.Bad
		}
		t.Add(name, model.Plural(tenant.Instances, "instance"), after)
	}
	if len(spared) > 0 {
		t.Add("tenants not hit", "", model.JoinSome(spared))
	}
}
