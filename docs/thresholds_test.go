package docs_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	// namesInPackage matches a part of the column "thresholds", such as "`block`: `smallChunk`, `smallRun`".
	namesInPackage = regexp.MustCompile("`(\\w+)`: ((?:`\\w+`(?:, )?)+)")
	quotedName     = regexp.MustCompile("`(\\w+)`")
	quotedTest     = regexp.MustCompile("`(Test\\w+)`")
)

// anyPackage stands for the package of a test, which the page does not name.
const anyPackage = "*"

// declaredNames returns each name that the module declares, as PACKAGE.NAME.
func declaredNames(t *testing.T) map[string]bool {
	t.Helper()
	declared := map[string]bool{}
	err := filepath.WalkDir("..", func(path string, _ fs.DirEntry, err error) error {
		isInternal := strings.Contains(filepath.ToSlash(path), "/internal/")
		if err != nil || !isInternal || !strings.HasSuffix(path, ".go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		owner := file.Name.Name
		if strings.HasSuffix(path, "_test.go") {
			owner = anyPackage
		}
		ast.Inspect(file, func(n ast.Node) bool {
			for _, name := range namesOf(n) {
				declared[owner+"."+name.Name] = true
			}
			return true
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return declared
}

// namesOf returns the names that a node declares.
func namesOf(n ast.Node) []*ast.Ident {
	switch n := n.(type) {
	case *ast.FuncDecl:
		return []*ast.Ident{n.Name}
	case *ast.TypeSpec:
		return []*ast.Ident{n.Name}
	case *ast.ValueSpec:
		return n.Names
	case *ast.Field:
		return n.Names
	}
	return nil
}

func TestThresholdsNameExistingCode(t *testing.T) {
	page, err := os.ReadFile("thresholds.md")
	if err != nil {
		t.Fatal(err)
	}
	var named []string
	for _, part := range namesInPackage.FindAllStringSubmatch(string(page), -1) {
		for _, name := range quotedName.FindAllStringSubmatch(part[2], -1) {
			named = append(named, part[1]+"."+name[1])
		}
	}
	for _, test := range quotedTest.FindAllStringSubmatch(string(page), -1) {
		named = append(named, anyPackage+"."+test[1])
	}
	if len(named) == 0 {
		t.Fatal("got no names, so the format of the page has changed")
	}
	declared := declaredNames(t)
	for _, name := range named {
		if !declared[name] {
			t.Errorf("thresholds.md names %s, which does not exist", name)
		}
	}
}
