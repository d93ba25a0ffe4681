package document

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// Overrides lists temporary blocks and limits: kind OverrideList.
func Overrides(list *traceapi.OverrideList, l TraceLayout) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "ID"}, {Title: "TENANT"}, {Title: "SINCE", Wide: true},
		{Title: "UNTIL"}, {Title: "ACTOR", Wide: true}, {Title: "REASON"}, {Title: "OVERRIDE"}}}
	d := &render.Document{Kind: "OverrideList", Data: list, Table: t}
	for _, o := range list.Overrides {
		what := o.Key + "=" + o.Value
		if o.IsBlock() {
			what = "blocks " + o.Form
		}
		d.Names = append(d.Names, o.ID)
		t.Add(o.ID, o.Tenant, model.FormatTime(o.Since), model.FormatTime(o.Until), o.Actor,
			l.fit(o.Reason, maxNameWidth), l.fit(what, maxQueryWidth))
	}
	return d
}

// Limits lists the limits of one tenant: kind LimitList.
func Limits(limits []traceapi.Limit) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "KEY"}, {Title: "VALUE", Right: true}, {Title: "SOURCE"},
		{Title: "UNTIL"}, {Title: "REASON"}}}
	d := &render.Document{Kind: "LimitList", Data: limits, Table: t}
	for _, l := range limits {
		until := ""
		if !l.Until.IsZero() {
			until = model.FormatTime(l.Until)
		}
		d.Names = append(d.Names, l.Key)
		t.Add(l.Key, l.Value, warnIf(l.Source == traceapi.SourceTemporary, string(l.Source)), until, l.Reason)
	}
	return d
}

// TenantDetails holds the queries and the limits of the tenants of tempod. Each field is nil if it is unknown.
type TenantDetails struct {
	Queries map[string]*traceapi.QueryLoad
	Limits  *traceapi.LimitList
}

// Tenant is an item of a TenantList.
type Tenant struct {
	load.Tenant
	// Queries is absent if the tenant has sent none lately, or if the product does not list them.
	Queries *traceapi.QueryLoad `json:"queries,omitempty"`
	Limits  []traceapi.Limit    `json:"limits,omitempty"`
}

// WithReaders returns some tenants, followed by those that only send queries or have a temporary limit.
func (d TenantDetails) WithReaders(tenants []*load.Tenant) []*load.Tenant {
	others := map[string]bool{}
	for id := range d.Queries {
		others[id] = true
	}
	if d.Limits != nil {
		isTemporary := func(l traceapi.Limit) bool { return l.Source == traceapi.SourceTemporary }
		for id, limits := range d.Limits.Tenants {
			others[id] = others[id] || slices.ContainsFunc(limits, isTemporary)
		}
	}
	for _, t := range tenants {
		delete(others, t.ID)
	}
	var added []*load.Tenant
	for id, isListed := range others {
		if isListed {
			added = append(added, &load.Tenant{ID: model.Printable(id), Unit: "spans"})
		}
	}
	slices.SortFunc(added, func(a, b *load.Tenant) int { return strings.Compare(a.ID, b.ID) })
	return slices.Concat(tenants, added)
}

func (d TenantDetails) of(t *load.Tenant) Tenant {
	item := Tenant{Tenant: *t, Queries: d.Queries[t.ID]}
	if d.Limits != nil {
		item.Limits = d.Limits.Of(t.ID)
	}
	return item
}

// queryCells returns the number of a tenant's queries and their job time.
func (t *Tenant) queryCells() (count string, jobTime render.Cell) {
	if t.Queries == nil {
		return "", render.Cell{}
	}
	count = strconv.Itoa(t.Queries.Running + t.Queries.Finished)
	if t.Queries.Partial {
		count += "+"
	}
	return count, secondsCell(t.Queries.Cost.JobTime)
}

// ownLimits returns the limits that are set for this tenant alone, without their sections.
func (t *Tenant) ownLimits() string {
	var own []string
	for _, l := range t.Limits {
		if l.Source == traceapi.SourceFile || l.Source == traceapi.SourceTemporary {
			_, name, _ := strings.Cut(l.Key, ".")
			own = append(own, fmt.Sprintf("%s=%s (%s)", name, l.Value, l.Source))
		}
	}
	return strings.Join(own, ", ")
}

// Describe returns lines about the queries and the limits of a tenant.
func (d TenantDetails) Describe(id string) (lines []string) {
	t := d.of(&load.Tenant{ID: id})
	if q := t.Queries; q != nil {
		count, jobTime := t.queryCells()
		lines = append(lines, fmt.Sprintf("queries since %s: %s, with a job time of %s; %d run, %d failed, %d blocked",
			model.FormatTime(q.Since), count, jobTime.Text, q.Running, q.Failed, q.Blocked))
	}
	for _, l := range t.Limits {
		if l.Source == traceapi.SourceTemporary {
			lines = append(lines, fmt.Sprintf("%s = %s (%s, until %s: %s)", l.Key, l.Value, l.Source,
				model.FormatTime(l.Until), l.Reason))
		} else if l.Value != "0" || l.Source != traceapi.SourceDefault { // a default of 0 limits nothing
			lines = append(lines, fmt.Sprintf("%s = %s (%s)", l.Key, l.Value, l.Source))
		}
	}
	return lines
}
