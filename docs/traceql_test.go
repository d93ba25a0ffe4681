package docs_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestIntrinsicsAreTested checks that a script uses every intrinsic and alias in
// traceql.md.
func TestIntrinsicsAreTested(t *testing.T) {
	text, err := os.ReadFile("reference/traceql.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(text), "| name | alias | value |\n")
	table, _, _ = strings.Cut(table, "\n\n")
	var scripts strings.Builder
	files, err := filepath.Glob("../engine/internal/query/testdata/search/*.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		b, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		scripts.Write(b)
	}
	names := 0
	for row := range strings.SplitSeq(table, "\n") {
		cells := strings.Split(row, "|")
		for _, m := range inlineCode.FindAllStringSubmatch(strings.Join(cells[:min(3, len(cells))], "|"), -1) {
			names++
			if !strings.Contains(scripts.String(), " "+m[1]+" ") {
				t.Errorf("no script queries %s", m[1])
			}
		}
	}
	if names < 30 {
		t.Errorf("only %d names in the table", names)
	}
}
