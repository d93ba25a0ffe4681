package screen

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/internal/judge/load"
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

// loadFields returns the columns for the load of the ring with a key; none if it is not measured.
func loadFields[T any](s *viewmodel.Scene, key string, id func(T) string) fields[T] {
	if s == nil || s.Load.Member(key, "") == nil {
		return nil
	}
	member := func(row T) *load.Member { return s.Load.Member(key, id(row)) }
	title := load.Title(s.Load.Member(key, "").Unit)
	return fields[T]{{
		column: column{title: title, width: len(title), right: true, keep: keepLoad - 20},
		cell:   func(t *widget.Theme, row T) (widget.Style, string) { return t.Text, load.Cell(member(row).Rate, "") },
	}, {
		column: column{title: "LOAD", width: 6, right: true, keep: keepLoad},
		cell: func(t *widget.Theme, row T) (widget.Style, string) {
			m := member(row)
			switch {
			case m.Rate == nil:
				return t.Unknown, t.Glyph.Unknown
			case s.Load.Ring(key).IsHot(m):
				return t.Hot, t.Glyph.Up + m.RatioText()
			}
			return t.Text, m.RatioText()
		},
		compare: func(a, b T) int { return load.Descending(member(a).Rate, member(b).Rate) },
	}, {
		column: column{title: "LIMIT", width: 7, right: true, keep: keepLoad - 10},
		cell: func(t *widget.Theme, row T) (widget.Style, string) {
			span := limitSpan(t, member(row).Limit)
			return span.Style, span.Text
		},
	}}
}

// loadText describes the load of an instance or a partition; "" if it is not measured.
func loadText(m *load.Member) string {
	if m == nil || m.Rate == nil {
		return ""
	}
	text := load.Cell(m.Rate, " "+m.Unit+"/s")
	if m.Ratio != nil {
		text += ", " + m.RatioText() + " the mean"
	}
	if m.Limit != nil {
		text += ", " + m.Limit.Percent() + " of its nearest limit"
	}
	return text
}

func limitSpan(t *widget.Theme, u *load.Usage) widget.Span {
	if u.IsNear() {
		return widget.Span{Style: t.Warn, Text: t.Glyph.Up + u.Percent()}
	}
	return widget.Span{Style: t.Dim, Text: u.Percent()}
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
