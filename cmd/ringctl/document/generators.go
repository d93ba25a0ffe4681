package document

import (
	"fmt"
	"maps"
	"slices"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Generators lists the generated metrics of each tenant.
func Generators(tenants []client.GeneratorTenant) *render.Document {
	t := &render.Table{Columns: []render.Column{{Title: "TENANT"}, {Title: "SERVER"}, {Title: "SERIES", Right: true}, {Title: "LIMIT", Right: true}, {Title: "SPANS", Right: true},
		{Title: "DROPPED", Right: true}, {Title: "OVERFLOWED", Right: true}, {Title: "LARGEST LABEL"}, {Title: "DROPPED BECAUSE", Wide: true}}}
	d := &render.Document{Kind: "GeneratorTenantList", Data: tenants, Table: t}
	for _, g := range tenants {
		d.Names = append(d.Names, g.Tenant)
		limit := "none"
		if g.SeriesLimit > 0 {
			limit = fmt.Sprint(g.SeriesLimit)
		}
		largest, dropped := "", int64(0)
		for _, l := range slices.Sorted(maps.Keys(g.Labels)) {
			if largest == "" || g.Labels[l] > g.Labels[largest] {
				largest = l
			}
		}
		if largest != "" {
			largest = fmt.Sprintf("%s (%s)", largest, humanize.Count(int(g.Labels[largest]), "value"))
		}
		reasons := ""
		for _, r := range slices.Sorted(maps.Keys(g.Dropped)) {
			dropped += g.Dropped[r]
			if reasons != "" {
				reasons += ", "
			}
			reasons += fmt.Sprintf("%s %d", r, g.Dropped[r])
		}
		t.Add(g.Tenant, g.Server, g.Series, limit, g.Spans, countCell(dropped), countCell(g.Limited), largest, reasons)
	}
	return d
}

// countCell shows a number that should be 0.
func countCell(n int64) render.Cell {
	c := render.Cell{Text: fmt.Sprint(n)}
	if n > 0 {
		c.Tone = render.Bad
	}
	return c
}
