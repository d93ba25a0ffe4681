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
// partition is in its life. The rings stand above these, and details fill the room that is left.
func (o *Overview) View(c widget.Canvas, env Env) {
	if o.scene == nil {
		return
	}
	c = c.Below(drawHeadline(c.Inset(1), &o.scene.Headline))
	if c.H > 22 || o.scene.Poll.Disagreeing() > 0 || len(o.scene.Snap.Products) > 1 {
		o.summary(c.Inset(1))
		c = c.Below(1)
	}
	c = c.Below(o.stops(c.Inset(1)))
	if len(o.rows) == 0 {
		o.ringTable(c, env, true)
		return
	}
	pic, title, remark := o.picture(c.Theme)
	var bands panel
	if side := min(pic.sideWidth(c), max(c.W-overviewWidth, minMapWidth)); side > 0 {
		pic.draw(c.Sub(c.W-side, 0, side, c.H).Box(title, remark).Inset(1), pic.Facts()...)
		c = c.Sub(0, 0, c.W-side, c.H)
	} else if pic != nil {
		facts := pic.Facts()
		if c.H < 26 { // the headline and the gaps name those that are missing
			facts = facts[len(facts)-2:]
		}
		bands = pic.bandsPanel(title, remark, c.W, 1, facts...)
	}
	// The problems stand in their column while they fit, and otherwise in full in a box of their own, if it gets room.
	problems, partitions := o.problemsPanel(c), o.partitionsPanel(c, env)
	inBox := problems.draw != nil && c.H >= bands.want+partitions.want+boxEdges+1+len(o.rows)+problems.least
	rings := tablePanel(len(o.rows), 2, 0, func(c widget.Canvas) { o.ringTable(c, env, !inBox) })
	if partitions.draw != nil { // the first few partitions say more than further rings that are healthy
		partitions.least = min(max(c.H-rings.least-bands.want, partitions.least), partitions.least+2)
	}
	drawStack(c, rings, ternary(inBox, problems, panel{}), bands, partitions, o.detailsPanel(c),
		env.trafficPanel(extra+2), panel{least: 5, want: 7, rank: extra, grows: true,
			draw: func(c widget.Canvas) { o.news(c, env) }})
}

// overviewWidth is the width that the tables keep beside the circle.
const overviewWidth = 82

// picture returns the picture of the selected ring, or else of the most important ring that has one; nil if none has.
func (o *Overview) picture(t *widget.Theme) (pic *picture, title, remark string) {
	rows := []*ringRow{o.selectedRing()}
	for i := range o.rings {
		rows = append(rows, &o.rings[i])
	}
	slices.SortStableFunc(rows[1:], func(a, b *ringRow) int { return b.weight() - a.weight() })
	for n, r := range rows {
		// Unless the user has chosen it, a ring that only divides work does not displace one that stores data.
		if n == 0 && !o.moved && r.weight() < partitionsWeight && ownedPartitions(o.scene, r.key) == nil {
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
	if in.H <= len(o.rows) && o.ringTiles(in) {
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

// ringTiles shows the rings side by side, where the table would hide some. It reports whether all of them fit.
func (o *Overview) ringTiles(c widget.Canvas) bool {
	t, width := c.Theme, 0
	text := func(r *ringRow) string {
		return r.name + ternary(r.opaque == nil, " "+strings.TrimSuffix(r.countsText(), " owners"), "")
	}
	var widths []int // of the columns, which are filled from top to bottom
	for n, i := range o.rows {
		if n%max(c.H, 1) == 0 {
			widths = append(widths, 0)
		}
		last := &widths[len(widths)-1]
		w := max(*last, widget.Width(text(&o.rings[i]))+len("> ! ")+1)
		width, *last = width+w-*last, w
	}
	if width > c.W+1 || c.H == 0 {
		return false
	}
	o.list.Draw(c.Top(0), len(o.rows), func(widget.Canvas, int) {}) // so that a click on a tile hits no row
	x := 0
	for n, i := range o.rows {
		if n > 0 && n%c.H == 0 {
			x += widths[n/c.H-1]
		}
		tile := c.Sub(x, n%c.H, widths[n/c.H]-1, 1)
		sym, st := verdict(t, o.rings[i].verdict)
		tile.Spans(2, 0, widget.Span{Style: st, Text: sym + " "}, widget.Span{Style: t.Strong, Text: text(&o.rings[i])})
		if n == o.list.Cursor {
			tile.Restyle(0, t.Select)
			tile.Text(0, 0, t.Accent.On(t.Select), t.Glyph.Pointer)
		}
	}
	return true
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
		all := slices.Concat(r.problems(), loadProblems(o.scene, r.name))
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
		if h := &o.scene.Headline; len(h.Stalls) > 0 || h.Refused != "" {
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

// news draws the latest events and, if there is room, the gossip nodes beside them.
func (o *Overview) news(c widget.Canvas, env Env) {
	side := ternary(c.W >= 100, c.W/3, 0)
	o.latest(c.Sub(0, 0, c.W-side, c.H), env)
	o.gossip(c.Sub(c.W-side, 0, side, c.H))
}

// summary draws a line about gossip.
func (o *Overview) summary(c widget.Canvas) {
	s := o.scene.Snap
	parts := []string{count(len(s.Nodes), "gossip node")}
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

// latest draws the newest events below a sparkline of flaps.
func (o *Overview) latest(c widget.Canvas, env Env) {
	in := c.Box("Latest events", "").Inset(1)
	if o.feed == nil || in.H < 2 {
		return
	}
	in.Spark(0, 0, in.W, o.feed.Flaps(env.Now, in.W), in.Theme.Accent)
	n := len(o.feed.Entries)
	if n == 0 {
		in.Text(0, 1, in.Theme.Dim, "no changes yet")
	}
	for y := 1; y < in.H && y <= n; y++ {
		en := &o.feed.Entries[n-y]
		x := in.In(0, y, 9, in.Theme.Dim, clock(en.First))
		text := en.Note
		if text == "" {
			text = describe(in.Theme, o.scene, en)
		}
		in.In(x, y, in.W-x, ternary(en.Bad, in.Theme.Warn, in.Theme.Text), text)
	}
}

// gossip summarizes the nodes of the gossip cluster.
func (o *Overview) gossip(c widget.Canvas) {
	s := o.scene.Snap
	in := c.Box("Gossip", count(len(s.Nodes), "node")).Inset(1)
	byState := map[string]int{}
	var listed []model.Node
	for _, m := range s.Nodes {
		byState[m.State]++
		if m.State != "alive" || m.Guest {
			listed = append(listed, m)
		}
	}
	in.In(0, 0, in.W, in.Theme.Text, states(byState))
	in.In(0, 1, in.W, in.Theme.Dim, "as seen by "+s.From)
	for i, m := range listed[:min(len(listed), max(in.H-2, 0))] {
		x := in.In(0, i+2, 14, state(in.Theme, m.State), m.State+ternary(m.Guest, " guest", ""))
		in.In(x, i+2, in.W-x, in.Theme.Text, m.Name+"  "+m.Addr)
	}
}
