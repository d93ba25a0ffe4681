package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/internal/ops/tracks"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// picture draws the tracks of a ring, as a circle or as straight bands.
type picture struct {
	*tracks.Picture
	theme *widget.Theme
	scene *viewmodel.Scene
	// key is the key of the instance ring, for the load of its instances.
	key string
	// chosen reports the holders to highlight. It may be nil.
	chosen func(id string) bool
	// spot is marked with the text spotName.
	spot     tracks.Spot
	spotName string
}

// newPicture returns the picture of the ring or partition ring with a key; nil if it has none. A ring without tokens
// has the picture of the partitions that its instances own.
func newPicture(t *widget.Theme, s *viewmodel.Scene, key string) *picture {
	p := &picture{Picture: s.Picture(key), theme: t, scene: s, key: key}
	if owned := ownedPartitions(s, key); p.Picture == nil && owned != nil {
		p.Picture = s.Picture(owned.Key)
	}
	if p.Picture == nil {
		return nil
	}
	return p
}

// ownedPartitions returns the partition ring in use whose owners are in the ring with a key, or nil.
func ownedPartitions(s *viewmodel.Scene, key string) *model.PartitionRing {
	for i := range s.Snap.PartitionRings {
		if r := &s.Snap.PartitionRings[i]; r.InstanceRing == key && !r.Unused {
			return r
		}
	}
	return nil
}

// tint returns the share of the background in a shade of a color. The colors for a light terminal are dark, so they
// are thinned more. Dark text can then be read on every arc.
func (p *picture) tint(shade int) float64 {
	if widget.IsLight(p.theme.Paper) {
		return [tracks.Shades]float64{0.36, 0.62, 0.49}[shade]
	}
	return [tracks.Shades]float64{0, 0.32, 0.17}[shade]
}

// hue returns the style of a holder: its zone's style, or its own in a small ring with one zone.
func (p *picture) hue(holder int32) (st widget.Style, own bool) {
	h := &p.Holders[holder]
	otherZone := func(o tracks.Holder) bool { return o.Zone != h.Zone }
	if len(p.Holders) <= len(p.theme.Zones) && !slices.ContainsFunc(p.Holders, otherZone) {
		return p.theme.Zone(int(holder)), true
	}
	return p.theme.Zone(max(p.scene.Zone(h.Zone), 0)), false
}

// hotLoad returns the load of a holder that takes more than its share; nil for others.
func (p *picture) hotLoad(holder int32) *load.Member {
	m := p.scene.Load.Member(p.key, p.Holders[holder].ID)
	if m == nil || m.Ratio == nil || !p.scene.Load.Ring(p.key).IsHot(m) {
		return nil
	}
	return m
}

func (p *picture) isChosen(holder int32) bool {
	return holder != tracks.NoHolder && p.chosen != nil && p.chosen(p.Holders[holder].ID)
}

// fill returns the look of a healthy arc, and the style of a label on it.
func (p *picture) fill(arc tracks.Arc) (dot widget.Pixel, label widget.Style) {
	t := p.theme
	st, own := p.hue(arc.Holder)
	dot = widget.Pixel{Color: widget.Mix(st.FG, t.Paper, p.tint(ternary(own, 0, arc.Shade))), Style: st,
		Letter: ternary(t.Glyph.SevenBit, "=", "▒")}
	if t.Paper == 0 && arc.Shade == 1 { // the theme cannot mix colors
		dot.Color = widget.Brighter(dot.Color)
	} else if t.Paper == 0 && arc.Shade == 2 && !own {
		dot.Color = t.Dim.FG
	}
	switch {
	case p.isChosen(arc.Holder):
		dot = widget.Pixel{Color: p.highlight(st), Style: t.Strong,
			Letter: ternary(t.Glyph.SevenBit, "#", "█")}
	case p.hotLoad(arc.Holder) != nil:
		dot = widget.Pixel{Color: t.Hot.FG, Letter: "^", Style: t.Hot}
	}
	if !t.Pictures {
		return dot, dot.Style
	}
	return dot, widget.Style{FG: widget.Ink(dot.Color), BG: dot.Color}
}

// names returns the labels of a healthy arc, the longest first.
func (p *picture) names(arc tracks.Arc) []string {
	h := &p.Holders[arc.Holder]
	if m := p.hotLoad(arc.Holder); m != nil {
		return []string{fmt.Sprintf("%s %.1fx%s", h.Short, *m.Ratio, p.theme.Glyph.Up), h.Short}
	}
	if p.Crowded() {
		return nil
	}
	if strings.Trim(h.Short, "0123456789") == "" { // a bare number would look like that of a partition
		return []string{h.ID, h.Short}
	}
	return []string{h.Short}
}

// gapLook returns the style of a gap and its labels. A gap has no color of its own: it is empty except for dots.
func (p *picture) gapLook(gap tracks.Gap) (st widget.Style, names []string) {
	sym, st := verdict(p.theme, gap.Trouble.Verdict())
	st.Attr &^= widget.Underline
	for _, name := range gap.Names {
		names = append(names, sym+" "+name)
	}
	return st, append(names, sym)
}

// selectedColor is the color of selected arcs and of the pointer. No zone and no warning has a similar one.
func selectedColor(t *widget.Theme) widget.Color { return cmp.Or(t.Strong.FG, widget.ANSI(15)) }

