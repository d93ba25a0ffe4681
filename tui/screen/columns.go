package screen

import (
	"slices"

	"github.com/ringctl/ringctl/tui/widget"
)

// field declares one column of a table whose rows are of type T: its header, its importance, its cell and its order.
type field[T any] struct {
	column
	// cell returns the content for a row. draw replaces it for a cell of several parts; its canvas is the cell.
	cell func(t *widget.Theme, row T) (widget.Style, string)
	draw func(c widget.Canvas, row T)
	// compare is set if the table can be sorted by the column.
	compare func(a, b T) int
	// titleStyle is set if the header has a color of its own.
	titleStyle func(t *widget.Theme) widget.Style
	// rest gives the column all width that is left.
	rest bool
}

// fields are the columns of a table, from left to right.
type fields[T any] []field[T]

// sortable returns the indexes of the columns by which the table can be sorted.
func (all fields[T]) sortable() (indexes []int) {
	for i := range all {
		if all[i].compare != nil {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// sortedBy returns the column that an ordering selects.
func (all fields[T]) sortedBy(o *ordering) *field[T] {
	indexes := all.sortable()
	return &all[indexes[o.order%len(indexes)]]
}

// rowIndent is the width before the first cell: the cursor, a mark, and a space.
const rowIndent = 3

// layout is a table with the columns that fit.
type layout[T any] struct {
	fields fields[T]
	at     []placed
	indent int
}

// lay selects and places the columns for a canvas of a width. The sorted column is among the last to be left out.
func (all fields[T]) lay(width int, o *ordering, wide bool) layout[T] {
	all = slices.Clone(all)
	sorted := all.sortedBy(o)
	sorted.sorted, sorted.width = o.direction(), max(sorted.width, widget.Width(sorted.title)+1)
	sorted.keep = max(sorted.keep, always-2)
	return all.place(width, rowIndent, wide)
}

// layPlain is lay for a table without marks, in which no key changes the order.
func (all fields[T]) layPlain(width int, wide bool) layout[T] {
	return all.place(width, rowIndent-1, wide)
}

func (all fields[T]) place(width, indent int, wide bool) layout[T] {
	cols := make([]column, len(all))
	for i := range all {
		cols[i] = all[i].column
	}
	total := width - indent - 1 // the scroll bar
	at := place(cols, total, wide)
	if rest := slices.IndexFunc(all, func(f field[T]) bool { return f.rest }); rest >= 0 {
		stretch(at, total, rest)
	}
	return layout[T]{all, at, indent}
}

// width returns the width of a canvas that holds all columns from an importance on.
func (all fields[T]) width(keep int) int {
	width := rowIndent + 1 - gap
	for i := range all {
		if all[i].keep >= keep {
			width += all[i].width + gap
		}
	}
	return width
}

func (l layout[T]) drawHeader(c widget.Canvas) {
	c = c.Sub(l.indent, 0, c.W-l.indent, 1)
	for _, p := range l.at {
		f := &l.fields[p.index]
		if f.titleStyle != nil {
			c.In(p.x, 0, p.w, f.titleStyle(c.Theme), f.title)
		} else {
			heads(c, []column{f.column}, []placed{{x: p.x, w: p.w}})
		}
	}
}

func (l layout[T]) drawRow(line widget.Canvas, row T) {
	for _, p := range l.at {
		f, c := &l.fields[p.index], line.Sub(l.indent+p.x, 0, p.w, 1)
		if f.draw != nil {
			f.draw(c, row)
			continue
		}
		st, text := f.cell(c.Theme, row)
		if f.right {
			c.Right(0, 0, c.W, st, text)
		} else {
			c.In(0, 0, c.W, st, text)
		}
	}
}

// drawList draws the header and the rows of a list that scrolls.
func (l layout[T]) drawList(c widget.Canvas, list *widget.List, n int, row func(i int) T) {
	l.drawHeader(c)
	list.Draw(c.Below(1), n, func(line widget.Canvas, i int) { l.drawRow(line, row(i)) })
}
