package screen

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// Tenants lists the load of all tenants, or of those on one instance, and shows where the selected one writes.
type Tenants struct {
	table
	ordering
	// ring and instance limit the list; both may be "".
	ring, instance string
	all            []*load.Tenant
	parts          map[string]load.Part // on the instance, by tenant
	// queries is nil if the cluster does not list them. limits has the temporary ones, by tenant.
	queries map[string]*traceapi.QueryLoad
	limits  map[string][]traceapi.Override
}

// LimitTenant changes limits of a tenant for a while. InForce has the IDs of its temporary limits.
type LimitTenant struct {
	Tenant  string
	InForce []string
}

func (LimitTenant) isAction() {}

// SetQueries sets the load of queries by tenant, and the temporary overrides.
func (t *Tenants) SetQueries(queries map[string]*traceapi.QueryLoad, overrides []traceapi.Override) {
	t.queries = queries
	t.limits = map[string][]traceapi.Override{}
	for _, o := range overrides {
		if !o.IsBlock() {
			t.limits[o.Tenant] = append(t.limits[o.Tenant], o)
		}
	}
	t.collect()
}

// withReaders returns some tenants, followed by those that only send queries or have a temporary limit.
func (t *Tenants) withReaders(writers []*load.Tenant) []*load.Tenant {
	all := slices.Clip(writers)
	ids := slices.AppendSeq(slices.Collect(maps.Keys(t.queries)), maps.Keys(t.limits))
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		if t.scene.Load.Tenant(id) == nil {
			all = append(all, &load.Tenant{ID: id, Unit: "spans"})
		}
	}
	return all
}

// Show sets the data to draw.
func (t *Tenants) Show(s *viewmodel.Scene, _ *viewmodel.Feed) {
	same := t.scene != nil && s != nil && t.scene.Load == s.Load
	t.scene = s
	if !same {
		t.collect()
	}
}

// SetFilter filters the tenants.
func (t *Tenants) SetFilter(f viewmodel.Filter) { t.filter = f; t.collect() }

// SetInstance lists the tenants of an instance in the ring with a key, or all tenants for "".
func (t *Tenants) SetInstance(ring, id string) {
	t.ring, t.instance = ring, id
	t.collect()
	t.list.To(0)
}

func (t *Tenants) collect() {
	t.all, t.parts = nil, map[string]load.Part{}
	if t.scene != nil && t.scene.Load != nil {
		t.all = t.withReaders(t.scene.Load.Tenants)
	}
	order := load.Order(load.Orders[t.order])
	if t.instance != "" && t.all != nil {
		for _, p := range t.scene.Load.Parts("", t.instance) {
			if p.Ring == t.scene.RingName(t.ring) {
				t.parts[p.Tenant] = p
			}
		}
		switch load.Orders[t.order] {
		case "rate":
			order = func(a, b *load.Tenant) int { return load.Descending(t.parts[a.ID].Rate, t.parts[b.ID].Rate) }
		case "limit":
			order = func(a, b *load.Tenant) int { return sign(t.parts[b.ID].Limit.Share() - t.parts[a.ID].Limit.Share()) }
		}
	}
	t.update(len(t.all), func(i int) string { return t.all[i].ID }, func(i int) bool {
		_, here := t.parts[t.all[i].ID]
		return (here || t.instance == "") && t.filter.Match(viewmodel.Field{Name: "id", Value: t.all[i].ID},
			viewmodel.Field{Value: t.all[i].Reason()})
	}, func(a, b int) int { return t.apply(order(t.all[a], t.all[b])) })
}

