package docs_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// wording pairs words to avoid with their replacement.
type wording struct {
	words *regexp.Regexp
	use   string
}

// banned lists wording that made comments and messages hard to read. It applies to comments, string literals and
// documents.
var banned = []wording{
	{regexp.MustCompile(`(?i)\bkeepers?\b`), "replica"},
	{regexp.MustCompile(`(?i)\bquestions?\b`), "query, request or prompt"},
	{regexp.MustCompile(`(?i)\b(whoever|somebody|nobody|anybody|everybody|askers?)\b`), "the name of the component or role"},
	{regexp.MustCompile(`(?i)\b(shelf|shelves|bury|buries|buried|hurry)\b`), "the field's term, such as storage or tombstone"},
	{regexp.MustCompile(`(?i)\byoung(er|est)? (blocks?|spans?|data)\b`), "recent"},
}

// paraphrases hide the words that operators search for. They apply to the operators' pages and to messages.
var paraphrases = []wording{
	{regexp.MustCompile(`(?i)\bfolders?\b`), "directory"},
	{regexp.MustCompile(`(?i)\bcontrol groups?\b`), "cgroup"},
	{regexp.MustCompile(`(?i)\b(kill|killed|ended) by the kernel\b|\bkernel (ends|kills)\b`), "OOM kill"},
	{regexp.MustCompile(`(?i)\bdisruption budgets?\b`), "PDB"},
	{regexp.MustCompile(`(?i)\brights\b|\bthe right to\b`), "RBAC permission"},
	{regexp.MustCompile(`(?i)\b(a|the|says?) yes\b|\b(a|says?) no[.,:;]`), "allows or refuses"},
	{regexp.MustCompile(`(?i)\b(one|more)( \w+)? may fail\b`), "can lose"},
	{regexp.MustCompile(`(?i)\bpage of tempod\b|\btempod's page\b`), "web UI"},
	{regexp.MustCompile(`(?i)\b(ingester|live-store|controller)s? of (a )?(Tempo|Loki|Mimir|Cortex|StatefulSet)`),
		`a compound, such as "Loki ingester"`},
}

// forDevelopers matches the documents and the code that operators do not search.
var forDevelopers = regexp.MustCompile(`_test\.go$|^\.\./(\.ci|bench|interop|CHANGELOG|CONTRIBUTING)|` +
	`^(architecture|robustness|thresholds|decisions|development|formats)`)

// releasedValue is the value of the fact "leases" in JSON, which programs may compare.
const releasedValue = "have no store, so another caller can get a yes as well"

// findParaphrases describes each paraphrase in a text, also one that a line break divides.
func findParaphrases(text string) (found []string) {
	text = strings.ReplaceAll(strings.Join(strings.Fields(text), " "), releasedValue, "")
	for _, p := range paraphrases {
		if m := p.words.FindString(text); m != "" {
			found = append(found, fmt.Sprintf("%q: use %s instead", m, p.use))
		}
	}
	return found
}

func checkParaphrases(t *testing.T, path, text string) {
	t.Helper()
	if !strings.Contains(text, " ") || forDevelopers.MatchString(filepath.ToSlash(path)) {
		return // a single word is a key or a path
	}
	for _, found := range findParaphrases(text) {
		t.Errorf("%s: %s", path, found)
	}
}

func TestParaphrasesAreFound(t *testing.T) {
	for text, want := range map[string]int{
		"the limit of its control\ngroup":           1,
		"After a yes, one more ingester may fail.":  2,
		"the folder of an ingester of Loki":         2,
		"queries may fail; it is a no-op, or --yes": 0,
		"cgroup, OOM kill, PDB, WAL, RBAC and GC":   0,
	} {
		if got := findParaphrases(text); len(got) != want {
			t.Errorf("%q: got %q, want %d paraphrases", text, got, want)
		}
	}
}

// riddles are definitions that hide the subject. They apply to doc comments.
var riddles = regexp.MustCompile(`^// \w+ (is|are) (what|who|whether)\b|^// \w+ (says|tells) (what|who|how|when|whether)\b|^// [Ww]ho\b`)

func checkWords(t *testing.T, where, text string) {
	t.Helper()
	for _, b := range banned {
		if m := b.words.FindString(text); m != "" {
			t.Errorf("%s: %q: use %s instead", where, m, b.use)
		}
	}
}

// TestLanguage rejects banned wording in comments, string literals and
// documents. CONTRIBUTING.md explains the style.
func TestLanguage(t *testing.T) {
	testsize.OnlyLong(t)
	for path, text := range documents(t) {
		checkParaphrases(t, path, text)
		for i, line := range strings.Split(text, "\n") {
			checkWords(t, fmt.Sprintf("%s:%d", path, i+1), line)
		}
	}
	files := token.NewFileSet()
	err := filepath.WalkDir("..", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "language_test.go") {
			return err
		}
		f, err := parser.ParseFile(files, path, nil, parser.ParseComments)
		if err != nil || ast.IsGenerated(f) {
			return err
		}
		for _, group := range f.Comments {
			for _, c := range group.List {
				checkWords(t, files.Position(c.Pos()).String(), c.Text)
			}
			if first := group.List[0]; riddles.MatchString(first.Text) {
				t.Errorf("%s: %q: start with the name and a verb that describes the effect", files.Position(first.Pos()), first.Text)
			}
		}
		ast.Inspect(f, func(n ast.Node) bool {
			if l, ok := n.(*ast.BasicLit); ok && l.Kind == token.STRING {
				checkWords(t, files.Position(l.Pos()).String(), l.Value)
				checkParaphrases(t, path, l.Value)
			}
			return true
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
