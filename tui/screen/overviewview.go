package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/widget"
)

// View shows three things without a key press: who owns the keys, how many copies they have, and where each
// partition is in its life. The processes come next, and details fill the room that is left.
func (o *Overview) View(c widget.Canvas, env Env) {
	if o.scene == nil {
		return
	}
	o.processes.refresh()
	o.list.HidesCursor = o.processes.isFocused
	o.list.Hide()
	o.processes.list.Hide()
	c = c.Below(o.head(c))
	if len(o.rows) == 0 && len(o.processes.rows) == 0 {
		o.ringTable(c, env, true)
		return
	}
	if len(o.rows) == 0 || (o.processes.isFocused && c.H < roomForBothLists) {
		o.processes.draw(c, env)
		return
	}
	news := panel{least: boxEdges + 2, want: boxEdges + 5, rank: extra, grows: true, draw: o.latest}
	pic, title, remark := o.picture(c.Theme)
	var bands panel
	if side := min(pic.sideWidth(c), max(c.W-overviewWidth, minMapWidth)); side > 0 {
		right := c.Sub(c.W-side, 0, side, c.H)
		if height := boxEdges + pic.circleHeight(side-boxSides, pic.Facts()...); c.H-height >= news.least {
			news.draw(right.Below(height))
			right = right.Top(height)
			news = panel{}
		}
		pic.draw(right.Box(title, remark).Inset(1), pic.Facts()...)
		c = c.Sub(0, 0, c.W-side, c.H)
	} else if pic != nil {
		facts := pic.Facts()
		if c.H < 26 { // the headline and the gaps name those that are missing
			facts = facts[len(facts)-2:]
		}
		bands = pic.bandsPanel(title, remark, c.W, 1, facts...)
	}
	o.drawTables(c, env, bands, news)
}

const (
	// roomForBothLists is the height below which the processes take the whole screen while the keys apply to them.
	roomForBothLists = 30
	// firstProcesses is the number of processes that come before the table of rings, which then shrinks to tiles.
	firstProcesses = 5
	// roomForVitals is the height from which the vital signs have a box with graphs instead of one line.
	roomForVitals = 38
)

// head draws the headline and the lines below it, and returns their number.
func (o *Overview) head(c widget.Canvas) (y int) {
	y = drawHeadline(c.Inset(1), &o.scene.Headline)
	if f := o.scene.Raised; f != nil && f.Severity != model.Critical { // the text of the headline has the others
		c.In(3, y, c.W-4, c.Theme.Warn, "5 Doctor: "+f.String())
		y++
	}
	if c.H >= roomForBothLists || o.scene.Poll.Disagreeing() > 0 || len(o.scene.Snap.Products) > 1 {
		o.summary(c.Below(y).Inset(1))
		y++
	}
	y += o.stops(c.Below(y).Inset(1))
	switch {
	case !hasVitals(o.scene.Readings):
		return y
	case c.H >= roomForVitals:
		drawVitals(c.Sub(0, y, c.W, vitalsHeight), o.scene.Readings)
		return y + vitalsHeight
	}
	drawVitalsLine(c.Sub(1, y, c.W-2, 1), o.scene.Readings)
	return y + 1
}

// drawTables stacks the rings, the bands, the partitions, the processes, and whatever else fits.
func (o *Overview) drawTables(c widget.Canvas, env Env, bands, news panel) {
	problems, partitions := o.problemsPanel(c), o.partitionsPanel(c, env)
	rings := tablePanel(len(o.rows), 2, 0, nil)
	processes := tablePanel(len(o.processes.rows), 0, 4, func(c widget.Canvas) { o.processes.draw(c, env) })
	processes.least = 1
	first := min(processes.want, boxEdges+1+firstProcesses)
	spare := c.H - bands.want - partitions.want - rings.want - first

	// The problems stand in their column while they fit, and otherwise in full in a box of their own, if it gets room.
	inBox := problems.draw != nil && spare >= problems.least
	rings.draw = func(c widget.Canvas) { o.ringTable(c, env, !inBox) }
	if tiles := o.tileLines(c.Theme, c.W-1); spare < 0 && len(tiles) < rings.want {
		rings = panel{least: 1, want: len(tiles), rank: processes.rank + 1, draw: o.drawTiles}
	}
	if inBox {
		problems.want = min(problems.want, spare)
	} else {
		problems = panel{}
	}
	if partitions.draw != nil { // the first few partitions say more than further rings that are healthy
		partitions.least = min(max(c.H-rings.least-bands.want-1, partitions.least), partitions.least+2)
	}
	if len(o.processes.all) == 0 {
		processes = panel{}
	}
	if news.draw == nil || spare < processes.want-first+news.least {
		processes.grows = true
		news.grows = false
	}
	drawStack(c, rings, problems, bands, partitions, processes, o.detailsPanel(c), news)
}

