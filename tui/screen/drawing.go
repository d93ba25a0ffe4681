package screen

import (
	"fmt"
	"math"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// legendHeight is the number of lines that the legend needs in a narrow box.
const legendHeight = 4

func (r *Ring) dial(t *widget.Theme, ring *model.Ring, m *viewmodel.Map) *dial {
	return &dial{m: m, ring: ring, scene: r.scene, theme: t, pointer: r.slot, focus: r.selected(), marks: r.marks}
}

// tokenOrder draws the ring in token order, and explains the arc at the pointer.
func (r *Ring) tokenOrder(c widget.Canvas, ring *model.Ring, m *viewmodel.Map) {
	d, explainH := r.dial(c.Theme, ring, m), legendHeight+10
	in := c.Box("Tokens"+ternary(r.onMap, " "+c.Theme.Glyph.Pointer, ""), "0 at the top")
	if in.W >= 56 && in.W > 3*in.H { // wide and flat: the explanation is beside the circle
		side := min(2*in.H+2, in.W-30)
		d.draw(in.Sub(0, 0, side, in.H))
		d.explain(in.Sub(side+1, 1, in.W-side-2, in.H-1))
		return
	}
	explainH = min(explainH-ternary(in.W < 56, 0, 2), max(in.H-12, 5))
	d.draw(in.Top(in.H - explainH))
	d.explain(in.Sub(1, in.H-explainH, in.W-2, explainH))
}

// dial is the drawing of a ring in token order: a rim that shows the write quorum, and a circle for
// each zone or replica.
type dial struct {
	m       *viewmodel.Map
	ring    *model.Ring
	scene   *viewmodel.Scene
	theme   *widget.Theme
	marks   map[string]bool
	pointer int // slot, -1 for none
	focus   int // instance, -1 for none

	colors []int // of each instance: its zone's, or its own in rings with one zone
	// shades tell neighboring arcs apart, by circle and slot.
	shades [][viewmodel.Slots]int
}

// bands are the radii of a dial in pixels: a rim, and one band for each circle.
type bands struct {
	outer, thick, gap float64
}

// draw fits the dial into the canvas. It computes every pixel from its distance and
// angle to the center, so that there are no gaps between arcs.
func (d *dial) draw(c widget.Canvas) {
	px := widget.NewPixels(c)
	outer := min(float64(px.W), float64(px.H)*px.Tall) / 2
	if outer < 6 {
		return
	}
	d.prepare()
	b := bands{outer: outer, gap: 1, thick: max(min(outer*0.16-1, 4), 1)}
	if px.Tall != 1 {
		b.gap, b.thick = 0, 2
	}
	cx, cy := float64(px.W)/2, float64(px.H)/2
	for y := range px.H {
		for x := range px.W {
			dx, dy := float64(x)+0.5-cx, (float64(y)+0.5-cy)*px.Tall
			px.Set(x, y, d.pixel(b, math.Hypot(dx, dy), math.Atan2(dx, -dy)/(2*math.Pi), x+y))
		}
	}
	if d.pointer >= 0 {
		d.hand(px, b, cx, cy)
	}
	px.Draw()
	d.center(c, int(b.inner(d.m.Circles)))
}

// inner returns the radius of the space in the middle.
func (b bands) inner(circles int) float64 {
	return b.outer - 1 - b.gap - float64(circles)*(b.thick+b.gap)
}

// dialTints are the shades of a color, as the share of the background in it. A negative share makes it brighter.
var dialTints = [...]float64{0.05, 0.55, -0.55, 0.32}

// prepare computes what all pixels need. Each instance of a zone has a shade of its own. If there are more instances
// than shades, an arc that would look like its neighbor takes the next shade.
func (d *dial) prepare() {
	d.colors = make([]int, len(d.ring.Instances))
	own, inZone := make([]int, len(d.ring.Instances)), map[string]int{}
	for i := range d.ring.Instances {
		name := d.ring.Instances[i].Zone
		own[i], d.colors[i] = inZone[name]%len(dialTints), ternary(colorByOwner(d.ring), i, d.scene.Zone(name))
		inZone[name]++
	}
	d.shades = make([][viewmodel.Slots]int, d.m.Circles)
	for circle := range d.shades {
		previous, shade := int32(-1), -1
		for slot := range viewmodel.Slots {
			if in := d.m.Points[slot].Replicas[circle]; in >= 0 && in != previous {
				previous, shade = in, ternary(own[in] == shade, (shade+1)%len(dialTints), own[in])
			}
			d.shades[circle][slot] = max(shade, 0)
		}
	}
}

// pixel returns the pixel at a distance from the center and an angle in turns.
func (d *dial) pixel(b bands, r, turn float64, parity int) widget.Pixel {
	if turn < 0 {
		turn++
	}
	slot := int(turn*viewmodel.Slots) % viewmodel.Slots
	depth := b.outer - r
	if depth < 0 {
		return widget.Pixel{}
	}
	if depth < 1 || depth < 1.5 && b.gap == 0 {
		return d.rim(d.m.Points[slot].Margin)
	}
	depth -= 1 + b.gap
	circle := int(depth / (b.thick + b.gap))
	if depth < 0 || circle >= d.m.Circles || depth-float64(circle)*(b.thick+b.gap) >= b.thick {
		return widget.Pixel{}
	}
	return d.replica(slot, circle, parity)
}

// rim returns the color of the write quorum with a margin.
func (d *dial) rim(margin int8) widget.Pixel {
	t := d.theme
	switch {
	case margin < 0:
		return widget.Pixel{Color: t.Bad.FG, Letter: "X", Style: t.Bad}
	case margin == 0 && d.ring.ReplicationFactor > 1:
		return widget.Pixel{Color: t.Warn.FG, Letter: "!", Style: t.Warn}
	}
	return widget.Pixel{Color: t.Border.FG, Letter: ".", Style: t.Faint}
}

// replica returns the color of a replica. Instances that accept no writes are
// checkered.
func (d *dial) replica(slot, circle, parity int) widget.Pixel {
	t := d.theme
	in := int(d.m.Points[slot].Replicas[circle])
	if in < 0 {
		return widget.Pixel{Color: t.Border.FG, Letter: " ", Style: t.Faint}
	}
	inst, st, shade := &d.ring.Instances[in], t.Zone(d.colors[in]), d.shades[circle][slot]
	letter := string(rune('a' + shade))
	chosen := in == d.focus || d.marks[inst.ID]
	switch {
	case !inst.CountsForWrite && chosen && parity%2 == 1:
		return widget.Pixel{Color: selectedColor(t), Letter: "X", Style: t.Strong}
	case !inst.CountsForWrite && parity%2 == 0:
		return widget.Pixel{Color: t.Bad.FG, Letter: "x", Style: t.Bad}
	case !inst.CountsForWrite:
		return widget.Pixel{Color: widget.Mix(t.Bad.FG, t.Paper, 0.75), Letter: "x", Style: t.Bad}
	case chosen:
		return widget.Pixel{Color: selectedColor(t), Letter: "#", Style: t.Strong}
	case t.Paper == 0: // the theme cannot mix colors
		return widget.Pixel{Color: t.Zone(shade).FG, Letter: letter, Style: st}
	case colorByOwner(d.ring) && len(d.ring.Instances) <= len(t.Zones):
		return widget.Pixel{Color: st.FG, Letter: letter, Style: st}
	}
	towards := ternary(dialTints[shade] < 0, selectedColor(t), t.Paper)
	return widget.Pixel{Color: widget.Mix(st.FG, towards, math.Abs(dialTints[shade])), Letter: letter, Style: st}
}

// colorByOwner reports whether colors represent instances, as in rings with one zone.
func colorByOwner(ring *model.Ring) bool { return len(ring.Zones) < 2 }

// hand draws the pointer.
func (d *dial) hand(px *widget.Pixels, b bands, cx, cy float64) {
	sin, cos := math.Sincos(2 * math.Pi * (float64(d.pointer) + 0.5) / viewmodel.Slots)
	dot := widget.Pixel{Color: selectedColor(d.theme), Letter: "#", Style: d.theme.Strong}
	for at := b.inner(d.m.Circles) - 2; at <= b.outer; at += 0.4 {
		px.Set(int(math.Floor(cx+at*sin)), int(math.Floor(cy-at*cos/px.Tall)), dot)
	}
}

// center writes the verdict in the middle if there is room.
func (d *dial) center(c widget.Canvas, radius int) {
	sym, st := verdict(d.theme, d.ring.Verdict)
	lines := []widget.Span{
		{Style: st.With(widget.Bold), Text: sym + " " + string(d.ring.Verdict)},
		{Style: d.theme.Text, Text: fmt.Sprintf("%d/%d up", d.ring.HealthyCount, len(d.ring.Instances))},
	}
	write, read := d.scene.Snap.Margins(d.ring.Key)
	for _, q := range []*model.Quorum{write, read} {
		if q != nil && q.Error == "" {
			lines = append(lines, widget.Span{Style: d.theme.Dim, Text: q.Operation + " " + margin(q)})
		}
	}
	w := 2*radius - 2
	if lines = lines[:min(len(lines), max(radius-2, 0)/2*2)]; w < 10 {
		return
	}
	box := c.Sub((c.W-w)/2, max((c.H-len(lines))/2, 0), w, len(lines))
	for i, l := range lines {
		box.Center(i, l.Style, l.Text)
	}
}

// explain describes the arc at the pointer and the colors.
func (d *dial) explain(c widget.Canvas) {
	t, ring, m := c.Theme, d.ring, d.m
	a := m.Explain(d.pointer)
	owner := &ring.Instances[a.Owner]
	f := flow{c: c}
	if d.focus >= 0 && d.focus != a.Owner { // it has no arc in the drawing, and the table may be out of sight
		f.put(widget.Span{Style: t.Dim, Text: "selected "}, widget.Span{Style: t.Strong, Text: ring.Instances[d.focus].ID})
		f.line(0)
	}
	f.put(widget.Span{Style: t.Strong, Text: fmt.Sprintf("key %08x", a.Key)})
	f.put(widget.Span{Style: t.Dim, Text: fmt.Sprintf("arc %08x-%08x", a.First, a.Last)})
	f.put(widget.Span{Style: t.Dim, Text: percent((float64(a.Last-a.First)+1)/(1<<32)*100) + " of the ring"})
	f.line(0)
	f.put(widget.Span{Style: t.Dim, Text: "owner "}, widget.Span{Style: t.Text, Text: owner.ID})
	f.put(widget.Span{Style: t.Text, Text: "holds " + percent(owner.EffectiveOwnership) + " of all keys"})
	if m.Hot[a.Owner] {
		f.put(widget.Span{Style: t.Hot, Text: "hot: more than its share"})
	}
	f.line(9)
	f.put(widget.Span{Style: t.Dim, Text: "replicas"})
	for _, at := range a.Replicas {
		in := &ring.Instances[at]
		sym, st := t.Glyph.Good, t.Good
		if !in.CountsForWrite {
			sym, st = t.Glyph.Bad, t.Bad
		}
		f.put(widget.Span{Style: st, Text: sym + " "}, widget.Span{Style: t.Text, Text: in.ID})
	}
	f.line(0)
	st, text := t.Good, "writes tolerate "+count(a.Margin(), "more failure")
	switch {
	case a.Margin() < 0:
		st, text = t.Bad, t.Glyph.Bad+" no write quorum"
	case a.Margin() == 0:
		st, text = t.Warn, "writes tolerate no further failure"
	}
	f.put(widget.Span{Style: st, Text: text})
	f.put(widget.Span{Style: t.Dim, Text: fmt.Sprintf("%d healthy, %d required", a.Healthy, a.Need)})
	f.line(0)
	d.legend(&f)
}

// flow places groups of text on as many lines as necessary.
type flow struct {
	c            widget.Canvas
	x, y, indent int
}

func (f *flow) put(parts ...widget.Span) {
	w := 0
	for _, p := range parts {
		w += widget.Width(p.Text)
	}
	if f.x > f.indent && f.x+w > f.c.W {
		f.x, f.y = f.indent, f.y+1
	}
	f.x = max(f.c.Spans(f.x, f.y, parts...)+2, f.indent)
}

// line starts a new line. Its continuations are indented.
func (f *flow) line(indent int) { f.x, f.y, f.indent = 0, f.y+1, indent }

// legend explains all colors and letters of the drawing.
func (d *dial) legend(f *flow) {
	t := f.c.Theme
	item := func(color widget.Color, letter, text string) {
		f.put(widget.Span{Style: widget.Style{FG: color}, Text: ternary(t.Pictures, "█", letter)}, widget.Span{Style: t.Dim, Text: " " + text})
	}
	f.indent = 5
	f.put(widget.Span{Style: t.Text, Text: "arc"})
	if colorByOwner(d.ring) || !t.Pictures || t.Paper == 0 {
		f.put(widget.Span{Style: t.Dim, Text: "another " + ternary(t.Pictures, "color", "letter") + " for the next owner"})
	} else {
		for _, z := range d.ring.Zones {
			item(t.Zone(d.scene.Zone(z.Name)).FG, "", ternary(z.Name == "", "up", z.Name))
		}
		f.put(widget.Span{Style: t.Dim, Text: "a shade per owner"})
	}
	item(t.Bad.FG, "x", "no writes")
	if d.focus >= 0 {
		item(selectedColor(t), "#", "selected")
	}
	f.line(5)
	f.put(widget.Span{Style: t.Text, Text: "rim"})
	item(t.Border.FG, ".", "quorum")
	item(t.Warn.FG, "!", "at risk")
	item(t.Bad.FG, "X", "no quorum")
}
