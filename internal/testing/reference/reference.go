// Package reference helps the tests that generate docs/reference from the code.
// `make reference` runs them with -rewrite.
package reference

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/script"
)

// Path returns the path of a file that is named from the top of the module.
func Path(t testing.TB, name string) string {
	t.Helper()
	dir, err := os.Getwd()
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return filepath.Join(dir, name)
		}
	}
	t.Fatal("no go.mod above the working directory:", err)
	return ""
}

// Check compares a file of docs/reference with its generated text. With -rewrite it writes the file.
func Check(t testing.TB, name, want string) {
	t.Helper()
	path := Path(t, "docs/reference/"+name)
	if script.Updating() {
		if err := os.WriteFile(path, []byte(want), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != want {
		t.Errorf("docs/reference/%s is outdated; run make reference\nit has:\n%swant:\n%s",
			name, linesNotIn(string(got), want), linesNotIn(want, string(got)))
	}
}

func linesNotIn(text, other string) string {
	lines := slices.Collect(strings.Lines(text))
	return strings.Join(slices.DeleteFunc(lines, func(l string) bool { return strings.Contains(other, l) }), "")
}

var cellEscapes = strings.NewReplacer("|", `\|`, "<", "&lt;", "\n", " ")

// Row returns a line of a Markdown table.
func Row(cells ...string) string {
	var row strings.Builder
	for _, cell := range cells {
		row.WriteString("| " + cellEscapes.Replace(cell) + " ")
	}
	return row.String() + "|\n"
}

// Header returns the first two lines of a Markdown table.
func Header(titles ...string) string {
	return Row(titles...) + strings.Repeat("|---", len(titles)) + "|\n"
}
