package screen

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/internal/load"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// ShowTenants lists the tenants of an instance in the ring with a key.
type ShowTenants struct{ Ring, ID string }

// Select shows a ring, by its name or key, with the cursor on an instance.
type Select struct{ Ring, ID string }

func (ShowTenants) isAction() {}
func (Select) isAction()      {}

// Select moves the cursor to an instance, and clears a filter that hides it.
func (r *Ring) Select(id string) {
	if !slices.Contains(r.ids, id) {
		r.SetFilter(viewmodel.Filter{})
	}
	r.list.To(max(slices.Index(r.ids, id), 0))
}

// loadColumns returns the columns for the load of the ring with a key; none if it is not measured.
func loadColumns(s *viewmodel.Scene, key string) []column {
	if s == nil || s.Load.Member(key, "") == nil {
		return nil
	}
	title := load.Title(s.Load.Member(key, "").Unit)
	return []column{
		{title: title, width: len(title), right: true, keep: 62},
		{title: "LOAD", width: 7, right: true, keep: 92},
		{title: "LIMIT", width: 7, right: true, keep: 83},
	}
}

// loadCell draws one of the [loadColumns] for an instance or a partition.
func loadCell(c widget.Canvas, p placed, column int, s *viewmodel.Scene, key, id string) {
	t, m := c.Theme, s.Load.Member(key, id)
	cell := []widget.Span{{Style: t.Text, Text: load.Cell(m.Rate, "")}, {Style: t.Text, Text: m.RatioText()},
		limitSpan(t, m.Limit)}[column]
	if column == 1 && s.Load.Ring(key).IsHot(m) {
		cell = widget.Span{Style: t.Warn, Text: t.Glyph.Up + cell.Text}
	}
	c.Right(p.x, 0, p.w, cell.Style, cell.Text)
}

func limitSpan(t *widget.Theme, u *load.Usage) widget.Span {
	if u.IsNear() {
		return widget.Span{Style: t.Warn, Text: t.Glyph.Up + u.Percent()}
	}
	return widget.Span{Style: t.Dim, Text: u.Percent()}
}

// load returns the load of the n-th instance of a dial; nil unless it has a ratio to the mean.
func (d *dial) load(n int) (m *load.Member, hot bool) {
	m = d.scene.Load.Member(d.ring.Key, d.ring.Instances[n].ID)
	if m == nil || m.Ratio == nil {
		return nil, false
	}
	return m, d.scene.Load.Ring(d.ring.Key).IsHot(m)
}

// loadLabel returns the ratio to the mean for the label on an arc; "" if there is none.
func (d *dial) loadLabel(n int) string {
	m, hot := d.load(n)
	if m == nil {
		if m = d.scene.Load.Member(d.ring.Key, d.ring.Instances[n].ID); m != nil && m.Rate == nil {
			return "?"
		}
		return ""
	}
	return fmt.Sprintf("%.1fx%s", *m.Ratio, ternary(hot, d.theme.Glyph.Up, ""))
}

// loadProblems returns the causes of uneven or refused load that concern the ring with a name.
func loadProblems(s *viewmodel.Scene, name string) (out []string) {
	if s.Load == nil {
		return nil
	}
	if partitions, ok := s.Snap.PartitionRing(name); ok {
		name = s.RingName(partitions.InstanceRing)
	}
	for _, p := range s.Load.Problems {
		if cmp.Or(p.Ring, name) == name && (s.Load.Ring(name) != nil || name == "distributor") {
			out = append(out, cmp.Or(p.Subject, name)+": "+p.Cause)
		}
	}
	return out
}