// HandleKey moves, sorts, and leads to instances.
func (t *Tenants) HandleKey(key string) (Action, bool) {
	switch i := t.selected(); {
	case t.list.HandleKey(key):
	case t.handleKey(key, len(load.Orders)):
		t.collect()
	case key == "0":
		t.SetInstance("", "")
	case key == "u" && t.instance != "":
		return Select{Ring: t.ring, ID: t.instance}, true
	case i >= 0 && (key == "u" || key == "enter"):
		if parts := t.scene.Load.Parts(t.all[i].ID, ""); len(parts) > 0 {
			return Select{Ring: parts[0].Ring, ID: parts[0].Instance}, true
		}
		return Notify{Text: "no instance has writes of " + t.all[i].ID}, true
	case i >= 0 && key == keyOverride:
		limit := LimitTenant{Tenant: t.all[i].ID}
		for _, o := range t.limits[limit.Tenant] {
			limit.InForce = append(limit.InForce, o.ID)
		}
		return limit, true
	case i >= 0 && key == "y":
		return Copy{What: "tenant " + t.all[i].ID, Text: jsonText(t.all[i])}, true
	default:
		return nil, false
	}
	return nil, true
}

// Hints returns the keys of this screen.
func (t *Tenants) Hints() []Hint {
	hints := []Hint{{"u", "its busiest instance"}, {"s", "sort"}, {"/", "filter"}, {"y", "copy"}}
	if t.instance != "" {
		hints = []Hint{{"u", "back to the instance"}, {"0", "all tenants"}, {"s", "sort"}, {"/", "filter"}}
	}
	if t.queries != nil {
		return append([]Hint{{keyOverride, "limit…"}, {"Q", "queries"}}, hints...)
	}
	return hints
}

// View draws the table, and below it the selected tenant.
func (t *Tenants) View(c widget.Canvas, env Env) {
	if t.scene == nil {
		return
	}
	report := t.scene.Load
	if report == nil {
		Notice(c, c.Theme.Strong, "the load is unknown", cmp.Or(t.scene.LoadNote, "Only the live view has it."))
		return
	}
	remark := count(len(t.rows), "tenant") + ", read " + since(env.Now, report.At) + " ago"
	if len(report.Unread) > 0 {
		remark += ", " + humanize.Integer(len(report.Unread)) + " unread"
	}
	h := ternary(len(t.rows) == 0, c.H, min(len(t.rows)+3, c.H*3/5))
	in := c.Top(h).Box(ternary(t.instance == "", "Tenants", "Tenants on "+t.instance), remark).Inset(1)
	switch {
	case len(t.rows) > 0:
		t.tenantTable(in)
		t.explain(c.Below(h), t.all[t.selected()], env.Now)
	case t.filter.Empty():
		Notice(in, c.Theme.Strong, "no tenant has written yet")
	default:
		t.noMatch(in, "tenant")
	}
}

func (t *Tenants) tenantTable(c widget.Canvas) {
	widest, reasons := 8, 6
	for _, i := range t.rows {
		widest, reasons = max(widest, len(t.all[i].ID)), max(reasons, len(t.all[i].Reason()))
	}
	first := t.all[t.rows[0]]
	type row = *load.Tenant
	sorted := func(order string) int {
		if load.Orders[t.order] != order {
			return 0
		}
		return ternary(order == "tenant", 1, -1) * t.direction()
	}
	limit := func(x row) *load.Usage {
		if part, here := t.parts[x.ID]; here {
			return part.Limit
		}
		return x.Limit
	}
	refused := func(th *widget.Theme, x row) widget.Style { return ternary(x.Reason() == "", th.Dim, th.Bad) }
	columns := fields[row]{{
		column: column{title: "TENANT", width: min(widest, c.W/3), keep: always, sorted: sorted("tenant")},
		cell:   func(th *widget.Theme, x row) (widget.Style, string) { return th.Strong, x.ID },
	}, {
		column: column{title: load.Title(cmp.Or(t.parts[first.ID].Unit, first.Unit)), width: 10, right: true,
			keep: always, sorted: sorted("rate")},
		cell: func(th *widget.Theme, x row) (widget.Style, string) {
			part, here := t.parts[x.ID]
			return th.Text, ternary(here, part.RateText(), x.RateText())
		},
	}, {
		column: column{title: "SHARE", width: 7, right: true, keep: 95, wide: t.instance == ""},
		cell: func(th *widget.Theme, x row) (widget.Style, string) {
			part := t.parts[x.ID]
			return th.Text, part.PercentText()
		},
	}, {
		column: column{title: "REFUSED", width: 8, right: true, keep: 90, sorted: sorted("refused")},
		cell:   func(th *widget.Theme, x row) (widget.Style, string) { return refused(th, x), load.Cell(x.Refused, "") },
	}, {
		column: column{title: "REASON", width: min(reasons, 24), keep: 50},
		cell:   func(th *widget.Theme, x row) (widget.Style, string) { return refused(th, x), cmp.Or(x.Reason(), "-") },
	}, {
		column: column{title: "LIMIT", width: 7, right: true, keep: 80, sorted: sorted("limit")},
		cell: func(th *widget.Theme, x row) (widget.Style, string) {
			span := limitSpan(th, limit(x))
			return span.Style, span.Text
		},
	}, {
		column: column{title: "NEAREST", width: 28, keep: 10},
		cell:   func(th *widget.Theme, x row) (widget.Style, string) { return th.Dim, limit(x).Key() },
	}, {
		column: column{title: "SHARD", width: 7, right: true, keep: 70},
		cell:   func(th *widget.Theme, x row) (widget.Style, string) { return th.Text, x.ShardText() },
	}, {
		column: column{title: "STORED", width: 7, right: true, keep: 40, sorted: sorted("stored")},
		cell:   func(th *widget.Theme, x row) (widget.Style, string) { return th.Dim, load.Cell(x.StoredBytes, "B") },
	}}
	if t.queries != nil {
		columns = append(columns, field[row]{
			column: column{title: "JOB TIME", width: 9, right: true, keep: 85},
			cell:   func(th *widget.Theme, x row) (widget.Style, string) { return th.Text, t.jobTime(x.ID) },
		})
	}
	columns.layPlain(c.W, false).drawList(c, &t.list, len(t.rows), func(i int) row { return t.all[t.rows[i]] })
}

