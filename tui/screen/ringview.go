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

// View draws the copies and the margin, the table, the selected instance, and the picture beside or below them.
func (r *Ring) View(c widget.Canvas, env Env) {
	ring, m := findRing(r.scene, r.key)
	if ring == nil {
		r.missing(c)
		return
	}
	drawVerdict(c, ring.Verdict, ring.Name, ternary(ring.Verdict == model.OK, quorumText(ring), ring.Problem))
	pic := newPicture(c.Theme, r.scene, r.key)
	replication := replicationLines(c.Theme, r.scene, ring, pic, c.W-2)
	drawLines(c.Below(1).Inset(1), replication)
	body := c.Below(1 + len(replication))
	if pic != nil && r.selected() >= 0 {
		pic.chosen = func(id string) bool { return r.marks[id] || id == ring.Instances[r.selected()].ID }
	}

	room := max(body.W-r.instanceFields(ring, env.Now, false).width(keepLoad)-boxSides, minMapWidth)
	beside := func(side int) (left, right widget.Canvas) {
		return body.Sub(0, 0, body.W-side, body.H), body.Sub(body.W-side, 0, side, body.H)
	}
	switch {
	case m != nil && r.byToken && mapWidth(body) > 0:
		left, right := beside(min(mapWidth(body), room))
		r.left(left, ring, m, env, nil)
		r.tokenOrder(right, ring, m)
	case m != nil && r.byToken && r.onMap:
		r.tokenOrder(body, ring, m)
		drawFailures(body, "instance", failedInstances(ring))
	case pic != nil && r.onMap:
		pic.draw(pictureBox(body, pic), pic.Missing()...)
		drawFailures(body, "instance", failedInstances(ring))
	case pic.sideWidth(body) > 0:
		left, right := beside(min(pic.sideWidth(body), room))
		r.left(left, ring, m, env, nil)
		pic.draw(pictureBox(right, pic), pic.Missing()...)
	default:
		r.left(body, ring, m, env, pic)
	}
}

// pictureTitle is the title of the picture of a ring, and tokenHint its remark if the ring has tokens.
const pictureTitle, tokenHint = "One track for each copy", "o token order"

func pictureBox(c widget.Canvas, pic *picture) widget.Canvas {
	return c.Box(pictureTitle, ternary(pic.OfPartitionRing(), "", tokenHint)).Inset(1)
}

// drawVerdict draws the first line of a ring.
func drawVerdict(c widget.Canvas, v model.Verdict, name, text string) {
	sym, st := verdict(c.Theme, v)
	head := c.Top(1).Inset(1)
	x := head.Text(0, 0, st.With(widget.Bold), sym+" "+string(v))
	x = head.Text(x+2, 0, c.Theme.Strong, name)
	head.In(x+2, 0, head.W-x-2, c.Theme.Text, text)
}

// left stacks the bands, unless they are nil, the table and the boxes about the selected instance and the ring.
func (r *Ring) left(c widget.Canvas, ring *model.Ring, m *viewmodel.Map, env Env, bands *picture) {
	if r.selected() < 0 {
		r.instances(c, ring, nil, env)
		return
	}
	s := &selection{ring: ring, in: &ring.Instances[r.selected()]}
	replicates := m != nil && m.Overlaps != nil
	if replicates {
		leeway := r.scene.Snap.Leeway(ring)
		s.Overlap, s.anyMayStop = m.Overlaps.Of(r.selected()), leeway.Any
		s.objection = leeway.Against(s.in.ID)
	}
	lines := r.selectionLines(c.Theme, s, replicates, env, c.W-boxSides)
	// In a small window the selected instance gives way to the table. In others it always has its first lines.
	selected := panel{least: boxEdges + 1, want: boxEdges + len(lines), rank: extra, grows: true,
		draw: func(c widget.Canvas) { drawLines(c.Box(s.in.ID, s.peersRemark(c.Theme)).Inset(1), lines) }}
	if c.H >= 22 {
		selected.least, selected.rank = boxEdges+ternary(c.H >= 26, 4, 2), 2
	}
	var zones panel
	if h := boxEdges + 1 + len(ring.Zones); len(ring.Zones) > 1 {
		zones = panel{least: h, want: h, rank: extra + 1, draw: func(c widget.Canvas) {
			drawZones(c.Box("Zones", count(len(ring.Zones), "zone")).Inset(1), ring, r.scene)
		}}
	}
	drawStack(c, bands.bandsPanel(pictureTitle, ternary(m == nil, "", tokenHint), c.W, 1),
		tablePanel(len(r.rows), 2, 0, func(c widget.Canvas) { r.instances(c, ring, s, env) }),
		selected, zones, vitalsPanel(r.scene.Readings, extra+2))
}

// minMapWidth is the width that the drawing keeps beside a table with long names.
const minMapWidth = 38

// maxMapWidth bounds the drawing. A larger one says no more, so a large window has room for the tables instead.
const maxMapWidth = 56

// mapWidth returns the width of the drawing beside the table, or 0 without room.
func mapWidth(c widget.Canvas) int {
	if c.W < 118 || c.H < 16 {
		return 0
	}
	return min(2*(c.H-8)+6, c.W-76, maxMapWidth)
}

func (r *Ring) missing(c widget.Canvas) {
	if r.scene != nil && len(r.scene.Snap.Rings) == 0 {
		Notice(c, c.Theme.Strong, "no rings yet", "A ring appears here when its first instance registers.")
		return
	}
	Notice(c, c.Theme.Strong, "ring "+r.key+" no longer exists", "Press n for the next ring, 1 for the overview.")
}

// quorumText describes a ring without a problem.
func quorumText(ring *model.Ring) string {
	switch {
	case ring.Unused:
		return count(len(ring.Instances), "instance") + "; the ring is not in use"
	case ring.Write != nil:
		return "all keys have a write quorum"
	case ring.Read != nil:
		return "all keys can be read"
	case ring.Tokens > 0 && len(ring.Instances) == 1:
		return "one instance does all the work"
	case ring.Tokens > 0:
		return count(len(ring.Instances), "instance") + " share the work; keys are not replicated"
	}
	return count(len(ring.Instances), "instance") + "; this ring stores no keys"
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
		st, mark := s.peerMark(c.Theme, inst)
		if r.marks[inst.ID] {
			st, mark = c.Theme.Marked, c.Theme.Glyph.Mark
		}
		line.Text(1, 0, st, mark)
	})
}
