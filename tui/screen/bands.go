package screen

import (
	"strings"

	"github.com/ringctl/ringctl/internal/ops/tracks"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/widget"
)

// bandsHeight returns the number of lines of the thinnest bands.
func (p *picture) bandsHeight() int {
	return len(p.Tracks) + 1 + ternary(p.OfPartitionRing(), 1, 0) + ternary(p.spotName != "", 1, 0)
}

// longestTrackName bounds the room for the names left of the bands.
const longestTrackName = 14

// drawBands draws each track as a straight band of some lines, above a scale. It returns the number of lines.
func (p *picture) drawBands(c widget.Canvas, thick int) (y int) {
	const partitions = "partition"
	t, left := p.theme, ternary(p.OfPartitionRing(), len(partitions), 0)
	for _, name := range p.Tracks {
		left = min(max(left, widget.Width(name)), longestTrackName)
	}
	bands := c.Sub(left+1, 0, c.W, c.H)
	r := p.Raster(bands.W, 1, p.spot)
	if p.spotName != "" {
		p.drawMark(bands, r.Mark)
		y++
	}
	if p.OfPartitionRing() {
		c.Text(0, y, t.Dim, partitions)
		drawPartitions(bands.Sub(0, y, bands.W, 1), r.Partitions())
		y++
	}
	for track, name := range p.Tracks {
		c.In(0, y+thick/2, left, p.trackStyle(track), c.FitEnd(name, left))
		p.drawBand(bands.Sub(0, y, bands.W, thick), r, track)
		y += thick
	}
	for _, stripe := range r.Stripes() {
		_, st := verdict(t, stripe.Verdict)
		st.Attr &^= widget.Underline
		cells := bands.Sub(stripe.From, y, stripe.To-stripe.From, 1)
		if sym, _ := verdict(t, stripe.Verdict); cells.W < 2 {
			cells.Text(0, 0, st, sym)
			continue
		}
		drawBracket(cells, t.Glyph.BottomLeft, t.Glyph.BottomRight, st, st, stripe.Names...)
	}
	return y + 1
}

// drawPartitions names the partitions above their keys, unless most of them are too narrow for their numbers.
func drawPartitions(c widget.Canvas, parts []tracks.Partition) {
	t := c.Theme
	if len(parts)*5 > c.W {
		drawBracket(c, t.Glyph.TopLeft, t.Glyph.TopRight, t.Border, t.Dim, "all ACTIVE partitions")
		return
	}
	for _, part := range parts {
		id, share := partitionID(part.Partition), humanize.Spaced(humanize.WholePercent(part.Traffic))
		drawBracket(c.Sub(part.From, 0, part.To-part.From, 1), t.Glyph.TopLeft, t.Glyph.TopRight, t.Border, t.Text,
			"partition "+id+": "+share, id+": "+share, id)
	}
}

// drawMark points at a column from above.
func (p *picture) drawMark(c widget.Canvas, column int) {
	if column < 0 {
		return
	}
	c.Text(column, 0, p.theme.Marked, p.theme.Glyph.Down)
	x := column + 2
	if x+widget.Width(p.spotName) > c.W {
		x = column - 1 - widget.Width(p.spotName)
	}
	c.Text(x, 0, p.theme.Marked, p.spotName)
}

func (p *picture) drawBand(c widget.Canvas, r *tracks.Raster, track int) {
	t := p.theme
	paint := func(from, to int, st widget.Style, letter string) widget.Canvas {
		cells := c.Sub(from, 0, to-from, c.H)
		for y := range cells.H {
			cells.Text(0, y, st, strings.Repeat(letter, cells.W))
		}
		return cells
	}
	for _, arc := range r.Arcs(track) {
		if p.IsGap(arc.Holder) {
			continue
		}
		dot, label := p.fill(arc)
		if t.Pictures {
			centerFirst(paint(arc.From, arc.To, label, " ").Sub(1, 0, c.W, c.H), 0, label, p.names(arc)...)
			continue
		}
		cells := paint(arc.From, arc.To, dot.Style, dot.Letter)
		if !p.Crowded() && cells.W > 1 { // without colors, a line tells neighbors apart
			paint(arc.From, arc.From+1, dot.Style, t.Glyph.Vertical)
		}
		centerFirst(cells.Sub(1, 0, cells.W, cells.H), 1, label, p.names(arc)...)
	}
	for _, gap := range r.Gaps(track) {
		st, names := p.gapLook(gap)
		cells := paint(gap.From, gap.To, st, ternary(t.Glyph.SevenBit, ".", "·"))
		centerFirst(cells.Inset(ternary(cells.W > 12, 2, 0)), 1, st, names...) // a label must not hide the gap
	}
}

// centerFirst writes the first text that fits in the middle of a canvas, with some spaces around it if there is room.
func centerFirst(c widget.Canvas, padding int, st widget.Style, texts ...string) {
	for _, text := range texts {
		if room := c.W - widget.Width(text); room >= 0 {
			space := strings.Repeat(" ", min(padding, room/2))
			c.Center(c.H/2, st, space+text+space)
			return
		}
	}
}

// drawBracket draws a line with two ends across a canvas, with the first text that fits in it.
func drawBracket(c widget.Canvas, left, right string, lineStyle, textStyle widget.Style, texts ...string) {
	if c.Theme.Glyph.SevenBit { // a plus would look like the sign of the number
		left, right = "[", "]"
	}
	c.Text(0, 0, lineStyle, left+strings.Repeat(c.Theme.Glyph.Horizontal, max(c.W-2, 0))+right)
	centerFirst(c.Inset(1), 1, textStyle, texts...)
}