// overviewWidth is the width that the tables keep beside the circle.
const overviewWidth = 82

// picture returns the picture of the selected ring, or else of the most important ring that has one; nil if none has.
func (o *Overview) picture(t *widget.Theme) (pic *picture, title, remark string) {
	rows := []*ringRow{o.selectedRing()}
	for i := range o.rings {
		rows = append(rows, &o.rings[i])
	}
	slices.SortStableFunc(rows[1:], func(a, b *ringRow) int { return b.weight(o.scene) - a.weight(o.scene) })
	for n, r := range rows {
		// Unless the user has chosen it, a ring that only divides work does not displace one that stores data.
		if n == 0 && !o.moved && r.weight(o.scene) < partitionsWeight-1 {
			continue
		}
		if pic = newPicture(t, o.scene, r.key); pic == nil {
			continue
		}
		if !pic.OfPartitionRing() && len(r.ring.Copies) > 0 {
			remark = strings.ToLower(r.ring.FactorText())
		}
		return pic, "Copies in " + r.name, remark
	}
	return nil, "", ""
}

func (o *Overview) ringTable(c widget.Canvas, env Env, problems bool) {
	in := c.Box("Rings", count(len(o.rows), "ring")).Inset(1)
	switch {
	case len(o.rows) > 0:
	case o.filter.Empty():
		Notice(in, c.Theme.Strong, "no rings yet", "A ring appears here when its first instance registers.")
		return
	default:
		o.noMatch(in, "ring")
		return
	}
	widest := o.widestProblem()
	problems = problems && widest > 0 && o.ringFields(false, true).width(20) <= in.W
	all := o.ringFields(true, problems)
	if all.width(15)+ternary(problems, widest-leastProblem, 0) > in.W {
		all = o.ringFields(false, problems)
	}
	all.layPlain(in.W, env.Wide).drawList(in, &o.list, len(o.rows), func(i int) *ringRow { return &o.rings[o.rows[i]] })
}

// tileLines returns the rings side by side, each with its verdict and its healthy instances.
func (o *Overview) tileLines(t *widget.Theme, width int) []line {
	var tiles []line
	for n, i := range o.rows {
		r := &o.rings[i]
		sym, st := verdict(t, r.verdict)
		text := r.name + ternary(r.opaque == nil, " "+strings.TrimSuffix(r.countsText(), " owners"), "")
		tile := line{{Style: st, Text: sym + " "}, {Style: t.Strong, Text: text}}
		if n == o.list.Cursor && !o.list.HidesCursor {
			tile = line{{Style: t.Accent.On(t.Select), Text: t.Glyph.Pointer + " "},
				{Style: st.On(t.Select), Text: sym + " "}, {Style: t.Strong.On(t.Select), Text: text}}
		}
		tiles = append(tiles, tile)
	}
	return flowLines(tiles, width)
}

// drawTiles draws the tiles of the rings. If not all lines fit, it keeps the one with the cursor in view.
func (o *Overview) drawTiles(c widget.Canvas) {
	lines := o.tileLines(c.Theme, c.W-1)
	isCursor := func(s widget.Span) bool { return s.Text == c.Theme.Glyph.Pointer+" " }
	selected := slices.IndexFunc(lines, func(l line) bool { return slices.ContainsFunc(l, isCursor) })
	drawLines(c.Sub(1, 0, c.W-1, c.H), lines[max(selected+1-c.H, 0):])
}

func (o *Overview) widestProblem() (w int) {
	for _, i := range o.rows {
		w = max(w, widget.Width(o.rings[i].problem))
	}
	return w
}

