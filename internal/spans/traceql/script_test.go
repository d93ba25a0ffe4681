package traceql

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/script"
)

// TestScripts parses the queries in testdata, where \n stands for a new line. The output is the canonical text in the accept
// files and the error in the reject files.
func TestScripts(t *testing.T) {
	for _, kind := range []string{"accept", "reject"} {
		script.Run(t, "testdata/"+kind+"_*.txt", func(t *testing.T) func(args []string) string {
			return func(args []string) string {
				text := strings.ReplaceAll(strings.Join(args, " "), `\n`, "\n")
				q, err := Parse(text)
				if (err == nil) != (kind == "accept") {
					t.Errorf("%s\n%s", text, explain(err))
				}
				if err == nil {
					roundTrip(t, q)
					return q.String()
				}
				if err.(*Error).Suggestion == "" {
					t.Errorf("%s\n%s\nno suggestion", text, explain(err))
				}
				return strings.ReplaceAll(err.Error(), "\n", `\n`)
			}
		})
	}
}

func explain(err error) string {
	if err == nil {
		return "accepted, must be rejected"
	}
	return err.(*Error).Caret()
}

// roundTrip checks that the printed query parses to an equal tree.
func roundTrip(t *testing.T, q *Query) {
	t.Helper()
	text := q.String()
	again, err := Parse(text)
	if err != nil {
		t.Errorf("%s: does not parse again: %v", text, err)
		return
	}
	clearPositions(reflect.ValueOf(q))
	clearPositions(reflect.ValueOf(again))
	if !reflect.DeepEqual(q, again) {
		t.Errorf("%s: parses to another tree: %s", text, again)
	}
}

// clearPositions sets every field named Pos to 0.
func clearPositions(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			clearPositions(v.Elem())
		}
	case reflect.Slice:
		for i := range v.Len() {
			clearPositions(v.Index(i))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).Name == "Pos" {
				v.Field(i).SetInt(0)
				continue
			}
			clearPositions(v.Field(i))
		}
	}
}

func FuzzParse(f *testing.F) {
	files, _ := filepath.Glob("testdata/*.txt")
	for _, name := range files {
		data, _ := os.ReadFile(name)
		for _, line := range strings.Split(string(data), "\n") {
			if text, ok := strings.CutPrefix(line, "> "); ok {
				f.Add(strings.ReplaceAll(text, `\n`, "\n"))
			}
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		q, err := Parse(text)
		if err != nil {
			e := err.(*Error)
			if e.Line < 1 || e.Col < 1 || e.Caret() == "" {
				t.Fatalf("%q: place %d:%d", text, e.Line, e.Col)
			}
			return
		}
		roundTrip(t, q)
	})
}

func TestLimits(t *testing.T) {
	for name, text := range map[string]string{
		"size":     "{ .a = \"" + strings.Repeat("x", MaxQueryBytes) + "\" }",
		"brackets": "{ " + strings.Repeat("(", 5000) + ".a" + strings.Repeat(")", 5000) + " }",
		"not":      "{ " + strings.Repeat("!", 5000) + ".a }",
		"power":    "{ .a " + strings.Repeat("^ .a ", 5000) + "= 1 }",
		"spansets": strings.Repeat("(", 5000) + "{ }" + strings.Repeat(")", 5000),
		"minus":    strings.Repeat("-", 5000) + "1 < count()",
		"regex":    "{ .a =~ \"" + strings.Repeat("x", MaxRegexBytes+1) + "\" }",
		"repeat":   "{ .a =~ \"((a{100}){100}){100}\" }",
	} {
		if _, err := Parse(text); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
	long := "{ .a = 1" + strings.Repeat(" || .a = 1", 9000) + " }"
	q, err := Parse(long)
	if err != nil {
		t.Fatal(err)
	}
	if q.String() != long {
		t.Error("a long chain prints differently")
	}
}

func TestCaret(t *testing.T) {
	_, err := Parse("{ .a = 1 } |\n count(.b) > 2")
	want := " count(.b) > 2\n       ^ expected \")\", found \".b\"\n  count() takes no argument"
	if err == nil || err.(*Error).Caret() != want {
		t.Errorf("got\n%s", err.(*Error).Caret())
	}
}

func TestParseAttr(t *testing.T) {
	for text, want := range map[string]string{
		"resource.service.name": "resource.service.name", ".x": ".x", "name": "name", "span:name": "name",
		`span."a b"`: `span."a b"`, "event:name": "event:name", " .x ": ".x",
	} {
		if a, err := ParseAttr(text); err != nil || a.String() != want {
			t.Errorf("%s: %v, %v", text, a, err)
		}
	}
	for _, text := range []string{"", "x", ".x .y", "1", ".a + 1", "{ .a }", "(.a", "-.a"} {
		if a, err := ParseAttr(text); err == nil {
			t.Errorf("%s: accepted as %s", text, a)
		}
	}
}
