package reference

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"
)

const module = "github.com/ringctl/ringctl/"

// FieldComments returns the comments above or beside the struct fields of a package, by Type.Field.
// Fields of unnamed structs are Type.Field.Inner. Packages of other modules have no comments.
func FieldComments(t testing.TB, importPath string) map[string]string {
	t.Helper()
	comments := map[string]string{}
	dir, ours := strings.CutPrefix(importPath, module)
	if !ours {
		return comments
	}
	files, err := filepath.Glob(Path(t, dir+"/*.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.TypeSpec); ok {
				addComments(comments, spec.Name.Name, spec.Type)
			}
		}
	}
	return comments
}

func addComments(comments map[string]string, owner string, typ ast.Expr) {
	ast.Inspect(typ, func(node ast.Node) bool {
		field, ok := node.(*ast.Field)
		if !ok {
			return true
		}
		text := cmp.Or(field.Doc.Text(), field.Comment.Text())
		for _, name := range field.Names {
			comments[owner+"."+name.Name] = strings.Join(strings.Fields(text), " ")
			addComments(comments, owner+"."+name.Name, field.Type)
		}
		return false
	})
}
