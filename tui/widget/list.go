package widget

// List is the cursor and the visible window of a scrolling list. Its caller draws the rows.
type List struct {
	Cursor, Top int
	// HidesCursor is true while the keys apply to another list.
	HidesCursor bool
	n, height   int
	x, y, width int // position on the screen, for clicks
}

// SetSize sets the number of rows and how many fit.
func (l *List) SetSize(n, height int) {
	l.n, l.height = max(n, 0), max(height, 0)
	l.clamp()
}

// SetLen sets the number of rows and keeps the height.
func (l *List) SetLen(n int) { l.SetSize(n, l.height) }

// Len returns the number of rows.
func (l *List) Len() int { return l.n }

// Move moves the cursor by delta rows.
func (l *List) Move(delta int) { l.Cursor += delta; l.clamp() }

// To moves the cursor to row i.
func (l *List) To(i int) { l.Cursor = i; l.clamp() }

// HandleKey moves the cursor and reports whether the key was a movement.
func (l *List) HandleKey(key string) bool {
	switch key {
	case "j", "down":
		l.Move(1)
	case "k", "up":
		l.Move(-1)
	case "g", "home":
		l.To(0)
	case "G", "shift+g", "end":
		l.To(l.n - 1)
	case "ctrl+d":
		l.Move(max(l.height/2, 1))
	case "ctrl+u":
		l.Move(-max(l.height/2, 1))
	case "pgdown", "ctrl+f":
		l.Move(max(l.height-1, 1))
	case "pgup", "ctrl+b":
		l.Move(-max(l.height-1, 1))
	default:
		return false
	}
	return true
}

// Draw draws the visible ones of n rows, one line each, with the cursor and a scroll bar.
func (l *List) Draw(c Canvas, n int, row func(line Canvas, i int)) {
	l.SetSize(n, c.H)
	l.x, l.y, l.width = c.x0, c.y0, c.W
	from, to := l.Window()
	for i := from; i < to; i++ {
		line := c.Sub(0, i-from, c.W-1, 1)
		row(line, i)
		if i == l.Cursor && !l.HidesCursor {
			line.Restyle(0, c.Theme.Select)
			line.Text(0, 0, c.Theme.Accent.On(c.Theme.Select), c.Theme.Glyph.Pointer)
		}
	}
	if n > to-from && c.H > 1 {
		h := max((to-from)*c.H/n, 1)
		top := from * (c.H - h) / max(n-(to-from), 1)
		for i := range h {
			c.Text(c.W-1, top+i, c.Theme.Dim, c.Theme.Glyph.Vertical)
		}
	}
}

// Hide notes that the list is not on the screen, so that no click hits it before it is drawn again.
func (l *List) Hide() { l.width = 0 }

// Click moves the cursor to the row at a position on the screen, and reports whether there is one.
func (l *List) Click(x, y int) bool {
	i := l.Top + y - l.y
	if x < l.x || x >= l.x+l.width || y < l.y || y >= l.y+l.height || i >= l.n {
		return false
	}
	l.To(i)
	return true
}

// Window returns the range of visible rows.
func (l *List) Window() (from, to int) { return l.Top, min(l.Top+l.height, l.n) }

func (l *List) clamp() {
	l.Cursor = max(min(l.Cursor, l.n-1), 0)
	if l.Cursor < l.Top {
		l.Top = l.Cursor
	}
	if l.height > 0 && l.Cursor >= l.Top+l.height {
		l.Top = l.Cursor - l.height + 1
	}
	l.Top = max(min(l.Top, l.n-l.height), 0)
}