// highlight returns the color of a selected arc, which keeps a trace of its own color.
func (p *picture) highlight(own widget.Style) widget.Color {
	return widget.Mix(selectedColor(p.theme), own.FG, ternary(widget.IsLight(p.theme.Paper), 0.7, 0.3))
}

// trackStyle returns the style of the name of a track.
func (p *picture) trackStyle(track int) widget.Style {
	if zone, ok := p.ZoneOf(track); ok {
		return p.theme.Zone(p.scene.Zone(zone))
	}
	return p.theme.Text
}

// wrapClauses wraps a sentence, if possible after its commas, and never between a number and its percent sign.
func wrapClauses(text string, w int) (lines []string) {
	const glue = "\x00"
	for clause := range strings.SplitAfterSeq(strings.ReplaceAll(text, " %", glue+"%"), ", ") {
		clause = strings.TrimSpace(clause)
		if last := len(lines) - 1; last >= 0 && widget.Width(lines[last])+1+widget.Width(clause) <= w {
			lines[last] += " " + clause
		} else {
			lines = append(lines, widget.Wrap(clause, w)...)
		}
	}
	for n := range lines {
		lines[n] = strings.ReplaceAll(lines[n], glue, " ")
	}
	return lines
}

// factLines wraps facts, each after the sign of its verdict.
func factLines(t *widget.Theme, w int, facts ...tracks.Fact) (out []line) {
	for _, f := range facts {
		sym, st := verdict(t, f.Verdict)
		st.Attr &^= widget.Underline
		for n, text := range wrapClauses(f.Text, w-2) {
			out = append(out, line{{Style: st, Text: ternary(n == 0, sym, " ") + " " + text}})
		}
	}
	return out
}

// legend names the tracks of the circle, and explains its rim and its highlight.
func (p *picture) legend(w int) (out []line) {
	t := p.theme
	items := []line{{{Style: t.Dim, Text: "from outside:"}}}
	for track, name := range p.Tracks {
		items = append(items, line{{Style: p.trackStyle(track), Text: name}})
	}
	out, items = flowLines(items, w), nil
	for _, mark := range p.Rim() {
		_, st := verdict(t, mark.Verdict)
		items = append(items, line{{Style: st, Text: "━ "}, {Style: t.Dim, Text: mark.Text}})
	}
	if p.chosen != nil {
		sample := widget.Style{FG: p.highlight(p.trackStyle(0))}
		items = append(items, line{{Style: sample, Text: "█ "}, {Style: t.Dim, Text: "selected"}})
	}
	if p.spotName != "" {
		items = append(items, line{{Style: t.Marked, Text: "█ "}, {Style: t.Dim, Text: p.spotName}})
	}
	return append(out, flowLines(items, w)...)
}

// flowLines places items on as many lines as they need.
func flowLines(items []line, w int) (out []line) {
	for _, item := range items {
		if last := len(out) - 1; last >= 0 && lineWidth(out[last])+gap+lineWidth(item) <= w {
			out[last] = slices.Concat(out[last], line{{Text: "  "}}, item)
		} else {
			out = append(out, item)
		}
	}
	return out
}

func lineWidth(l line) (w int) {
	for _, span := range l {
		w += widget.Width(span.Text)
	}
	return w
}

// besideWidth is the least width of the text beside a circle.
const besideWidth = 30

// caption returns the facts and the legend that go with a circle.
func (p *picture) caption(w int, facts []tracks.Fact) []line {
	lines := factLines(p.theme, w, facts...)
	return slices.Concat(lines, make([]line, min(len(lines), 1)), p.legend(w))
}

// circleHeight returns the lines that a circle of a width needs, with its caption below it.
func (p *picture) circleHeight(w int, facts ...tracks.Fact) int {
	return w/2 + 1 + len(p.caption(w, facts))
}

// draw fills a canvas with the picture and some facts: a circle with the text below or beside it, or else bands.
func (p *picture) draw(c widget.Canvas, facts ...tracks.Fact) {
	below := p.caption(c.W, facts)
	above, beside := min(c.W, 2*(c.H-len(below)-1)), min(c.W-besideWidth-gap, 2*c.H)
	switch {
	case p.fitsCircle(above) && above >= beside:
		c = c.Below((c.H - above/2 - 1 - len(below)) / 2)
		p.drawCircle(c.Top(above / 2))
		drawLines(c.Below(above/2+1), below)
	case p.fitsCircle(beside):
		p.drawCircle(c.Sub(0, 0, beside, c.H))
		lines := p.caption(c.W-beside-gap, facts)
		drawLines(c.Sub(beside+gap, max((c.H-len(lines))/2, 0), c.W, c.H), lines)
	default:
		lines := factLines(p.theme, c.W, facts...)
		thick := min(max((c.H-len(lines)-p.bandsHeight())/len(p.Tracks), 0)+1, 3)
		drawLines(c.Below(p.drawBands(c, thick)), lines)
	}
}

// sideWidth returns the width of a box with a circle beside a table, or 0 if the canvas has no room for it.
func (p *picture) sideWidth(c widget.Canvas) int {
	if p == nil || !p.fitsCircle(min(mapWidth(c)-boxSides, 2*(c.H-10))) {
		return 0
	}
	return mapWidth(c)
}
