package render

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode"

	"github.com/olekukonko/tablewriter"
	"github.com/olekukonko/tablewriter/renderer"
	"github.com/olekukonko/tablewriter/tw"
)

// Tone is the meaning of a cell, shown as a color.
type Tone int

// The tones.
const (
	Plain Tone = iota
	Good
	Warn
	Bad
	Dim
	Strong
)

func (t Tone) escape() string {
	return [...]string{Plain: "", Good: "\x1b[32m", Warn: "\x1b[33m", Bad: "\x1b[31m", Dim: "\x1b[2m", Strong: "\x1b[1m"}[t]
}

const reset = "\x1b[0m"

// Paint colors text if on is true.
func Paint(on bool, tone Tone, text string) string {
	if !on || tone == Plain || text == "" {
		return text
	}
	return tone.escape() + text + reset
}

// Column is one column of a table.
type Column struct {
	Title string
	// Wide columns are shown with -o wide and in CSV only.
	Wide bool
	// Right aligns the column to the right.
	Right bool
	// Seconds gives CSV a further column after all others, with the Duration of each cell as a number.
	Seconds bool
	// OnlyCSV columns are in no table for people.
	OnlyCSV bool
}

// Cell is text with a tone.
type Cell struct {
	Text string
	Tone Tone
	// CSV replaces Text in CSV if it is set, with the same value in a form that programs can read.
	CSV string
	// Duration is the value in a column with Seconds.
	Duration time.Duration
}

// Table is rows under titled columns. The zero value is empty; set Columns, then Add rows.
type Table struct {
	Columns []Column
	// Continues keeps columns as wide as their titles without headers, for rows below an earlier table.
	Continues bool
	rows      [][]Cell
	optional  [][]string // titles, in the order in which a narrow terminal loses them
}

// Add appends a row. Values other than cells are formatted with fmt.Sprint. Empty text becomes "-", so that
// programs can split rows at spaces.
func (t *Table) Add(values ...any) {
	row := make([]Cell, len(values))
	for i, v := range values {
		if c, ok := v.(Cell); ok {
			row[i] = c
		} else {
			row[i] = Cell{Text: fmt.Sprint(v)}
		}
		row[i].Text = oneLine(row[i].Text)
	}
	t.rows = append(t.rows, row)
}

// oneLine returns text without line ends and other control characters.
func oneLine(s string) string {
	if s == "" {
		return "-"
	}
	return strings.ReplaceAll(Clean(s), "\n", "?")
}

// Clean replaces characters that could control a terminal, except line ends.
func Clean(text string) string {
	return strings.Map(func(r rune) rune {
		if r != '\n' && !unicode.IsPrint(r) {
			return '?'
		}
		return r
	}, text)
}

// shown returns the indexes of the columns to print.
func (t *Table) shown(wide bool) []int {
	var out []int
	for i, c := range t.Columns {
		if (wide || !c.Wide) && !c.OnlyCSV {
			out = append(out, i)
		}
	}
	return out
}

// Layout controls how a table is printed.
type Layout struct {
	Wide      bool
	NoHeaders bool
	Color     bool
	// Width is the width of the terminal that the output must fit; 0 for no limit. It does not apply with Wide.
	Width int
}

// Write prints the table without borders and trailing spaces.
func (t *Table) Write(w io.Writer, l Layout) error {
	cols := t.shown(l.Wide)
	if t.overflows(l) {
		_, err := io.WriteString(w, t.fit(l.Width).text(l))
		return err
	}
	lines, err := t.lines(cols, l.NoHeaders && !t.Continues)
	if err != nil {
		return err
	}
	if l.NoHeaders && t.Continues && len(lines) > 0 {
		lines = lines[1:]
	}
	var out bytes.Buffer
	for i, line := range lines {
		line = strings.TrimRight(line, " ")
		if l.Color {
			line = t.colored(line, i, cols, l.NoHeaders)
		}
		out.WriteString(line)
		out.WriteByte('\n')
	}
	_, err = w.Write(out.Bytes())
	return err
}

// lines returns the table without colors.
func (t *Table) lines(cols []int, noHeaders bool) ([]string, error) {
	if len(t.rows) == 0 && noHeaders || len(cols) == 0 {
		return nil, nil
	}
	align := make([]tw.Align, len(cols))
	header := make([]string, len(cols))
	for i, c := range cols {
		align[i] = tw.AlignLeft
		if t.Columns[c].Right {
			align[i] = tw.AlignRight
		}
		header[i] = t.Columns[c].Title
	}
	cell := tw.CellConfig{
		Formatting: tw.CellFormatting{AutoWrap: tw.WrapNone, AutoFormat: tw.Off},
		Alignment:  tw.CellAlignment{Global: tw.AlignLeft, PerColumn: align},
		Padding:    tw.CellPadding{Global: tw.Padding{Right: "   ", Overwrite: true}},
	}
	var buf bytes.Buffer
	table := tablewriter.NewTable(&buf,
		tablewriter.WithRenderer(renderer.NewBlueprint(tw.Rendition{
			Borders:  tw.BorderNone,
			Settings: tw.Settings{Separators: tw.SeparatorsNone, Lines: tw.LinesNone},
		})),
		tablewriter.WithConfig(tablewriter.Config{Header: cell, Row: cell,
			Behavior: tw.Behavior{TrimSpace: tw.Off, TrimLine: tw.Off}}))
	if !noHeaders {
		table.Header(header)
	}
	rows := make([][]string, len(t.rows))
	for i, r := range t.rows {
		rows[i] = make([]string, len(cols))
		for j, c := range cols {
			if c < len(r) {
				rows[i][j] = r[c].Text
			} else {
				rows[i][j] = "-"
			}
		}
	}
	if err := table.Bulk(rows); err != nil {
		return nil, fmt.Errorf("lay out table: %w", err)
	}
	if err := table.Render(); err != nil {
		return nil, fmt.Errorf("lay out table: %w", err)
	}
	return strings.Split(strings.TrimSuffix(buf.String(), "\n"), "\n"), nil
}

// colored colors the cells of a formatted line. Coloring happens after formatting because escape sequences would
// count as width.
func (t *Table) colored(line string, n int, cols []int, noHeaders bool) string {
	if !noHeaders {
		if n == 0 {
			return Paint(true, Strong, line)
		}
		n--
	}
	if n >= len(t.rows) {
		return line
	}
	var out strings.Builder
	for _, c := range cols {
		if c >= len(t.rows[n]) {
			continue
		}
		cell := t.rows[n][c]
		at := strings.Index(line, cell.Text)
		if at < 0 {
			continue
		}
		out.WriteString(line[:at])
		out.WriteString(Paint(true, cell.Tone, cell.Text))
		line = line[at+len(cell.Text):]
	}
	out.WriteString(line)
	return out.String()
}
