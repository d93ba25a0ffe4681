package screen

import (
	"cmp"
	"fmt"
	"image"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/tui/widget"
)

// share is the arc of one instance in the drawing by owners. Its length is the part of the keys that the instance owns.
type share struct {
	instance int
	from, to float64 // in turns
}

// sharesOf returns the arcs of all instances with keys, zone by zone.
func sharesOf(ring *model.Ring) []share {
	var out []share
	total := 0.0
	for i := range ring.Instances {
		if owns := ring.Instances[i].Ownership; owns > 0 {
			out, total = append(out, share{instance: i}), total+owns
		}
	}
	slices.SortFunc(out, func(a, b share) int {
		x, y := &ring.Instances[a.instance], &ring.Instances[b.instance]
		return cmp.Or(strings.Compare(x.Zone, y.Zone), natural(x.ID, y.ID))
	})
	at := 0.0
	for i := range out {
		out[i].from = at
		at += ring.Instances[out[i].instance].Ownership / total
		out[i].to = at
	}
	return out
}

// shortNames returns a function that removes the words with which the IDs of all instances start: "a-0" for "ingester-a-0".
func shortNames(ring *model.Ring) func(id string) string {
	prefix := ring.Instances[0].ID
	for i := range ring.Instances {
		for id := ring.Instances[i].ID; prefix != "" && (!strings.HasPrefix(id, prefix) || id == prefix); {
			prefix = prefix[:strings.LastIndexAny(prefix[:len(prefix)-1], "-_./")+1]
		}
	}
	return func(id string) string { return strings.TrimPrefix(id, prefix) }
}

// shareLabel returns the name of an instance, and its ownership or, if it is hot, its load.
func (d *dial) shareLabel(i int, short func(string) string) (name, owns string) {
	in, g := &d.ring.Instances[i], &d.theme.Glyph
	name, owns = short(in.ID), fmt.Sprintf("%.0f%%", in.Ownership)
	if in.Ownership < 9.5 {
		owns = percent(in.Ownership)
	}
	if !in.CountsForWrite {
		name = g.Bad + name
	}
	return name, cmp.Or(d.loadLabel(i), owns+ternary(d.m.Hot[i], g.Up, ""))
}

// fill returns the look of the n-th arc, and of the label on it.
func (d *dial) fill(i, n int) (widget.Pixel, widget.Style) {
	t, in := d.theme, &d.ring.Instances[i]
	zone, chosen := t.Zone(d.scene.Zone(in.Zone)), i == d.focus || d.marks[in.ID]
	px := widget.Pixel{Color: widget.Mix(zone.FG, t.Paper, ternary(n%2 == 0, 0, 0.3)), Letter: shade(t), Style: zone}
	switch _, hot := d.load(i); {
	case !in.CountsForWrite: // only its label shows that it is selected
		px = widget.Pixel{Color: widget.Mix(t.Bad.FG, t.Paper, ternary(n%2 == 0, 0, 0.15)), Letter: ternary(chosen, "X", "x")}
	case chosen:
		px = widget.Pixel{Color: selectedColor(t), Letter: "#", Style: t.Strong}
	case hot:
		px = widget.Pixel{Color: widget.Mix(t.Hot.FG, t.Paper, ternary(n%2 == 0, 0, 0.2)), Letter: "^", Style: t.Hot}
	}
	if !t.Pictures {
		return px, t.Strong.With(widget.Reverse)
	}
	return px, widget.Style{FG: cmp.Or(t.Paper, widget.ANSI(0)), BG: ternary(chosen, selectedColor(t), px.Color)}
}

// shade is the letter of a healthy arc in themes without colors.
func shade(t *widget.Theme) string { return ternary(t.Glyph.SevenBit, ":", "░") }

// selectedColor is the color of selected arcs and of the pointer. No zone and no warning has a similar one.
func selectedColor(t *widget.Theme) widget.Color { return cmp.Or(t.Strong.FG, widget.ANSI(15)) }

