package screen

import (
	"fmt"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// boxEdges is the number of lines of a box that are not its content, and boxSides the number of columns.
const (
	boxEdges = 2
	boxSides = 4
)

// View draws the replication, the table, the selected instance and, if there is room, the drawing beside them.
func (r *Ring) View(c widget.Canvas, env Env) {
	ring, m := findRing(r.scene, r.key)
	if ring == nil {
		r.missing(c)
		return
	}
	drawVerdict(c, ring.Verdict, ring.Name, ternary(ring.Verdict == model.OK, quorumText(ring), ring.Problem))
	replication := replicationLines(c.Theme, r.scene, ring, c.W-2)
	drawLines(c.Below(1).Inset(1), replication)

	body := c.Below(1 + len(replication))
	table := r.instanceFields(ring, env.Now, false).width(keepLoad) + boxSides
	side := min(mapWidth(body), max(body.W-table, minMapWidth))
	switch {
	case m != nil && side > 0 && (r.byToken || !r.onMap):
		r.left(body.Sub(0, 0, body.W-side, body.H), ring, m, env, false)
		r.drawing(body.Sub(body.W-side, 0, side, body.H), ring, m)
	case m != nil && r.onMap:
		r.drawing(body, ring, m)
		drawFailures(body, "instance", failedInstances(ring))
	default:
		r.left(body, ring, m, env, m != nil)
	}
}

// drawVerdict draws the first line of a ring.
func drawVerdict(c widget.Canvas, v model.Verdict, name, text string) {
	sym, st := verdict(c.Theme, v)
	head := c.Top(1).Inset(1)
	x := head.Text(0, 0, st.With(widget.Bold), sym+" "+string(v))
	x = head.Text(x+2, 0, c.Theme.Strong, name)
	head.In(x+2, 0, head.W-x-2, c.Theme.Text, text)
}

// left stacks the table and the boxes below it. The selected instance always has its first lines. The table comes next,
// then the other boxes, and the selected instance takes the rest.
func (r *Ring) left(c widget.Canvas, ring *model.Ring, m *viewmodel.Map, env Env, strips bool) {
	if r.selected() < 0 {
		r.instances(c, ring, nil, env)
		return
	}
	s := &selection{ring: ring, in: &ring.Instances[r.selected()]}
	replicates := m != nil && m.Overlaps != nil
	if replicates {
		s.Overlap = m.Overlaps.Of(r.selected())
	}
	least := boxEdges + ternary(c.H >= 26, 4, 2)
	tableH := min(len(r.rows)+1+boxEdges, c.H-least)
	r.instances(c.Top(tableH), ring, s, env)
	c = c.Below(tableH)
	takeBottom := func(h int) (box widget.Canvas, fits bool) {
		if c.H-h < least {
			return box, false
		}
		box, c = c.Below(c.H-h), c.Top(c.H-h)
		return box, true
	}
	if rows := stripRows(ring); strips && len(rows) > 0 {
		if box, fits := takeBottom(len(rows) + boxEdges); fits {
			r.dial(c.Theme, ring, m).drawStrips(box.Box("Owners", "! at risk, X no quorum").Inset(1), rows)
		}
	}
	least = boxEdges + 5
	if len(ring.Zones) > 1 {
		if box, fits := takeBottom(len(ring.Zones) + 1 + boxEdges); fits {
			drawZones(box.Box("Zones", count(len(ring.Zones), "zone")).Inset(1), ring, r.scene)
		}
	}
	if env.hasTraffic() {
		if box, fits := takeBottom(trafficHeight); fits {
			drawTraffic(box, env.Traffic)
		}
	}
	in := c.Box(s.in.ID, s.peersRemark(c.Theme)).Inset(1)
	drawLines(in, r.selectionLines(c.Theme, s, replicates, env, in.W))
}

// minMapWidth is the width that the drawing keeps beside a table with long names.
const minMapWidth = 38

// mapWidth returns the width of the drawing beside the table, or 0 without room.
func mapWidth(c widget.Canvas) int {
	if c.W < 118 || c.H < 16 {
		return 0
	}
	return min(2*(c.H-8)+6, c.W-76, 84)
}

func (r *Ring) missing(c widget.Canvas) {
	if r.scene != nil && len(r.scene.Snap.Rings) == 0 {
		Notice(c, c.Theme.Strong, "no rings yet", "A ring appears here when its first instance registers.")
		return
	}
	Notice(c, c.Theme.Strong, "ring "+r.key+" no longer exists", "Press n for the next ring, 1 for the overview.")
}

// quorumText describes how many failures the ring tolerates.
func quorumText(ring *model.Ring) string {
	q := ring.Write
	switch {
	case q == nil && ring.Tokens > 0 && len(ring.Instances) == 1:
		return "one instance does all the work"
	case q == nil && ring.Tokens > 0:
		return count(len(ring.Instances), "instance") + " share the work; keys are not replicated"
	case q == nil:
		return count(len(ring.Instances), "instance") + "; this ring stores no keys"
	case q.Error != "":
		return "quorum unknown: " + q.Error
	case q.Margin < 0:
		return percent(q.Without) + " of the keys have no write quorum"
	case q.Margin == 0:
		return "all keys have a write quorum, but one more failure can break it"
	case q.ZoneMargin > 0:
		return "all keys have a write quorum; " + count(q.ZoneMargin, "more zone") + " can fail"
	default:
		return "all keys have a write quorum; " + count(q.Margin, "more instance") + " can fail"
	}
}

func failedInstances(ring *model.Ring) (ids []string) {
	for i := range ring.Instances {
		if ring.Instances[i].Health != model.Healthy {
			ids = append(ids, ring.Instances[i].ID)
		}
	}
	return ids
}

// instances draws the table. s is nil if it has no row.
func (r *Ring) instances(c widget.Canvas, ring *model.Ring, s *selection, env Env) {
	remark := count(len(ring.Instances), "instance")
	if len(r.rows) < len(ring.Instances) {
		remark = fmt.Sprintf("%d of %s", len(r.rows), remark)
	}
	remark += ", timeout " + age(time.Duration(ring.HeartbeatTimeout))
	if len(r.marks) > 0 {
		remark = fmt.Sprintf("%d marked of %s", len(r.marks), remark)
	}
	in := c.Box("Instances of "+ring.Name, remark).Inset(1)
	drawFailures(c, "instance", failedInstances(ring))
	switch {
	case len(r.rows) > 0:
	case len(ring.Instances) == 0:
		Notice(in, c.Theme.Strong, "the ring is empty", "All instances have left"+tombstones(len(ring.Tombstones))+".")
		return
	default:
		r.noMatch(in, "instance")
		return
	}
	all := r.instanceFields(ring, env.Now, true)
	if all.width(keepLoad) > in.W {
		all = r.instanceFields(ring, env.Now, false)
	}
	table := all.lay(in.W, &r.ordering, env.Wide || in.W > 104)
	table.drawHeader(in)
	r.list.Draw(in.Below(1), len(r.rows), func(line widget.Canvas, i int) {
		inst := &ring.Instances[r.rows[i]]
		table.drawRow(line, inst)
		st, mark := s.peerMark(c.Theme, inst.ID)
		if r.marks[inst.ID] {
			st, mark = c.Theme.Marked, c.Theme.Glyph.Mark
		}
		line.Text(1, 0, st, mark)
	})
}