// problemsPanel lists the problems of all rings, those of the selected one first. It is empty if the table shows all.
func (o *Overview) problemsPanel(c widget.Canvas) panel {
	t, rows := c.Theme, slices.Clone(o.rows)
	rows = slices.Insert(slices.Delete(rows, o.list.Cursor, o.list.Cursor+1), 0, o.selected())
	var lines []line
	cut := o.ringFields(false, false).width(15)+gap+o.widestProblem() > c.W-boxSides
	for _, i := range rows {
		r := &o.rings[i]
		all := loadProblems(o.scene, r.name)
		if !r.isRepeated {
			all = slices.Concat(r.problems(), all)
		}
		cut = cut || len(all) > ternary(r.problem == "", 0, 1)
		for n, text := range all[:min(len(all), mostProblems)] {
			if more := len(all) - mostProblems; more > 0 && n == mostProblems-1 {
				text += "; and " + count(more, "more problem")
			}
			sym, st := verdict(t, r.verdict.Worse(model.Warning))
			for y, l := range widget.Wrap(ternary(n == 0, r.name+": ", "")+text, c.W-boxSides-2) {
				head := widget.Span{Style: st, Text: ternary(n+y == 0, sym, " ") + " "}
				if rest, first := strings.CutPrefix(l, r.name+":"); first && n+y == 0 {
					lines = append(lines, line{head, {Style: t.Strong, Text: r.name + ":"}, {Style: t.Text, Text: rest}})
				} else {
					lines = append(lines, line{head, {Style: t.Text, Text: l}})
				}
			}
		}
	}
	if !cut || len(lines) == 0 {
		return panel{}
	}
	return panel{least: boxEdges + min(len(lines), 3), want: boxEdges + len(lines), rank: 3,
		draw: func(c widget.Canvas) { drawLines(c.Box("Problems", "").Inset(1), lines) }}
}

// mostProblems bounds the problems that are listed for one ring, and mostPartitions the partitions.
const mostProblems, mostPartitions = 3, 6

// partitionsPanel lists the partitions with their margin and next step, those that need attention first.
func (o *Overview) partitionsPanel(c widget.Canvas, env Env) panel {
	ring := o.selectedRing().partitions
	for i := 0; ring == nil && i < len(o.rings); i++ {
		if r := o.rings[i].partitions; r != nil && !r.Unused && r.HoldsData() {
			ring = r
		}
	}
	if ring == nil || len(ring.Partitions) == 0 {
		return panel{}
	}
	list := Partitions{table: table{scene: o.scene}, key: ring.Key, all: slices.Clone(client.WithRemoved(ring))}
	attention := func(p model.Partition) int { return 2*p.Verdict.Rank() + ternary(p.State == "ACTIVE", 0, 1) }
	slices.SortStableFunc(list.all, func(a, b model.Partition) int { return attention(b) - attention(a) })
	table := list.partitionFields(ring, env.Now, c.W-boxSides).layPlain(c.W-boxSides, false)
	next := table.at[len(table.at)-1]
	inFull := func(p *model.Partition) []string {
		text, _ := list.outlook(ring, p).Describe(env.Now.Local())
		return widget.Wrap(text, next.w)
	}
	first, lines := list.all[:min(len(list.all), mostPartitions)], 0
	for i := range first {
		lines += len(inFull(&first[i]))
	}
	return tablePanel(lines, 1, 2, func(c widget.Canvas) {
		room := c.H - boxEdges - 1
		remark, shown := states(ring.States), min(len(first), room)
		if shown < len(list.all) {
			remark += fmt.Sprintf("; %d shown", shown)
		}
		in := c.Box("Partitions", remark).Inset(1)
		table.drawHeader(in)
		for i, spare := 0, room-shown; i < shown; i++ {
			p, text := &first[i], inFull(&first[i])
			in = in.Below(1)
			table.drawRow(in.Top(1), p)
			if len(text) < 2 || len(text)-1 > spare {
				continue
			}
			cell := in.Sub(table.indent+next.x, 0, next.w, len(text)) // spare lines go to the next steps that were cut
			cell.Fill(widget.Style{})
			for y, l := range text {
				cell.Text(0, y, outlookStyle(c.Theme, list.outlook(ring, p), p), l)
			}
			in, spare = in.Below(len(text)-1), spare-len(text)+1
		}
	})
}

