package screen

import (
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/widget"
)

// View draws the picture, the table and the selected partition. If the table has to scroll in a large window, a strip
// above it shows all partitions.
func (p *Partitions) View(c widget.Canvas, env Env) {
	ring := p.ring()
	switch {
	case ring != nil:
	case p.scene != nil && len(p.scene.Snap.PartitionRings) == 0:
		Notice(c, c.Theme.Strong, "no partition ring", "This cluster writes to instances directly. "+
			"A partition ring appears here when a partitioned write path is in use.")
		return
	default:
		Notice(c, c.Theme.Strong, "partition ring "+p.key+" no longer exists",
			"Press n for the next one, 1 for the overview.")
		return
	}
	text := ring.Problem
	if ring.Verdict == model.OK {
		text = states(ring.States) + ternary(ring.Unused, "; the ring is not in use", "")
	}
	drawVerdict(c, ring.Verdict, ring.Name, text)
	body := c.Below(1)
	if p.selected() < 0 {
		p.partitions(body, ring, env)
		return
	}
	life := newLife(c.Theme, p.scene, p.feed, ring, &p.all[p.selected()], env.Now)
	var strip, bands panel
	if pic := newPicture(c.Theme, p.scene, p.key); pic != nil {
		bands = pic.bandsPanel(pictureTitle, "new keys", body.W, 1, pic.CopiesFact(), pic.MarginFact())
		if body.H < 24 { // the scale has the copies
			bands = pic.bandsPanel(pictureTitle, "new keys", body.W, 1, pic.MarginFact())
		}
	}
	details := panel{least: min(max(body.H/4, 4), 14), want: body.H, rank: ternary(body.H < 24, extra, 2), grows: true,
		draw: life.draw}
	if len(p.all)+1+boxEdges > body.H-bands.want-details.least && body.H >= 24 {
		strip = p.strip(body, ring)
	}
	drawStack(body, bands, strip,
		tablePanel(len(p.rows), 3, 0, func(c widget.Canvas) { p.partitions(c, ring, env) }), details)
}

// draw draws the description in a box, shortened to its height.
func (l *life) draw(c widget.Canvas) {
	in := l.box(c)
	drawLines(in, l.lines(in.W, in.H))
}

// box draws the frame with the stages, and returns the canvas inside.
func (l *life) box(c widget.Canvas) widget.Canvas {
	title := "Partition " + partitionID(l.part)
	in := c.Box(title, "").Inset(1)
	stages, w := l.stages(), 0
	for _, span := range stages {
		w += widget.Width(span.Text)
	}
	if x := c.W - 2 - w; x > len(title)+4 {
		c.Spans(x, 0, stages...)
	}
	return in
}

// failedOwners returns the owners that are not healthy, including those of removed partitions.
func failedOwners(ring *model.PartitionRing) (ids []string) {
	for _, o := range ring.AllOwners() {
		if o.Health != model.Healthy {
			ids = append(ids, o.ID)
		}
	}
	return ids
}

// partitions draws the table.
func (p *Partitions) partitions(c widget.Canvas, ring *model.PartitionRing, env Env) {
	remark := count(len(ring.Partitions), "partition")
	if len(p.rows) < len(p.all) {
		remark = fmt.Sprintf("%d of %s", len(p.rows), remark)
	}
	remark += " in " + count(len(ring.Zones), "zone") + ", timeout " + age(time.Duration(ring.HeartbeatTimeout))
	if len(p.marks) > 0 {
		remark = fmt.Sprintf("%d marked of %s", len(p.marks), remark)
	}
	in := c.Box("Partitions", remark).Inset(1)
	drawFailures(c, "owner", failedOwners(ring))
	switch {
	case len(p.rows) > 0:
	case len(p.all) == 0:
		Notice(in, c.Theme.Strong, "no partitions", "The ring exists, but it has no partition yet.")
		return
	default:
		p.noMatch(in, "partition")
		return
	}
	table := p.partitionFields(ring, env.Now, in.W).lay(in.W, &p.ordering, env.Wide)
	table.drawHeader(in)
	p.list.Draw(in.Below(1), len(p.rows), func(line widget.Canvas, i int) {
		part := &p.all[p.rows[i]]
		table.drawRow(line, part)
		if p.marks[part.ID] {
			line.Text(1, 0, c.Theme.Marked, c.Theme.Glyph.Mark)
		}
	})
}

// letter returns the state of a partition as one letter, and how much attention it needs.
func letter(t *widget.Theme, part *model.Partition) (text string, st widget.Style, rank int) {
	switch {
	case part.Verdict == model.Critical:
		return "x", t.Bad, 5
	case part.Verdict == model.Unknown:
		return "?", t.Unknown, 4
	case part.Verdict == model.Warning:
		return "!", t.Warn, 3
	case part.State == "PENDING":
		return "P", t.Info, 2
	case part.State == "INACTIVE":
		return "I", t.Info, 1
	}
	return ternary(t.Glyph.SevenBit, ".", "▪"), t.Good, 0
}

// strip returns a panel with one letter per partition on a few lines. If there are too many partitions, each
// letter is that of the one among several that needs the most attention.
func (p *Partitions) strip(c widget.Canvas, ring *model.PartitionRing) panel {
	t, n, w := c.Theme, len(p.all), c.W-boxSides
	most := ternary(c.H < 34, 1, 4)
	per := (n + most*w - 1) / (most * w)
	letters := (n + per - 1) / per
	lines := (letters + w - 1) / w
	remark := "! at risk  x failing"
	if per > 1 {
		remark += fmt.Sprintf("  worst of %d each", per)
	}
	draw := func(c widget.Canvas) {
		in := c.Box(states(ring.States), remark).Inset(1)
		for i := range letters {
			worst := slices.MaxFunc(p.all[i*per:min((i+1)*per, n)], func(a, b model.Partition) int {
				_, _, x := letter(t, &a)
				_, _, y := letter(t, &b)
				return x - y
			})
			text, st, _ := letter(t, &worst)
			in.Text(i%w, i/w, ternary(i == p.selected()/per, st.With(widget.Reverse), st), text)
		}
	}
	return panel{least: lines + boxEdges, want: lines + boxEdges, rank: 3, draw: draw}
}
