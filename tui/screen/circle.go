package screen

import (
	"fmt"
	"image"
	"math"
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/tracks"
	"github.com/ringctl/ringctl/tui/widget"
)

const (
	// circleSteps is the number of angles of a circle.
	circleSteps = 720
	// rimWidth is the room outside the tracks in pixels: the rim, and the space that separates it from them.
	rimWidth = 2
	// leastTrack is the thinnest track on which a name can be read, leastHole the smallest radius of the middle.
	leastTrack, leastHole = 3, 5
)

// fitsCircle reports whether a circle of a diameter in columns can be read. Without colors, only bands can.
func (p *picture) fitsCircle(diameter int) bool {
	return p.theme.Pictures && diameter/2 >= rimWidth+leastHole+leastTrack*len(p.Tracks)
}

// circle is the geometry of a picture on a canvas, in pixels. Two pixels above each other are one cell.
type circle struct {
	x, y, outer, thick float64
	tracks             int
	// taken are the labels, each with the space after it.
	taken []image.Rectangle
}

// The places of a circle besides its tracks.
const (
	onRim   = -1
	outside = -2
)

// at returns the track and the step of a pixel.
func (g *circle) at(x, y int) (track, step int) {
	dx, dy := float64(x)+0.5-g.x, float64(y)+0.5-g.y
	step = int((math.Atan2(dx, -dy)/(2*math.Pi)+1)*circleSteps) % circleSteps
	switch depth := g.outer - math.Hypot(dx, dy); {
	case depth >= 0 && depth < 1.1:
		return onRim, step
	case depth < rimWidth || depth >= rimWidth+g.thick*float64(g.tracks):
		return outside, step
	default:
		return int((depth - rimWidth) / g.thick), step
	}
}

func (g *circle) hole() float64 { return g.outer - rimWidth - g.thick*float64(g.tracks) }

// point returns the position at a radius in the middle of a step.
func (g *circle) point(radius, step float64) (x, y float64) {
	sin, cos := math.Sincos(2 * math.Pi * step / circleSteps)
	return g.x + radius*sin, g.y - radius*cos
}

// drawCircle draws the tracks clockwise from the top. The rim marks the keys that lack a copy.
func (p *picture) drawCircle(c widget.Canvas) {
	px := widget.NewPixels(c)
	g := &circle{x: float64(px.W) / 2, y: float64(px.H) / 2, outer: float64(min(px.W, px.H)) / 2}
	g.tracks = len(p.Tracks)
	g.thick = min((g.outer-rimWidth-max(leastHole, g.outer*0.3))/float64(g.tracks), g.outer*0.4)
	// A section is at least one pixel wide on the innermost track.
	r := p.Raster(circleSteps, int(math.Ceil(circleSteps/(2*math.Pi*(g.hole()+g.thick/2)))), p.spot)
	colors := p.colors(r)
	for y := range px.H {
		for x := range px.W {
			switch track, step := g.at(x, y); track {
			case outside:
			case onRim:
				if v := r.Verdict(r.Columns[step].Section); v != model.OK {
					_, st := verdict(p.theme, v)
					px.Set(x, y, widget.Pixel{Color: st.FG})
				}
			default:
				px.Set(x, y, widget.Pixel{Color: colors[track][step]})
			}
		}
	}
	for radius := g.hole() - 1; r.Mark >= 0 && radius < g.outer; radius += 0.4 {
		x, y := g.point(radius, float64(r.Mark)+0.5)
		px.Set(int(x), int(y), widget.Pixel{Color: p.theme.Marked.FG})
	}
	px.Draw()
	p.drawLabels(c, g, r)
	p.drawMiddle(c, g)
}

// colors returns the color of each track at each step; 0 in a gap.
func (p *picture) colors(r *tracks.Raster) [][circleSteps]widget.Color {
	colors := make([][circleSteps]widget.Color, len(p.Tracks))
	for track := range colors {
		for _, arc := range r.Arcs(track) {
			if !p.IsGap(arc.Holder) {
				dot, _ := p.fill(arc)
				if !p.ByZone && p.Crowded() && track%2 == 1 { // the tracks would be one surface
					dot.Color = widget.Mix(dot.Color, p.theme.Paper, p.tint(2)/2)
				}
				for step := arc.From; step < arc.To; step++ {
					colors[track][step] = dot.Color
				}
			}
		}
	}
	return colors
}

func (p *picture) drawLabels(c widget.Canvas, g *circle, r *tracks.Raster) {
	for track := range p.Tracks {
		for _, gap := range r.Gaps(track) {
			st, names := p.gapLook(gap)
			g.dot(c, track, gap, r.Mark, widget.Style{FG: st.FG})
			g.label(c, track, gap.From, gap.To, r.Mark, st, names)
		}
	}
	for track := range p.Tracks {
		for _, arc := range r.Arcs(track) {
			if !p.IsGap(arc.Holder) {
				_, st := p.fill(arc)
				g.label(c, track, arc.From, arc.To, r.Mark, st, p.names(arc))
			}
		}
	}
}

// dot fills the cells that lie inside a gap with dots, except near the mark.
func (g *circle) dot(c widget.Canvas, track int, gap tracks.Gap, mark int, st widget.Style) {
	for row := range c.H {
		for x := range c.W {
			if g.covers(x, row, track, gap.From, gap.To, mark) {
				c.Text(x, row, st, "·")
			}
		}
	}
}

// covers reports whether both pixels of a cell are in an arc, and not near the mark.
func (g *circle) covers(x, row, track, from, to, mark int) bool {
	const clearance = 10 // in steps
	for y := 2 * row; y <= 2*row+1; y++ {
		at, step := g.at(x, y)
		if at != track || step < from || step >= to || (mark >= 0 && max(step-mark, mark-step) <= clearance) {
			return false
		}
	}
	return true
}

// label writes the first text that fits inside an arc, as near to its middle as it can, and not across the mark.
func (g *circle) label(c widget.Canvas, track, from, to, mark int, st widget.Style, texts []string) {
	const stride = 4 // in steps
	radius := g.outer - rimWidth - g.thick*(float64(track)+0.5)
	for _, text := range texts {
		w := widget.Width(text)
		for n := 0; n*stride <= to-from; n++ {
			x, y := g.point(radius, float64(from+to)/2+float64((n+1)/2*stride*(1-n%2*2)))
			left, row, fits := int(math.Round(x-float64(w)/2)), int(y/2), true
			for i := 0; i < w && fits; i++ {
				fits = g.covers(left+i, row, track, from, to, mark)
			}
			if place := image.Rect(left, row, left+w+1, row+1); fits && !slices.ContainsFunc(g.taken, place.Overlaps) {
				g.taken = append(g.taken, place)
				c.Text(left, row, st, text)
				return
			}
		}
	}
}

// drawMiddle counts the holders that are up.
func (p *picture) drawMiddle(c widget.Canvas, g *circle) {
	up, all := p.Up()
	_, st := verdict(p.theme, p.CopiesFact().Verdict)
	w := int(2*g.hole()) - 2
	middle := c.Sub((c.W-w)/2, c.H/2-1, w, 2)
	centerFirst(middle.Top(1), 0, st.With(widget.Bold), fmt.Sprintf("%d of %d", up, all), fmt.Sprintf("%d/%d", up, all))
	middle.Center(1, p.theme.Dim, "up")
}
