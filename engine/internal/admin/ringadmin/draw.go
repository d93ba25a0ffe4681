package ringadmin

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/ringctl/ringctl/internal/ops/tracks"
)

// drawing is the picture of a ring as the shapes of an SVG image: one track for each copy, clockwise from the top.
type drawing struct {
	Label, Caption, Big string
	Shapes              []shape
	Labels              []label
	// Hand is the path of the mark for a trace; "" without one.
	Hand string
}

// shape is a part of a track or of the rim.
type shape struct{ Class, Path, Title string }

// label is a text along a path.
type label struct{ Class, Path, Text string }

// The radii of a drawing, from the inside out.
const (
	innerRadius, outerRadius = 36.0, 100.0
	rimFrom, rimTo           = 102.0, 104.5
	scaleRadius              = 110.5
)

const (
	// steps is the number of angles of a drawing. A section has at least leastSteps, so that it can be seen.
	steps, leastSteps = 720, 2
	// letterWidth is the room that a letter of a label needs.
	letterWidth = 4.3
	// hues is the number of colors in the style sheet. None of them is red or orange, which mean failure and risk.
	hues = 8
)

// hueOf returns the class with the color of an instance: its zone's color, or its own in a small ring with one zone.
func hueOf(p *tracks.Picture, holder int) string {
	var zones []string
	for _, h := range p.Holders {
		if !slices.Contains(zones, h.Zone) {
			zones = append(zones, h.Zone)
		}
	}
	slices.Sort(zones)
	if len(zones) == 1 && len(p.Holders) <= hues {
		return "hue" + strconv.Itoa(holder)
	}
	return "hue" + strconv.Itoa(slices.Index(zones, p.Holders[holder].Zone)%hues)
}

// draw returns the drawing of a picture, with a mark at a spot; nil for a nil picture.
func draw(p *tracks.Picture, spot tracks.Spot) *drawing {
	if p == nil {
		return nil
	}
	up, all := p.Up()
	d := &drawing{Label: "the copies of the keys: " + p.CopiesFact().Text, Big: fmt.Sprintf("%d of %d", up, all),
		Caption: "One track for each copy. From the outside in: " + strings.Join(p.Tracks, ", ") +
			". The tracks at one angle hold the same keys, and a gap is a missing copy."}
	r, width := p.Raster(steps, leastSteps, spot), (outerRadius-innerRadius)/float64(len(p.Tracks))
	for track := range p.Tracks {
		outer := outerRadius - float64(track)*width
		for _, arc := range r.Arcs(track) {
			if p.IsGap(arc.Holder) {
				continue
			}
			h := &p.Holders[arc.Holder]
			class := fmt.Sprintf("arc %s shade%d", hueOf(p, int(arc.Holder)), arc.Shade)
			if p.Crowded() {
				class += " crowded"
			}
			d.Shapes = append(d.Shapes, shape{class, sector(arc.From, arc.To, outer-width+1, outer),
				h.ID + " owns " + percent(h.Owns) + " of the keys"})
			d.label("name", arc.From, arc.To, outer-width/2+0.5, h.Short)
		}
		for _, gap := range r.Gaps(track) {
			class := "gap " + string(gap.Trouble.Verdict())
			d.Shapes = append(d.Shapes, shape{class, sector(gap.From, gap.To, outer-width+1.4, outer-0.4), gap.Names[0]})
			d.label(class, gap.From, gap.To, outer-width/2+0.5, gap.Names...)
		}
	}
	for _, stripe := range r.Stripes() {
		class := "rim " + string(stripe.Verdict)
		d.Shapes = append(d.Shapes, shape{class, sector(stripe.From, stripe.To, rimFrom, rimTo), stripe.Names[0]})
		d.label(class, stripe.From, stripe.To, scaleRadius, stripe.Names...)
	}
	for _, part := range r.Partitions() {
		id := strconv.Itoa(int(part.ID))
		d.label("partition", part.From, part.To, innerRadius-5, "partition "+id, id)
	}
	if r.Mark >= 0 {
		at := float64(r.Mark) + 0.5
		d.Hand = "M" + point(at, innerRadius-3) + "L" + point(at, rimTo+1)
	}
	return d
}

// label adds the first text that fits between two steps. In the lower half it runs backwards, so that it is upright.
func (d *drawing) label(class string, from, to int, radius float64, texts ...string) {
	half := min(float64(to-from), steps/3) / 2
	middle := float64(from+to) / 2
	start, end := middle-half, middle+half
	if middle > steps/4 && middle < steps*3/4 {
		start, end = end, start
	}
	for _, text := range texts {
		if float64(utf8.RuneCountInString(text))*letterWidth <= 4*math.Pi*radius*half/steps {
			d.Labels = append(d.Labels, label{class, "M" + point(start, radius) + curve(start, end, radius), text})
			return
		}
	}
}

// sector returns the outline of the steps from one up to another, between two radii.
func sector(first, last int, inner, outer float64) string {
	from, to := float64(first), float64(last)
	turn := "L"
	if last-first == steps { // a whole track has no ends
		turn = "M"
	}
	return "M" + point(from, outer) + curve(from, to, outer) + turn + point(to, inner) + curve(to, from, inner) + "Z"
}

// curve returns the path along a circle from one step to another.
func curve(from, to, radius float64) string {
	if math.Abs(to-from) > steps/2 { // SVG takes the shorter way
		return curve(from, (from+to)/2, radius) + curve((from+to)/2, to, radius)
	}
	clockwise := 0
	if to > from {
		clockwise = 1
	}
	return fmt.Sprintf("A%s %s 0 0 %d %s", num(radius), num(radius), clockwise, point(to, radius))
}

func point(step, radius float64) string {
	sin, cos := math.Sincos(2 * math.Pi * step / steps)
	return num(radius*sin) + " " + num(-radius*cos)
}

func round(v float64) float64 {
	r := math.Round(v*100) / 100
	if r == 0 {
		return 0 // not -0
	}
	return r
}

func num(v float64) string { return strconv.FormatFloat(round(v), 'f', -1, 64) }
