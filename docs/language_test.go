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
)

// banned lists wording that made comments and messages hard to read, with the
// replacement. It applies to comments, string literals and documents.
var banned = []struct {
	words *regexp.Regexp
	use   string
}{
	{regexp.MustCompile(`(?i)\bkeepers?\b`), "replica"},
	{regexp.MustCompile(`(?i)\bquestions?\b`), "query, request or prompt"},
	{regexp.MustCompile(`(?i)\b(whoever|somebody|nobody|anybody|everybody|askers?)\b`), "the name of the component or role"},
	{regexp.MustCompile(`(?i)\b(shelf|shelves|bury|buries|buried|hurry)\b`), "the field's term, such as storage or tombstone"},
	{regexp.MustCompile(`(?i)\byoung(er|est)? (blocks?|spans?|data)\b`), "recent"},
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
	for path, text := range documents(t) {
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
			}
			return true
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
