package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// supported lists the packages that are meant for other programs, which may use any of their names.
var supported = []string{"client", "client/model", "client/doctor", "client/clienttest", "engine"}

// exports holds the top-level names of a module. It reads only syntax, so it counts a selector such as ring.Merge as a
// use of Merge in every package that is called ring.
type exports struct {
	declared map[string]bool // as "internal/cluster/ring.Merge", for the public packages that are not supported
	needed   map[string]bool // as "ring.Merge"
}

func readExports(dir string) (*exports, error) {
	e := &exports{declared: map[string]bool{}, needed: map[string]bool{}}
	return e, filepath.WalkDir(dir, func(file string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(file, ".go") {
			return err
		}
		f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		if !strings.HasSuffix(f.Name.Name, "_test") {
			e.noteSelectors(f)
		}
		pkg, err := filepath.Rel(dir, filepath.Dir(file))
		pkg = filepath.ToSlash(pkg)
		public := f.Name.Name != "main" && !strings.Contains("/"+pkg+"/", "/internal/")
		if public && !slices.Contains(supported, pkg) && !strings.HasSuffix(file, "_test.go") && !ast.IsGenerated(f) {
			e.noteDeclarations(pkg, f)
		}
		return err
	})
}

func (e *exports) noteSelectors(f *ast.File) {
	for n := range ast.Preorder(f) {
		if selector, ok := n.(*ast.SelectorExpr); ok {
			if x, ok := selector.X.(*ast.Ident); ok {
				e.needed[x.Name+"."+selector.Sel.Name] = true
			}
		}
	}
}

// noteDeclarations notes the exported names of a file. A type in an exported signature or field counts as needed,
// because callers can use its values without naming it.
func (e *exports) noteDeclarations(pkg string, f *ast.File) {
	ast.FileExports(f)
	needs := func(part ast.Node) {
		for n := range ast.Preorder(part) {
			if name, ok := n.(*ast.Ident); ok {
				e.needed[path.Base(pkg)+"."+name.Name] = true
			}
		}
	}
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Recv == nil {
				e.declared[pkg+"."+n.Name.Name] = true
			}
			needs(n.Type)
		case *ast.TypeSpec:
			e.declared[pkg+"."+n.Name.Name] = true
			needs(n.Type)
		case *ast.ValueSpec:
			for _, name := range n.Names {
				e.declared[pkg+"."+name.Name] = true
			}
		default:
			return true
		}
		return false
	})
}

// checkExports refuses new exported names that no other package needs, because a release would have to keep them.
func checkExports(oldDir, newDir string) error {
	old, oldErr := readExports(oldDir)
	current, err := readExports(newDir)
	if err := errors.Join(oldErr, err); err != nil {
		return err
	}
	var unneeded []error
	for _, name := range slices.Sorted(maps.Keys(current.declared)) {
		if !old.declared[name] && !current.needed[path.Base(name)] {
			unneeded = append(unneeded, fmt.Errorf("%s is new, and no other package uses it: unexport it", name))
		}
	}
	return errors.Join(unneeded...)
}
