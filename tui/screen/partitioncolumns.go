package screen

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// The column NEXT is at least leastNext wide. It grows to fullNext before traffic, zones and load get any room.
const (
	leastNext = 26
	fullNext  = 58
)

// partitionFields returns the columns of the table of partitions in a canvas of a width.
func (p *Partitions) partitionFields(ring *model.PartitionRing, now time.Time, width int) fields[*model.Partition] {
	type row = *model.Partition
	stateWidth := len("INACTIVE")
	for i := range p.all {
		if p.all[i].Locked {
			stateWidth = len("INACTIVE L")
		}
	}
	life := fields[row]{{
		column:  column{title: "PART", width: 5, right: true, keep: always},
		cell:    func(t *widget.Theme, x row) (widget.Style, string) { return t.Strong, partitionID(x) },
		compare: func(a, b row) int { return cmp.Compare(a.ID, b.ID) },
	}, {
		column: column{title: "STATE", width: stateWidth, keep: always},
		cell: func(t *widget.Theme, x row) (widget.Style, string) {
			return state(t, stateName(x)), stateName(x) + ternary(x.Locked, " "+t.Glyph.Lock, "")
		},
		compare: func(a, b row) int { return strings.Compare(a.State, b.State) },
	}, {
		column: column{title: "FOR", width: 6, right: true, keep: 80},
		cell: func(t *widget.Theme, x row) (widget.Style, string) {
			return t.Dim, ternary(x.Since.IsZero(), "-", since(now, x.Since))
		},
		compare: func(a, b row) int { return b.Since.Compare(a.Since) },
	}, {
		column:  column{title: "OWNERS", width: 6, right: true, keep: always},
		cell:    ownersCell,
		compare: func(a, b row) int { return a.HealthyOwners - b.HealthyOwners },
	}, {
		column: column{title: "CAN LOSE", width: 8, right: true, keep: 75},
		cell: func(t *widget.Theme, x row) (widget.Style, string) {
			return canLoseCell(t, x.Verdict, p.scene.Snap.OwnersToSpare(ring, x))
		},
	}}
	next := field[row]{
		column: column{title: "NEXT", width: min(max(width-life.width(0)-gap, leastNext), fullNext), keep: always},
		draw:   func(c widget.Canvas, x row) { nextCell(c, p.outlook(ring, x), x, now) },
		rest:   true,
	}
	traffic := field[row]{
		column:  column{title: "TRAFFIC", width: 7, right: true, keep: 68},
		cell:    func(t *widget.Theme, x row) (widget.Style, string) { return t.Dim, percent(x.Traffic) },
		compare: func(a, b row) int { return cmp.Compare(b.Traffic, a.Traffic) },
	}
	all := append(life, traffic)
	// Some zones without the others would look like all owners, so they appear together or not at all.
	if zones := p.zoneFields(ring); append(zones, traffic, next).width(0)+life.width(0)-rowIndent-1+gap <= width {
		all = append(all, zones...)
	}
	return append(append(all, loadFields(p.scene, p.key, partitionID)...), next)
}

func partitionID(x *model.Partition) string { return strconv.Itoa(int(x.ID)) }

// stateName returns the state of a partition as the screens show it.
func stateName(x *model.Partition) string {
	return ternary(x.State == client.StateGone, "removed", x.State)
}

func ownersCell(t *widget.Theme, x *model.Partition) (widget.Style, string) {
	st := ternary(x.HealthyOwners < len(x.Owners), t.Warn, t.Text)
	return ternary(x.Verdict == model.Critical, t.Bad, st), fmt.Sprintf("%d/%d", x.HealthyOwners, len(x.Owners))
}

func canLoseCell(t *widget.Theme, v model.Verdict, spare *int) (widget.Style, string) {
	switch {
	case v == model.Unknown:
		return t.Unknown, "unknown"
	case spare == nil:
		return t.Faint, "-"
	case *spare < 0:
		return t.Bad, "failing"
	case *spare == 0:
		return t.Warn, "0"
	}
	return t.Text, strconv.Itoa(*spare)
}

// nextCell draws the full text if it fits. Otherwise it draws the brief one, unless there is room for much more.
func nextCell(c widget.Canvas, o *client.Outlook, x *model.Partition, now time.Time) {
	full, brief := o.Describe(now.Local())
	useFull := widget.Width(full) <= c.W || c.W >= fullNext
	c.In(0, 0, c.W, outlookStyle(c.Theme, o, x), ternary(useFull, full, brief))
}

// outlookStyle is that of the partition's problem, or else of its next step.
func outlookStyle(t *widget.Theme, o *client.Outlook, x *model.Partition) widget.Style {
	switch {
	case x.Verdict == model.Critical:
		return t.Bad
	case x.Verdict == model.Unknown || o.Code == client.OutlookUnknown:
		return t.Unknown
	case x.HealthyOwners < len(x.Owners):
		return t.Warn
	case o.Code == client.OutlookStopOwners || o.Code == client.OutlookRemove:
		return t.Good
	case x.Verdict == model.Warning:
		return t.Warn
	case o.Code == client.OutlookServes || o.Code == client.OutlookUnused:
		return t.Dim
	}
	return t.Info
}

// zoneFields returns one column for each zone, with the owners in it.
func (p *Partitions) zoneFields(ring *model.PartitionRing) (out fields[*model.Partition]) {
	for _, name := range ring.Zones {
		w := max(widget.Width(zone(name)), len("- none"))
		for i := range p.all {
			if first, more := ownersIn(&p.all[i], name); first != nil {
				w = max(w, widget.Width(first.Instance+more)+2)
			}
		}
		out = append(out, field[*model.Partition]{
			column:     column{title: zone(name), width: min(w, 28), keep: 66},
			titleStyle: func(t *widget.Theme) widget.Style { return t.Zone(p.scene.Zone(name)) },
			draw:       func(c widget.Canvas, x *model.Partition) { zoneCell(c, x, name) },
		})
	}
	return out
}

// ownersIn returns the least healthy owner in a zone, and a count of the others; there is usually only one.
func ownersIn(x *model.Partition, zoneName string) (worst *model.Owner, more string) {
	n := 0
	for i := range x.Owners {
		if o := &x.Owners[i]; o.Zone == zoneName {
			n++
			if worst == nil || healthRank(o.Health) > healthRank(worst.Health) {
				worst = o
			}
		}
	}
	if n > 1 {
		more = " +" + strconv.Itoa(n-1)
	}
	return worst, more
}

func zoneCell(c widget.Canvas, x *model.Partition, zoneName string) {
	owner, more := ownersIn(x, zoneName)
	if owner == nil {
		c.In(0, 0, c.W, c.Theme.Faint, "- none")
		return
	}
	sym, _, st := health(c.Theme, owner.Health)
	name := c.FitEnd(owner.Instance, c.W-2-len(more)) // the end of a name is more distinctive
	c.Spans(0, 0, widget.Span{Style: st, Text: sym + " "}, widget.Span{Style: c.Theme.Text, Text: name + more})
}

func (p *Partitions) outlook(ring *model.PartitionRing, x *model.Partition) *client.Outlook {
	return outlookIn(p.scene, ring, x)
}

func outlookIn(s *viewmodel.Scene, ring *model.PartitionRing, x *model.Partition) *client.Outlook {
	return s.Details.Outlooks.Of(s.Snap, ring, x)
}