// jobTime returns the time that the recent queries of a tenant have spent on queriers.
func (t *Tenants) jobTime(tenant string) string {
	q := t.queries[tenant]
	if q == nil {
		return "-"
	}
	return tracetree.FormatDuration(time.Duration(q.Cost.JobTime*float64(time.Second))) + ternary(q.Partial, "+", "")
}

// explain draws the temporary limits and the problems of a tenant, and its load on its busiest instances.
func (t *Tenants) explain(c widget.Canvas, x *load.Tenant, now time.Time) {
	parts, y := t.scene.Load.Parts(x.ID, ""), 0
	in, th := c.Box(x.ID, "writes to "+count(len(parts), "instance")).Inset(1), c.Theme
	for _, o := range t.limits[x.ID] {
		in.In(2, y, in.W-2, th.Warn, o.Key+"="+o.Value+" for "+age(max(o.Until.Sub(now), 0))+": "+o.Reason)
		y++
	}
	for _, p := range t.scene.Load.Problems {
		if p.Subject != x.ID {
			continue
		}
		in.Text(0, y, th.Warn, th.Glyph.Warn)
		for _, l := range slices.Concat(widget.Wrap(p.Cause, in.W-2), widget.Wrap(p.Action, in.W-2)) {
			in.Text(2, y, th.Text, l)
			y++
		}
	}
	parts = parts[:min(len(parts), max(in.H-y, 0))]
	name := 0
	for _, p := range parts {
		name = min(max(name, widget.Width(p.Instance)), in.W/3)
	}
	bar := min(max(in.W-name-52, 5), 40)
	for i, p := range parts {
		left := in.In(2, y+i, name, th.Strong, p.Instance) + gap
		if p.Rate != nil {
			in.Bar(left, y+i, bar, *p.Rate/max(*parts[0].Rate, 0.001), th.Accent)
		}
		in.Right(left+bar, y+i, 18, th.Text, p.RateText()+" "+p.Unit+"/s")
		in.In(left+bar+20, y+i, in.W-left-bar-20, th.Dim, p.PercentText()+" of its load")
	}
}

// tenantsOf returns the action that shows the tenants of an instance.
func tenantsOf(s *viewmodel.Scene, ring string, in *model.Instance) Action {
	if s.Load.Ring(ring) == nil {
		return Notify{Text: "the tenants of " + in.ID + " in this ring are unknown"}
	}
	return ShowTenants{Ring: ring, ID: in.ID}
}
