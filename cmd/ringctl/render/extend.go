package render

// Extend appends cells to a row, for columns that were added after it.
func (t *Table) Extend(row int, cells ...Cell) {
	for _, c := range cells {
		c.Text = oneLine(c.Text)
		t.rows[row] = append(t.rows[row], c)
	}
}
