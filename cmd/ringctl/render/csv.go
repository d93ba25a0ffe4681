package render

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"regexp"
	"strconv"
)

var (
	// formulaStart matches where a spreadsheet would start a formula: at the start of a cell, and after a semicolon,
	// which separates cells where the decimal mark is a comma.
	formulaStart = regexp.MustCompile(`(^|;)("*[=+\-@＝＋－＠])|^( +[=+\-@＝＋－＠])`)
	// quantity matches a signed number, percentage or duration, which computes nothing.
	quantity = regexp.MustCompile(`^ *[+-](\d+(\.\d+)?(%|[nuµm]?s|[mhd])?)+$`)
)

// asText puts an apostrophe before what a spreadsheet would run as a formula. Senders choose the names of spans and
// instances, and quotes do not prevent it.
func asText(cell string) string {
	if quantity.MatchString(cell) {
		return cell
	}
	return formulaStart.ReplaceAllString(cell, "$1'$2$3")
}

func secondsOf(c Cell) string {
	if c.Text == "-" {
		return ""
	}
	return strconv.FormatFloat(float64(c.Duration)/1e9, 'f', -1, 64)
}

func writeCSV(w io.Writer, d *Document, l Layout) error {
	if d.Table == nil {
		return fmt.Errorf("%s has no table form; use -o json", d.Kind)
	}
	out := csv.NewWriter(w)
	if !l.NoHeaders {
		row := make([]string, len(d.Table.Columns))
		for i, c := range d.Table.Columns {
			row[i] = asText(c.Title)
			if c.Seconds {
				row = append(row, row[i]+"-SECONDS")
			}
		}
		if err := out.Write(row); err != nil {
			return err
		}
	}
	for _, r := range d.Table.rows {
		row := make([]string, len(r))
		for i, c := range r {
			if text := cmp.Or(Clean(c.CSV), c.Text); text != "-" {
				row[i] = asText(text)
			}
			if i < len(d.Table.Columns) && d.Table.Columns[i].Seconds {
				row = append(row, secondsOf(c))
			}
		}
		if err := out.Write(row); err != nil {
			return err
		}
	}
	out.Flush()
	return out.Error()
}
