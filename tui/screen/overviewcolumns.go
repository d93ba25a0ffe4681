package screen

import (
	"fmt"
	"strconv"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/tracks"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// leastProblem is the width below which the start of a problem says nothing.
const leastProblem = 20

// ringFields returns the columns of the table of rings. bars adds a bar to the healthy instances.
func (o *Overview) ringFields(bars, problems bool) fields[*ringRow] {
	type row = *ringRow
	name, counts := len("RING"), len("HEALTHY")
	for i := range o.rings {
		name, counts = max(name, widget.Width(o.rings[i].name)), max(counts, len(o.rings[i].countsText()))
	}
	all := fields[row]{{
		column: column{title: "VERDICT", width: 10, keep: always},
		cell: func(t *widget.Theme, r row) (widget.Style, string) {
			sym, st := verdict(t, r.verdict)
			return st, sym + " " + string(r.verdict)
		},
	}, {
		column: column{title: "RING", width: min(name, 28), keep: always},
		cell:   func(t *widget.Theme, r row) (widget.Style, string) { return t.Strong, r.name },
	}, {
		column: column{title: "HEALTHY", width: counts + ternary(bars, healthBar+1, 0), keep: 60},
		draw:   func(c widget.Canvas, r row) { r.healthCell(c, bars) },
	}, {
		column: column{title: "CAN LOSE", width: 8, right: true, keep: 70},
		cell:   func(t *widget.Theme, r row) (widget.Style, string) { return r.marginCell(t, o.scene.Snap) },
	}, {
		column: column{title: "ZONES", width: 5, right: true, keep: 15},
		cell:   func(t *widget.Theme, r row) (widget.Style, string) { return t.Text, r.zoneCount() },
	}, {
		column: column{title: "SPREAD", width: 6, right: true, keep: 16},
		cell: func(t *widget.Theme, r row) (widget.Style, string) {
			return spreadStyle(t, r.spread()), spreadText(r.spread())
		},
	}, {
		column: column{title: "TOKENS", width: 8, right: true, keep: 10, wide: true},
		cell: func(t *widget.Theme, r row) (widget.Style, string) {
			if r.ring == nil {
				return t.Dim, ""
			}
			return t.Dim, humanize.Integer(r.ring.Tokens)
		},
	}, {
		column: column{title: "KEY", width: 31, keep: 5, wide: true},
		cell:   func(t *widget.Theme, r row) (widget.Style, string) { return t.Dim, r.key },
	}}
	if !problems {
		return all
	}
	return append(all, field[row]{
		column: column{title: "PROBLEM", width: leastProblem, keep: 20},
		cell:   func(t *widget.Theme, r row) (widget.Style, string) { return t.Text, r.problem },
		rest:   true,
	})
}

// healthBar is the width of the bar of healthy instances.
const healthBar = 9

func (r *ringRow) countsText() string {
	healthy, all := r.counts()
	return humanize.Integer(healthy) + "/" + humanize.Integer(all) + ternary(r.partitions != nil, " owners", "")
}

func (r *ringRow) healthCell(c widget.Canvas, bar bool) {
	t := c.Theme
	if r.opaque != nil {
		c.Text(0, 0, t.Faint, "-")
		return
	}
	healthy, all := r.counts()
	st, x := ternary(healthy < all, t.Warn, t.Good), 0
	if all > 0 && healthy*2 < all {
		st = t.Bad
	}
	if bar {
		x = c.Bar(0, 0, healthBar, float64(healthy)/float64(max(all, 1)), st) + 1
	}
	c.In(x, 0, c.W-x, ternary(bar || healthy == all, t.Text, st), r.countsText())
}

// marginCell shows how many more instances, or owners of one partition, can fail before a write or a query does.
func (r *ringRow) marginCell(t *widget.Theme, s *model.Snapshot) (widget.Style, string) {
	var write, read *model.Quorum
	if (r.ring != nil && !r.ring.Unused) || (r.partitions != nil && !r.partitions.Unused) {
		write, read = s.Margins(r.key)
	}
	switch margin, known := tracks.Margin(write, read); {
	case write == nil && read == nil:
		return t.Faint, "-"
	case !known:
		return t.Unknown, "unknown"
	case margin < 0:
		return t.Bad, "failing"
	default:
		return ternary(margin == 0, t.Warn, t.Text), strconv.Itoa(margin)
	}
}

// counts returns the healthy instances, processes or owners, and all.
func (r *ringRow) counts() (healthy, all int) {
	switch {
	case r.ring != nil:
		return r.ring.HealthyCount, len(r.ring.Instances)
	case r.component != nil:
		return r.component.HealthyCount, len(r.component.Processes)
	case r.partitions != nil:
		for i := range r.partitions.Partitions {
			p := &r.partitions.Partitions[i]
			healthy, all = healthy+p.HealthyOwners, all+len(p.Owners)
		}
	}
	return healthy, all
}

func (r *ringRow) zoneCount() string {
	switch {
	case r.ring != nil:
		return fmt.Sprint(len(r.ring.Zones))
	case r.partitions != nil:
		return fmt.Sprint(len(r.partitions.Zones))
	}
	return "-"
}

func (r *ringRow) spread() model.Spread {
	switch {
	case r.ring != nil:
		return r.ring.EffectiveSpread
	case r.partitions != nil:
		return r.partitions.Spread
	}
	return model.Spread{}
}

func spreadText(s model.Spread) string {
	if s.MaxOverMean == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2fx", s.MaxOverMean)
}

func spreadStyle(t *widget.Theme, s model.Spread) widget.Style {
	switch {
	case s.MaxOverMean == 0:
		return t.Faint
	case s.MaxOverMean > viewmodel.HotAbove:
		return t.Hot
	}
	return t.Text
}
