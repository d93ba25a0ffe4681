package document

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

func warnIf(warn bool, text string) render.Cell {
	if warn {
		return render.Cell{Text: text, Tone: render.Warn}
	}
	return render.Cell{Text: text}
}

func limitCell(u *load.Usage) render.Cell { return warnIf(u.IsNear(), u.Percent()) }

// AddLoad adds the load to a MemberList or a PartitionList, after all other columns.
func AddLoad(d *render.Document, r *load.Report) {
	t := d.Table
	t.Columns = append(t.Columns, render.Column{Title: "LOAD", Right: true}, render.Column{Title: "RELATIVE", Right: true},
		render.Column{Title: "LIMIT", Right: true}, render.Column{Title: "NEAREST"})
	t.DropInOrder("NEAREST")
	add := func(row int, key, id string) *load.Member {
		m, cells := r.Member(key, id), make([]render.Cell, 4)
		if m != nil {
			nearest := m.Limit.Key()
			if m.Limit != nil && m.Limit.Tenant != "" {
				nearest += " of " + m.Limit.Tenant
			}
			cells = []render.Cell{{Text: load.Cell(m.Rate, " "+m.Unit+"/s")}, warnIf(r.Ring(key).IsHot(m), m.RatioText()),
				limitCell(m.Limit), {Text: nearest}}
		}
		t.Extend(row, cells...)
		return m
	}
	switch items := d.Data.(type) {
	case []Member:
		for i := range items {
			items[i].Load = add(i, items[i].Key, items[i].ID)
		}
	case []Partition:
		for i := range items {
			items[i].Load = add(i, items[i].Key, strconv.Itoa(int(items[i].ID)))
		}
	}
}

// Tenants lists the load of tenants: kind TenantList.
func Tenants(s *model.Snapshot, tenants []*load.Tenant, details TenantDetails) *render.Document {
	unit, stored := "", slices.ContainsFunc(tenants, func(t *load.Tenant) bool { return t.StoredBytes != nil })
	if len(tenants) > 0 {
		unit = tenants[0].Unit
	}
	table := &render.Table{Columns: []render.Column{{Title: "TENANT"}, {Title: load.Title(unit), Right: true},
		{Title: "REFUSED", Right: true}, {Title: "REASON"}, {Title: "LIMIT", Right: true}, {Title: "NEAREST"},
		{Title: "SHARD", Right: true}, {Title: "STORED", Right: true, Wide: !stored}, {Title: "RING", Wide: true},
		{Title: "INSTANCES", Wide: true}}}
	items := []Tenant{}
	for _, t := range tenants {
		items = append(items, details.of(t))
	}
	d := &render.Document{Kind: "TenantList", Data: items, View: ViewOf(s), Table: table}
	for _, t := range tenants {
		d.Names = append(d.Names, t.ID)
		table.Add(t.ID, t.RateText(), warnIf(t.Reason() != "", load.Cell(t.Refused, "")), t.Reason(), limitCell(t.Limit),
			t.Limit.Key(), t.ShardText(), load.Cell(t.StoredBytes, "B"), t.Ring, strings.Join(t.Shard, ","))
	}
	if details.Queries == nil {
		return d
	}
	hasOwn := slices.ContainsFunc(items, func(t Tenant) bool { return t.ownLimits() != "" })
	table.Columns = append(table.Columns, render.Column{Title: "QUERIES", Right: true}, durations("JOB TIME"),
		render.Column{Title: "OWN LIMITS", Wide: !hasOwn})
	table.DropInOrder("SHARD", "STORED", "NEAREST")
	for i := range items {
		count, jobTime := items[i].queryCells()
		table.Extend(i, render.Cell{Text: count}, jobTime, render.Cell{Text: items[i].ownLimits()})
	}
	return d
}

// TenantParts lists the load of tenants on instances: kind TenantInstanceList. Its names are those of the tenants if
// ofInstance is true, and otherwise those of the instances.
func TenantParts(s *model.Snapshot, parts []load.Part, ofInstance bool) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "TENANT"}, {Title: "RING", Wide: true}, {Title: "INSTANCE"},
		{Title: "LOAD", Right: true}, {Title: "SHARE", Right: true}, {Title: "LIMIT", Right: true}, {Title: "NEAREST"}}}
	d := &render.Document{Kind: "TenantInstanceList", Data: append([]load.Part{}, parts...), View: ViewOf(s), Table: t}
	for _, p := range parts {
		name := p.Instance
		if ofInstance {
			name = p.Tenant
		}
		d.Names, t.Columns[3].Title = append(d.Names, name), load.Title(p.Unit)
		t.Add(p.Tenant, p.Ring, p.Instance, p.RateText(), p.PercentText(), limitCell(p.Limit), p.Limit.Key())
	}
	return d
}

// LoadSimulation is a simulation with its effect on the measured load: a document of kind Simulation.
type LoadSimulation struct {
	model.Simulation
	Load *load.Prediction `json:"load,omitempty"`
}

// shownLimits is the number of nearest limits in the table of a simulation, besides those of the named tenants.
const shownLimits = 3

// AddPrediction adds the load to the document of a [Simulation] with the same value of loads.
func AddPrediction(d *render.Document, sim *model.Simulation, p *load.Prediction, loads bool, tenants []string) {
	t := d.Table
	d.Data = &LoadSimulation{*sim, p}
	if loads {
		t.Columns = append(t.Columns, render.Column{Title: load.Title(p.Unit), Right: true},
			render.Column{Title: "PREDICTED", Right: true})
		for i, l := range sim.Loads {
			for _, rates := range []map[string]float64{p.Before, p.After} {
				var cell render.Cell
				if v, ok := rates[l.ID]; ok {
					cell.Text = humanize.Number(v)
				}
				t.Extend(i, cell)
			}
		}
		return
	}
	t.Add("highest load", p.Busiest(p.Before), p.Busiest(p.After))
	usage := func(u *load.Usage) render.Cell {
		return warnIf(u.IsNear(), fmt.Sprintf("%s of %s %s", u.Percent(), humanize.Number(u.Max), u.What))
	}
	for i, c := range p.Limits {
		if (i < shownLimits && c.After.Share() >= 0.1) || slices.Contains(tenants, c.After.Tenant) {
			t.Add("local limit of "+cmp.Or(c.After.Tenant, "instances"), usage(c.Before), usage(c.After))
		}
	}
}