// drawShares draws one labelled arc for each instance. The rim beside it shows the worst write quorum of its keys.
func (d *dial) drawShares(c widget.Canvas) {
	px, shares := widget.NewPixels(c), sharesOf(d.ring)
	outer := min(float64(px.W), float64(px.H)*px.Tall) / 2
	if outer < 6 || len(shares) == 0 {
		return
	}
	rim := ternary(px.Tall == 1, 1, 1.5)
	gaps := len(shares) > 1 && (px.Tall != 1 || d.theme.Paper == 0) // other themes have two shades of each color
	edge := outer - rim - 1
	inner := edge - min(max(outer*0.42, 3), 11)
	cx, cy := float64(px.W)/2, float64(px.H)/2
	for y := range px.H {
		for x := range px.W {
			dx, dy := float64(x)+0.5-cx, (float64(y)+0.5-cy)*px.Tall
			r, turn := math.Hypot(dx, dy), math.Mod(math.Atan2(dx, -dy)/(2*math.Pi)+1, 1)
			if r > outer || r < inner || r > edge && r <= outer-rim {
				continue
			}
			around := 2 * math.Pi * r
			at := func(turn float64) int {
				return min(sort.Search(len(shares), func(i int) bool { return shares[i].to > turn }), len(shares)-1)
			}
			n := d.worst(shares, at(turn-0.5/around), at(turn), at(turn+0.5/around), around, r > edge)
			s := shares[n]
			switch length := (s.to - s.from) * around; {
			case gaps && length > 5 && min(turn-s.from, s.to-turn)*around < 0.55*px.Tall:
			case r > edge:
				px.Set(x, y, d.rim(d.m.Margins[s.instance]))
			default:
				dot, _ := d.fill(s.instance, ternary(length > 2, n, 0))
				px.Set(x, y, dot)
			}
		}
	}
	px.Draw()
	d.labels(c, shares, (inner+edge)/2, edge-inner)
	d.center(c, int(inner))
}

// worst chooses among the arcs that share a pixel, so that trouble is visible however thin its arc is.
func (d *dial) worst(shares []share, first, middle, last int, around float64, rim bool) int {
	best := middle
	for n := first; n <= last; n++ {
		i, thin := shares[n].instance, (shares[n].to-shares[n].from)*around < 2
		switch _, hot := d.load(i); {
		case !thin:
		case rim && d.m.Margins[i] < d.m.Margins[shares[best].instance]:
			best = n
		case !rim && !d.ring.Instances[i].CountsForWrite:
			return n
		case !rim && (i == d.focus || hot):
			best = n
		}
	}
	return best
}

// labels writes on the arcs that are long enough, along a circle of a radius. Zones whose arcs are too short get their name.
func (d *dial) labels(c widget.Canvas, shares []share, radius, thickness float64) {
	var taken []image.Rectangle
	write := func(from, to float64, st widget.Style, lines ...string) bool {
		sin, cos := math.Sincos(math.Pi * (from + to))
		length := (to - from) * 2 * math.Pi * radius
		w := int(math.Abs(cos)*min(length-1, 1.5*radius) + math.Abs(sin)*min(thickness, length))
		if length < 4 || w < 3 {
			return false
		}
		x, y := float64(c.W)/2+radius*sin, float64(c.H)/2-radius*cos/2
		lines[0] = c.FitEnd(lines[0], w)
		for ; len(lines) > 0; lines = lines[:len(lines)-1] { // a label that touches another one would read as a wrong number
			places := make([]image.Rectangle, len(lines))
			for i, l := range lines {
				left, top := int(math.Round(x-float64(widget.Width(l))/2)), int(math.Round(y-float64(len(lines))/2))+i
				places[i] = image.Rect(left, top, left+widget.Width(l)+1, top+1)
			}
			if slices.ContainsFunc(places, func(r image.Rectangle) bool { return slices.ContainsFunc(taken, r.Overlaps) }) {
				continue
			}
			for i, l := range lines {
				c.Text(places[i].Min.X, places[i].Min.Y, st, l)
			}
			taken = append(taken, places...)
			break
		}
		return true
	}
	short := shortNames(d.ring)
	for first := 0; first < len(shares); {
		zone, labelled, n := d.ring.Instances[shares[first].instance].Zone, false, first
		for ; n < len(shares) && d.ring.Instances[shares[n].instance].Zone == zone; n++ {
			name, owns := d.shareLabel(shares[n].instance, short)
			_, st := d.fill(shares[n].instance, n)
			labelled = write(shares[n].from, shares[n].to, st, name, owns) || labelled
		}
		if !labelled && zone != "" {
			write(shares[first].from, shares[n-1].to, d.theme.Strong, zone)
		}
		first = n
	}
}

