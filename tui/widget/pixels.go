package widget

// Pixels is a picture on a canvas. Every cell has two pixels, one above the other,
// which are nearly square. In themes without colors, a cell is one pixel and shown
// as a letter.
type Pixels struct {
	canvas Canvas
	// W and H are the size of the picture in pixels.
	W, H int
	// Tall is the height of a pixel divided by its width.
	Tall float64
	dots []Pixel
}

// Pixel is one dot of a picture. The zero value is empty.
type Pixel struct {
	Color Color
	// Letter represents the pixel in themes without colors.
	Letter string
	// Style is the style of the letter.
	Style Style
}

// NewPixels returns an empty picture that covers the canvas.
func NewPixels(c Canvas) *Pixels {
	p := &Pixels{canvas: c, W: c.W, H: c.H, Tall: 2}
	if c.theme().Pictures {
		p.H, p.Tall = 2*c.H, 1
	}
	p.dots = make([]Pixel, p.W*p.H)
	return p
}

// Set sets a pixel and ignores positions outside of the picture.
func (p *Pixels) Set(x, y int, dot Pixel) {
	if x >= 0 && y >= 0 && x < p.W && y < p.H {
		p.dots[y*p.W+x] = dot
	}
}

// Draw draws the picture on the canvas and keeps cells without pixels.
func (p *Pixels) Draw() {
	if p.Tall != 1 {
		for i, dot := range p.dots {
			if dot.Letter != "" {
				p.canvas.Text(i%p.W, i/p.W, dot.Style, dot.Letter)
			}
		}
		return
	}
	for y := 0; y < p.H; y += 2 {
		for x := range p.W {
			upper, lower := p.dots[y*p.W+x].Color, p.dots[(y+1)*p.W+x].Color
			switch {
			case upper != 0 && upper == lower:
				p.canvas.Text(x, y/2, Style{FG: upper}, "█")
			case upper != 0 && lower != 0:
				p.canvas.Text(x, y/2, Style{FG: upper, BG: lower}, "▀")
			case upper != 0:
				p.canvas.Text(x, y/2, Style{FG: upper}, "▀")
			case lower != 0:
				p.canvas.Text(x, y/2, Style{FG: lower}, "▄")
			}
		}
	}
}

// Mix returns a color between a and b: a at 0, b at 1. It returns a if one of them
// is not a 24-bit color.
func Mix(a, b Color, f float64) Color {
	if a&^0xffffff != colorRGB || b&^0xffffff != colorRGB {
		return a
	}
	var out Color
	for shift := 0; shift <= 16; shift += 8 {
		x, y := float64(a>>shift&0xff), float64(b>>shift&0xff)
		out |= Color(x+(y-x)*f+0.5) & 0xff << shift
	}
	return colorRGB | out
}

// Brighter returns the other variant of one of the sixteen colors of the terminal, and any other color as it is.
func Brighter(c Color) Color {
	if c&^0xffffff != colorANSI {
		return c
	}
	return c ^ 8
}

// IsLight reports whether dark text can be read on a 24-bit color.
func IsLight(c Color) bool {
	r, g, b := c>>16&0xff, c>>8&0xff, c&0xff
	return c&^0xffffff == colorRGB && 299*r+587*g+114*b >= 100_000
}

// Ink returns black or white, whichever can be read on a background.
func Ink(background Color) Color {
	switch {
	case background&^0xffffff != colorRGB:
		return ANSI(0)
	case IsLight(background):
		return RGB(0x10141a)
	}
	return RGB(0xffffff)
}
