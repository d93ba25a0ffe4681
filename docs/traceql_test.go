package docs_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

var (
	scriptRow  = regexp.MustCompile("(?m)^\\|.*\\| ((?:`[^`]*testdata/[^`]*` ?)+)\\| (\\d+) \\|$")
	scriptFile = regexp.MustCompile("`([^`]+)`")
)

// TestTraceQLCaseCounts checks that the table in traceql.md lists every test
// script with its number of cases.
func TestTraceQLCaseCounts(t *testing.T) {
	text, err := os.ReadFile("reference/traceql.md")
	if err != nil {
		t.Fatal(err)
	}
	named := map[string]bool{}
	for _, row := range scriptRow.FindAllStringSubmatch(string(text), -1) {
		have, err := strconv.Atoi(row[2])
		if err != nil {
			t.Fatal(err)
		}
		want := 0
		for _, f := range scriptFile.FindAllStringSubmatch(row[1], -1) {
			named[f[1]] = true
			want += casesIn(t, filepath.Join("..", f[1]))
		}
		if have != want {
			t.Errorf("%s has %d cases, traceql.md says %d", row[1], want, have)
		}
	}
	for _, pattern := range []string{"engine/traceql/testdata/*.txt", "engine/query/testdata/*/*.txt"} {
		files, err := filepath.Glob("../" + pattern)
		if err != nil || len(files) == 0 {
			t.Fatal(pattern, err)
		}
		for _, f := range files {
			if f = strings.TrimPrefix(f, "../"); !named[f] {
				t.Errorf("traceql.md does not name %s", f)
			}
		}
	}
}

// casesIn counts the queries in a script.
func casesIn(t *testing.T, path string) int {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for line := range strings.SplitSeq(string(text), "\n") {
		if strings.HasPrefix(line, ">") {
			n++
		}
	}
	return n
}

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
	files, err := filepath.Glob("../engine/query/testdata/search/*.txt")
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
		for _, m := range scriptFile.FindAllStringSubmatch(strings.Join(cells[:min(3, len(cells))], "|"), -1) {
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
