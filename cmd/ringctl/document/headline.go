package document

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// terminalWidth is the width that a headline is wrapped to.
const terminalWidth = 80

// HeadlineText returns a headline in lines that fit a terminal, all but the first indented. A width of 0 is unknown.
func HeadlineText(h *model.Headline, color bool, width int) string {
	width = min(cmp.Or(width, terminalWidth), terminalWidth)
	indent := strings.Repeat(" ", len(h.Verdict)+2)
	return render.Paint(color, VerdictTone(h.Verdict), string(h.Verdict)) + "  " +
		strings.Join(h.Lines(width-len(indent)), "\n"+indent) + "\n"
}

// AddComponents adds a row for each component without a ring to the table of [Status].
func AddComponents(t *render.Table, components []model.Component) {
	for _, c := range components {
		row := make([]any, len(t.Columns))
		for i := range row {
			row[i] = ""
		}
		row[0], row[1], row[2] = c.Name, VerdictCell(c.Verdict), fmt.Sprintf("%d/%d", c.HealthyCount, len(c.Processes))
		row[3], row[len(row)-1] = "(no ring)", c.Problem
		if !c.Unseen || len(c.Processes) > 0 {
			t.Add(row...)
		}
	}
}
