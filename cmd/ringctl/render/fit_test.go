package render

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func printed(t *testing.T, table *Table, l Layout) string {
	t.Helper()
	var out strings.Builder
	if err := table.Write(&out, l); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// TestTablesFit prints random tables in random terminals. No line may be too wide, and only a column that is optional
// and shows no failure may be missing.
func TestTablesFit(t *testing.T) {
	for seed := range uint64(testsize.Of(400)) {
		rng := rand.New(rand.NewPCG(seed, 1))
		table, l := &Table{}, Layout{Width: 50 + rng.IntN(100), Color: seed%2 == 0}
		for c := range 1 + rng.IntN(10) {
			table.Columns = append(table.Columns, Column{Title: fmt.Sprint("C", c), Right: rng.IntN(4) == 0})
			if c > 0 && rng.IntN(2) == 0 {
				table.DropInOrder(fmt.Sprint("C", c))
			}
		}
		for r := range 3 {
			var row []any
			for c := range table.Columns {
				var text []string
				for w := range []int{1, 1, 2, 20}[(c+int(seed))%4] {
					text = append(text, fmt.Sprintf("<%d.%d.%d%s>", r, c, w, strings.Repeat("界", rng.IntN(5))))
				}
				row = append(row, Cell{Text: strings.Join(text, " "), Tone: Tone(rng.IntN(12) / 11 * int(Bad))})
			}
			table.Add(row...)
		}
		got, dropped := printed(t, table, l), table.Dropped(l)
		for line := range strings.Lines(got) {
			if ansi.StringWidth(strings.TrimSuffix(line, "\n")) > l.Width {
				t.Fatalf("seed %d: got a line of more than %d columns in\n%s", seed, l.Width, got)
			}
		}
		for _, row := range table.rows {
			for c, cell := range row {
				title := table.Columns[c].Title
				mayLack := cell.Tone != Bad && slices.Contains(dropped, title) &&
					slices.Contains(slices.Concat(table.optional...), title)
				for word := range strings.FieldsSeq(cell.Text) {
					if !mayLack && !strings.Contains(got, word) {
						t.Fatalf("seed %d: got no %s of column %s in\n%s", seed, word, title, got)
					}
				}
			}
		}
		l.Wide = true
		if got, want := printed(t, table, l), printed(t, table, Layout{Color: l.Color}); got != want {
			t.Fatalf("seed %d: got with -o wide\n%s\nwant it as in a pipe\n%s", seed, got, want)
		}
	}
}

func TestWrap(t *testing.T) {
	for text, want := range map[string]string{
		"short": "short",
		"  - the evidence is longer than the terminal": "  - the evidence is longer\n    than the terminal",
		"hint: to undo it, run ringctl plan undo a.plan --confirm=1": "hint: to undo it, run\n" +
			"      ringctl plan undo a.plan --confirm=1",
		"  fix: ringctl forget ingester 'a name b' --yes": "  fix: ringctl forget \\\n       ingester 'a name b' \\\n" +
			"       --yes",
	} {
		if got := Wrap(text, 30); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}

func TestWrapHelp(t *testing.T) {
	const text = "One paragraph that is wider than\nthe terminal.\n\n  ringctl members ingester --state unhealthy\n" +
		"  --max   stop at most this many instances\n"
	const want = "One paragraph that is wider\nthan the terminal.\n\n  ringctl members ingester --state unhealthy\n" +
		"  --max   stop at most this\n          many instances\n"
	if got := WrapHelp(text, 30); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
