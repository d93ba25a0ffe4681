package screen

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// The importance of columns, see [column].keep. Ownership and health come before the load.
const (
	keepFailure   = always - 1 // a column while it shows a failure
	keepOwnership = 70         // the least of the columns that the drawing leaves room for
	keepLoad      = 60
)

// The widths of the ownership with and without its bar.
const (
	ownsWidth    = 6
	ownsBarWidth = 13
)

// instanceFields returns the columns of the table of instances. bars adds a bar to the ownership.
func (r *Ring) instanceFields(ring *model.Ring, now time.Time, bars bool) fields[*model.Instance] {
	type row = *model.Instance
	widest := func(least, most int, text func(row) string) int {
		for i := range ring.Instances {
			least = max(least, widget.Width(text(&ring.Instances[i])))
		}
		return min(least, most)
	}
	ifAny := func(keep int, fails func(model.Instance) bool) int {
		return ternary(slices.ContainsFunc(ring.Instances, fails), keepFailure, keep)
	}
	readOnly := slices.ContainsFunc(ring.Instances, func(in model.Instance) bool { return in.ReadOnly })
	all := fields[row]{{
		column:  column{title: "INSTANCE", width: widest(9, 34, func(in row) string { return in.ID }), keep: always},
		cell:    func(t *widget.Theme, in row) (widget.Style, string) { return t.Strong, in.ID },
		compare: func(a, b row) int { return natural(a.ID, b.ID) },
	}, {
		column: column{title: "ZONE", width: widest(4, 14, func(in row) string { return in.Zone }), keep: keepOwnership},
		cell: func(t *widget.Theme, in row) (widget.Style, string) {
			return t.Zone(r.scene.Zone(in.Zone)), zone(in.Zone)
		},
		compare: func(a, b row) int { return strings.Compare(a.Zone, b.Zone) },
	}, {
		column: column{title: "STATE", width: widest(6, 10, func(in row) string { return in.State }),
			keep: ifAny(72, func(in model.Instance) bool { return in.State != "ACTIVE" })},
		cell:    func(t *widget.Theme, in row) (widget.Style, string) { return state(t, in.State), in.State },
		compare: func(a, b row) int { return strings.Compare(a.State, b.State) },
	}, {
		column: column{title: "HEALTH", width: 11, keep: always},
		cell: func(t *widget.Theme, in row) (widget.Style, string) {
			sym, name, st := health(t, in.Health)
			return st, sym + " " + name
		},
		compare: func(a, b row) int { return healthRank(b.Health) - healthRank(a.Health) },
	}, {
		column:  column{title: "HEARTBEAT", width: 9, right: true, keep: 80},
		cell:    func(t *widget.Theme, in row) (widget.Style, string) { return t.Dim, since(now, in.Heartbeat) },
		compare: func(a, b row) int { return a.Heartbeat.Compare(b.Heartbeat) },
	}, {
		column: column{title: "TOKENS", width: 6, right: true, keep: 75},
		cell:   func(t *widget.Theme, in row) (widget.Style, string) { return t.Dim, humanize.Integer(in.Tokens) },
	}, {
		column: column{title: "OWNS", keep: 85,
			width: max(ternary(bars, ownsBarWidth, ownsWidth), ternary(readOnly, len("read-only"), 0))},
		draw:    func(c widget.Canvas, in row) { ownsCell(c, in, ring) },
		compare: func(a, b row) int { return cmp.Compare(b.EffectiveOwnership, a.EffectiveOwnership) },
	}}
	if ring.Tokens == 0 && len(ring.Instances) > 0 { // both columns would be empty
		all = slices.DeleteFunc(all, func(f field[row]) bool { return f.title == "TOKENS" || f.title == "OWNS" })
	}
	all = append(all, loadFields(r.scene, r.key, func(in row) string { return in.ID })...)
	all = append(all, fields[row]{{
		column: column{title: "ADDRESS", width: widest(7, 28, func(in row) string { return in.Addr }), keep: 10, wide: true},
		cell:   func(t *widget.Theme, in row) (widget.Style, string) { return t.Dim, in.Addr },
	}, {
		column: column{title: "REGISTERED", width: 10, right: true, keep: 5, wide: true},
		cell:   func(t *widget.Theme, in row) (widget.Style, string) { return t.Dim, since(now, in.Registered) },
	}}...)
	if !r.hasPods() {
		return all
	}
	return append(all, field[row]{
		column: column{title: "POD", width: 18, grow: true,
			keep: ifAny(65, func(in model.Instance) bool { return in.Pod != nil && podTrouble(in.Pod, now) })},
		cell: func(t *widget.Theme, in row) (widget.Style, string) { return podText(t, in.Pod, now) },
	})
}

func healthRank(h model.Health) int {
	switch h {
	case model.Healthy:
		return 0
	case model.Future, model.HealthUnknown, model.CatchingUp:
		return 1
	default:
		return 2
	}
}

// recentExit bounds the age of process exits that the table shows.
const recentExit = 24 * time.Hour

func podTrouble(p *model.Pod, now time.Time) bool {
	return p.Status != "Running" || p.LastExit != nil && now.Sub(p.LastExit.At) < recentExit
}

// podText describes a pod by what is wrong with it.
func podText(t *widget.Theme, p *model.Pod, now time.Time) (widget.Style, string) {
	switch {
	case p == nil:
		return t.Dim, ""
	case p.Status != "Running":
		return t.Bad, p.Status
	case podTrouble(p, now):
		return t.Warn, p.LastExitText(now)
	}
	return t.Dim, "running, " + count(p.Restarts, "restart")
}

// ownsCell draws ownership, with a bar if there is room. A full bar is twice the mean.
func ownsCell(c widget.Canvas, in *model.Instance, ring *model.Ring) {
	t := c.Theme
	if in.ReadOnly {
		c.In(0, 0, c.W, t.Info, ternary(in.Drained(), "drained", "read-only"))
		return
	}
	if in.Tokens == 0 {
		c.Text(0, 0, t.Faint, "-")
		return
	}
	owns, mean := in.EffectiveOwnership, ring.MeanOwnership(in)
	hot := mean > 0 && owns > viewmodel.HotAbove*mean
	c.In(0, 0, ownsWidth, ternary(hot, t.Hot, t.Text), percent(owns)+ternary(hot, t.Glyph.Up, ""))
	if c.W >= ownsBarWidth {
		c.Bar(ownsWidth+1, 0, c.W-ownsWidth-1, owns/(2*max(mean, 0.001)), ternary(hot, t.Hot, t.Accent))
	}
}
