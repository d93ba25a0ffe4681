package screen

import (
	"fmt"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// zoneTable returns the columns of the table of a ring's zones.
func zoneTable(ring *model.Ring, scene *viewmodel.Scene) fields[*model.Zone] {
	type row = *model.Zone
	all := fields[row]{{
		column: column{title: "ZONE", width: 6, grow: true, keep: always},
		cell:   func(t *widget.Theme, z row) (widget.Style, string) { return t.Zone(scene.Zone(z.Name)), zone(z.Name) },
	}, {
		column: column{title: "HEALTHY", width: healthBar + 8, keep: always},
		draw: func(c widget.Canvas, z row) {
			st := ternary(z.Healthy < z.Instances, c.Theme.Warn, c.Theme.Good)
			x := c.Bar(0, 0, healthBar, float64(z.Healthy)/float64(max(z.Instances, 1)), st)
			c.Text(x+1, 0, ternary(z.Healthy == 0, c.Theme.Bad, c.Theme.Text), fmt.Sprintf("%d/%d", z.Healthy, z.Instances))
		},
	}}
	if ring.Tokens == 0 {
		return all
	}
	return append(all, fields[row]{{
		column: column{title: "TOKENS", width: 7, right: true, keep: 10},
		cell:   func(t *widget.Theme, z row) (widget.Style, string) { return t.Dim, humanize.Integer(z.Tokens) },
	}, {
		column: column{title: "EACH OWNS", width: 14, keep: 20},
		cell: func(t *widget.Theme, z row) (widget.Style, string) {
			least, most := percent(z.EffectiveSpread.Min), percent(z.EffectiveSpread.Max)
			return t.Dim, ternary(least == most, least, least+" to "+most)
		},
	}}...)
}

// drawZones draws a table of a ring's zones.
func drawZones(c widget.Canvas, ring *model.Ring, scene *viewmodel.Scene) {
	table := zoneTable(ring, scene).place(c.W, 0, false)
	table.drawHeader(c)
	for i := range ring.Zones {
		table.drawRow(c.Sub(0, i+1, c.W, 1), &ring.Zones[i])
	}
}