// detailsPanel has the settings and the zones of the selected ring.
func (o *Overview) detailsPanel(c widget.Canvas) panel {
	r, t := o.selectedRing(), c.Theme
	var lines []line
	if len(r.problems())+len(loadProblems(o.scene, r.name)) == 0 {
		text := ternary(o.scene.Headline.LimitedTenants > 0, "The ring is healthy; 9 lists tenants", "No action needed")
		if h := &o.scene.Headline; len(h.Stalls) > 0 || h.Refused != "" || o.scene.Raised != nil {
			text = "The ring is healthy; run ringctl doctor"
		}
		sym, st := verdict(t, r.verdict)
		lines = wrapped(st, sym+" ", t.Text, text, c.W-boxSides)
	}
	for _, fact := range r.facts(o.scene) {
		lines = append(lines, wrapped(t.Dim, "", t.Dim, fact, c.W-boxSides)...)
	}
	zones := 0
	if r.ring != nil && len(r.ring.Zones) > 1 {
		zones = 1 + len(r.ring.Zones)
	}
	least := boxEdges + len(lines)
	return panel{least: least, want: least + zones, rank: extra + 1, whole: true, draw: func(c widget.Canvas) {
		in := c.Box(r.name, r.product).Inset(1)
		drawLines(in, lines)
		if zones > 0 && in.H >= len(lines)+zones {
			drawZones(in.Below(len(lines)), r.ring, o.scene)
		}
	}}
}

// summary draws a line about gossip.
func (o *Overview) summary(c widget.Canvas) {
	s := o.scene.Snap
	nodes := 0
	for i := range s.Nodes {
		nodes += ternary(s.Nodes[i].Running() && !s.Nodes[i].Guest, 1, 0)
	}
	var parts []string
	if nodes > 0 {
		parts = append(parts, count(nodes, "gossip node"))
	}
	if n := o.scene.Poll.Disagreeing(); n > 0 {
		parts = append(parts, "members disagree about "+count(n, "ring"))
	} else if o.scene.Poll != nil && len(o.scene.Poll.Views) > 1 {
		parts = append(parts, fmt.Sprintf("all %d views agree", len(o.scene.Poll.Views)))
	}
	if len(s.Products) > 1 {
		parts = append(parts, "keys of several products: "+strings.Join(s.Products, ", "))
	}
	parts = append(parts, size(s.StateBytes)+" of state")
	c.In(0, 0, c.W, c.Theme.Dim, "  "+strings.Join(parts, " "+c.Theme.Glyph.Separator+" "))
}

// shownHandovers bounds their lines, so that the rings stay in view.
const shownHandovers = 3

// stops draws the leases, and the guard's state, handovers and last refusal, and returns the number of lines.
func (o *Overview) stops(c widget.Canvas) (lines int) {
	s := o.scene.Snap
	if text := s.GuardText(); text != "" {
		c.In(0, lines, c.W, c.Theme.Text, "  "+text)
		lines++
	}
	var held []string
	for _, l := range model.MergeEvictions(s.Probes().Leases) {
		held = append(held, l.Holder+" holds "+cmp.Or(model.JoinSome(l.Instances), l.Partition))
	}
	if len(held) > 0 {
		c.In(0, lines, c.W, c.Theme.Text, "  "+strings.Join(held, " "+c.Theme.Glyph.Separator+" "))
		lines++
	}
	handovers := s.Handovers()
	for n, h := range handovers[:min(len(handovers), shownHandovers)] {
		text := h.Text()
		if more := len(handovers) - shownHandovers; more > 0 && n == shownHandovers-1 {
			text = fmt.Sprintf("%d more instances are stopping; ringctl status lists them", more+1)
		}
		c.In(0, lines, c.W, c.Theme.Warn, "  "+text)
		lines++
	}
	if refusal := s.LastRefusal(); refusal != nil {
		c.In(0, lines, c.W, c.Theme.Warn, "  "+refusal.Text(s.At))
		lines++
	}
	return lines
}

// latest draws the newest events.
func (o *Overview) latest(c widget.Canvas) {
	in := c.Box("Latest events", "").Inset(1)
	y := 0
	for i := len(o.feed.Entries) - 1; i >= 0 && y < in.H; i-- {
		en := &o.feed.Entries[i]
		if o.scene.IsDetail(en) {
			continue
		}
		x := in.In(0, y, 9, in.Theme.Dim, clock(en.First))
		text := cmp.Or(en.Note, describe(in.Theme, o.scene, en))
		in.In(x, y, in.W-x, ternary(en.Bad, in.Theme.Warn, in.Theme.Text), text)
		y++
	}
	if y == 0 {
		in.Text(0, 0, in.Theme.Dim, "no changes yet")
	}
}
