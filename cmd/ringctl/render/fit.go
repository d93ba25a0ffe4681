package render

import (
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

const (
	// wideGap separates columns, and narrowGap replaces it in a table that has to be fitted.
	wideGap, narrowGap = 3, 2
	// leastProse is the width below which wrapped sentences are hard to read.
	leastProse = 28
	// underIndent starts the text that stands under its row.
	underIndent = "  "
)

// DropInOrder names the columns that a narrow terminal can do without, the least important first.
func (t *Table) DropInOrder(titles ...string) {
	for _, title := range titles {
		t.DropTogether(title)
	}
}

// DropTogether is [Table.DropInOrder] for columns that are only understood together.
func (t *Table) DropTogether(titles ...string) { t.optional = append(t.optional, titles) }

// Dropped returns the titles of the columns that Write leaves out because the terminal is too narrow.
func (t *Table) Dropped(l Layout) (titles []string) {
	if !t.overflows(l) {
		return nil
	}
	f := t.fit(l.Width)
	for _, c := range t.shown(false) {
		if !slices.Contains(f.beside, c) && !slices.Contains(f.under, c) && !t.isEmpty(c) {
			titles = append(titles, t.Columns[c].Title)
		}
	}
	return titles
}

// overflows reports whether the table is too wide for a terminal. A table that continues another one is never fitted,
// because its columns must stay below those of the first.
func (t *Table) overflows(l Layout) bool {
	if l.Width <= 0 || l.Wide || t.Continues {
		return false
	}
	width := -wideGap
	for _, c := range t.shown(false) {
		width += t.width(c) + wideGap
	}
	return width > l.Width
}

func (t *Table) cell(row []Cell, column int) Cell {
	if column < len(row) {
		return row[column]
	}
	return Cell{Text: "-"}
}

func (t *Table) hasCell(column int, match func(Cell) bool) bool {
	return slices.ContainsFunc(t.rows, func(row []Cell) bool { return match(t.cell(row, column)) })
}

func (t *Table) isEmpty(column int) bool {
	return len(t.rows) > 0 && !t.hasCell(column, func(c Cell) bool { return c.Text != "-" })
}

func (t *Table) width(column int) int {
	width := ansi.StringWidth(t.Columns[column].Title)
	for _, row := range t.rows {
		width = max(width, ansi.StringWidth(t.cell(row, column).Text))
	}
	return width
}

// fitted is a table in a terminal of a width. Each column stands beside the others, or under its row, or is dropped.
type fitted struct {
	*Table
	limit         int
	beside, under []int
	widths        []int // by column
}

// fit gives up the least that it can, in this order: empty columns, the optional columns, the single line of
// sentences, and at last the place beside the other columns. It never cuts a cell, so that a name can always be copied,
// and it never drops a column that shows a failure.
func (t *Table) fit(limit int) *fitted {
	f := &fitted{Table: t, limit: limit, beside: t.shown(false), widths: make([]int, len(t.Columns))}
	least := slices.Clone(f.widths)
	for _, c := range f.beside {
		f.widths[c], least[c] = t.width(c), t.leastWidth(c)
	}
	drop := func(match func(c int) bool) {
		if kept := slices.DeleteFunc(slices.Clone(f.beside), match); len(kept) > 0 {
			f.beside = kept
		}
	}
	if f.excess(f.widths) > 0 {
		drop(t.isEmpty)
	}
	// A sentence at the end of a row needs no columns to give way, if it does not fit beside the others anyway.
	if last := f.beside[len(f.beside)-1]; least[last] < f.widths[last] && f.excessOfEssentials(least) > 0 {
		f.moveUnder()
	}
	for _, titles := range t.optional {
		if f.excess(least) > 0 {
			drop(func(c int) bool { return f.mayDrop(c, titles) })
		}
	}
	for f.excess(least) > 0 && len(f.beside) > 1 {
		f.moveUnder()
	}
	for range f.excess(f.widths) {
		widest := slices.MaxFunc(f.beside, func(a, b int) int { return f.widths[a] - least[a] - f.widths[b] + least[b] })
		f.widths[widest] = max(f.widths[widest]-1, least[widest])
	}
	return f
}

// leastWidth returns the width to which a column can be wrapped.
func (t *Table) leastWidth(column int) int {
	least := max(leastProse, ansi.StringWidth(t.Columns[column].Title))
	for _, row := range t.rows {
		for _, word := range words(t.cell(row, column).Text) {
			least = max(least, ansi.StringWidth(strings.TrimRight(word, " ")))
		}
	}
	return min(least, t.width(column))
}

func (f *fitted) mayDrop(column int, titles []string) bool {
	fails := func(c Cell) bool { return c.Tone == Bad || c.Tone == Warn }
	return slices.Contains(titles, f.Columns[column].Title) && !f.hasCell(column, fails)
}

// excess returns by how much the columns beside each other are too wide.
func (f *fitted) excess(widths []int) int {
	total := -narrowGap
	for _, c := range f.beside {
		total += widths[c] + narrowGap
	}
	return total - f.limit
}

func (f *fitted) excessOfEssentials(widths []int) int {
	essential, optional := *f, slices.Concat(f.optional...)
	essential.beside = slices.DeleteFunc(slices.Clone(f.beside), func(c int) bool { return f.mayDrop(c, optional) })
	return essential.excess(widths)
}

// moveUnder moves the last column under the rows. The first column stays.
func (f *fitted) moveUnder() {
	if last := len(f.beside) - 1; last > 0 {
		f.beside, f.under = f.beside[:last], slices.Insert(f.under, 0, f.beside[last])
	}
}

func (f *fitted) text(l Layout) string {
	var out strings.Builder
	if !l.NoHeaders {
		header := make([]Cell, len(f.Columns))
		for c := range header {
			header[c] = Cell{Text: f.Columns[c].Title, Tone: Strong}
		}
		f.writeRow(&out, header, l.Color)
	}
	for _, row := range f.rows {
		f.writeRow(&out, row, l.Color)
		f.writeUnder(&out, row, l.Color)
	}
	return out.String()
}

// writeUnder writes the cells that stand under a row, each after its title. Short ones share a line.
func (f *fitted) writeUnder(out *strings.Builder, row []Cell, color bool) {
	var parts []string
	for _, c := range f.under {
		if cell := f.cell(row, c); cell.Text != "-" {
			label := strings.TrimPrefix(strings.ToLower(f.Columns[c].Title)+": ", ": ")
			parts = append(parts, label+Paint(color, cell.Tone, cell.Text)+strings.Repeat(" ", wideGap))
		}
	}
	if len(parts) == 0 {
		return
	}
	width := f.limit - len(underIndent)
	for _, line := range humanize.Fill(parts, width, width, ansi.StringWidth) {
		out.WriteString(Wrap(underIndent+line, f.limit) + "\n")
	}
}

func (f *fitted) writeRow(out *strings.Builder, row []Cell, color bool) {
	parts, height := make([][]string, len(f.beside)), 0
	for n, c := range f.beside {
		parts[n] = humanize.Fill(words(f.cell(row, c).Text), f.widths[c], f.widths[c], ansi.StringWidth)
		height = max(height, len(parts[n]))
	}
	for y := range height {
		var line strings.Builder
		for n, c := range f.beside {
			text := ""
			if y < len(parts[n]) {
				text = parts[n][y]
			}
			before, after := 0, max(f.widths[c]-ansi.StringWidth(text), 0)
			if f.Columns[c].Right {
				before, after = after, before
			}
			line.WriteString(strings.Repeat(" ", before) + Paint(color, f.cell(row, c).Tone, text))
			line.WriteString(strings.Repeat(" ", after+narrowGap))
		}
		out.WriteString(strings.TrimRight(line.String(), " ") + "\n")
	}
}