// stripRows returns the arcs of each zone, or of the whole ring if it is not zone-aware.
func stripRows(ring *model.Ring) (rows [][]share) {
	for _, s := range sharesOf(ring) {
		last := len(rows) - 1
		if last < 0 || ring.ZoneAware && ring.Instances[rows[last][0].instance].Zone != ring.Instances[s.instance].Zone {
			rows, last = append(rows, nil), last+1
		}
		rows[last] = append(rows[last], s)
	}
	return rows
}

// drawStrips draws the arcs as one straight line for each zone, for windows without room for the circle.
func (d *dial) drawStrips(c widget.Canvas, rows [][]share) {
	short, left := shortNames(d.ring), 0
	for _, z := range d.ring.Zones {
		left = min(max(left, widget.Width(zone(z.Name))+1), 13)
	}
	for y, row := range rows {
		name := ternary(d.ring.ZoneAware, d.ring.Instances[row[0].instance].Zone, "")
		c.In(0, y, left-1, d.theme.Zone(d.scene.Zone(name)), name)
		column := func(turn float64) int {
			return left + int(math.Round((turn-row[0].from)/(row[len(row)-1].to-row[0].from)*float64(c.W-left+1)))
		}
		for n, s := range row {
			px, st := d.fill(s.instance, n)
			field := c.Sub(column(s.from), y, column(s.to)-column(s.from)-1, 1)
			field.Text(0, 0, ternary(d.theme.Pictures, widget.Style{BG: px.Color}, px.Style), strings.Repeat(ternary(d.theme.Pictures, " ", px.Letter), field.W))
			name, owns := d.shareLabel(s.instance, short)
			if rim := d.rim(d.m.Margins[s.instance]); rim.Letter != "." && d.ring.Instances[s.instance].CountsForWrite {
				owns += " " + rim.Letter
			}
			if label := " " + name + " " + owns + " "; widget.Width(label) <= field.W {
				field.Center(0, st, label)
			} else {
				field.Center(0, st, ternary(field.W < 3, "", field.FitEnd(name, field.W)))
			}
		}
	}
}

// explainShare describes the arc of the selected instance, and the colors.
func (d *dial) explainShare(c widget.Canvas) {
	t, f := c.Theme, flow{c: c}
	if d.focus >= 0 {
		in := &d.ring.Instances[d.focus]
		f.put(widget.Span{Style: t.Strong, Text: in.ID})
		f.put(widget.Span{Style: t.Text, Text: "owns " + percent(in.Ownership) + ternary(d.m.ZoneCircles, " of its zone", " of the keys")})
		if m, _ := d.load(d.focus); m != nil {
			f.put(widget.Span{Style: t.Text, Text: "load " + m.RatioText()})
		}
		f.line(0)
		st, text := t.Good, "its keys tolerate "+count(int(d.m.Margins[d.focus]), "more failure")
		switch margin := d.m.Margins[d.focus]; {
		case in.Ownership == 0:
			st, text = t.Dim, "it has no keys"
		case margin < 0:
			st, text = t.Bad, t.Glyph.Bad+" some keys have no write quorum"
		case margin == 0:
			st, text = t.Warn, "some keys tolerate no further failure"
		}
		for _, l := range widget.Wrap(text, c.W) {
			f.put(widget.Span{Style: st, Text: l})
			f.line(0)
		}
	}
	d.legend(&f, false)
}
