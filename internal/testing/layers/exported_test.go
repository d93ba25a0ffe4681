package layers

import (
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// exportedAPI holds the five public packages, compiled.
type exportedAPI struct {
	public  []*types.Package
	aliased map[*types.TypeName]bool // internal types that a public package has an alias for
}

func isInternal(p *types.Package) bool {
	return p != nil && strings.HasPrefix(p.Path(), module) && strings.Contains(p.Path()+"/", "/internal/")
}

func loadExportedAPI(t *testing.T) *exportedAPI {
	t.Helper()
	const format = "{{.ImportPath}} {{.Export}}"
	args := []string{"list", "-export", "-f", format}
	for _, name := range public {
		args = append(args, module+name)
	}
	out, err := exec.CommandContext(t.Context(), "go", args...).Output()
	if err != nil {
		t.Fatal("go list:", err)
	}
	files := map[string]string{}
	for line := range strings.Lines(string(out)) {
		if path, file, _ := strings.Cut(strings.TrimSpace(line), " "); file != "" {
			files[path] = file
		}
	}
	a := &exportedAPI{aliased: map[*types.TypeName]bool{}}
	packages := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(files[path])
	})
	for _, path := range slices.Sorted(maps.Keys(files)) {
		p, err := packages.Import(path)
		if err != nil {
			t.Fatal(err)
		}
		a.public = append(a.public, p)
		for _, name := range p.Scope().Names() {
			alias, _ := p.Scope().Lookup(name).(*types.TypeName)
			if alias == nil || !alias.Exported() || !alias.IsAlias() {
				continue
			}
			if named, ok := types.Unalias(alias.Type()).(*types.Named); ok {
				a.aliased[named.Obj()] = true
			}
		}
	}
	return a
}

// parts returns the types that a type is made of, and its exported fields and methods. It does not look into named
// types, which are checked where they are declared.
func parts(x types.Type) (inner []types.Type, members []types.Object) {
	switch x := types.Unalias(x).(type) {
	case *types.Map:
		inner = []types.Type{x.Key(), x.Elem()}
	case interface{ Elem() types.Type }:
		inner = []types.Type{x.Elem()}
	case *types.Named:
		inner = slices.Collect(x.TypeArgs().Types())
	case *types.Signature:
		for _, v := range slices.AppendSeq(slices.Collect(x.Params().Variables()), x.Results().Variables()) {
			inner = append(inner, v.Type())
		}
	case *types.Struct:
		for f := range x.Fields() {
			members = append(members, f)
		}
	case *types.Interface:
		for m := range x.Methods() {
			members = append(members, m)
		}
	}
	return inner, members
}

// check reports the internal types without an alias in the type of a name or of one of its members.
func (a *exportedAPI) check(t *testing.T, name string, o types.Object) {
	t.Helper()
	if !o.Exported() || o.Pkg() == nil || !strings.HasPrefix(o.Pkg().Path(), module) {
		return
	}
	todo := []types.Type{o.Type()}
	_, isType := o.(*types.TypeName)
	if named, ok := types.Unalias(o.Type()).(*types.Named); ok && isType {
		todo = []types.Type{named.Underlying()}
		for m := range named.Methods() {
			a.check(t, name+"."+m.Name(), m)
		}
	}
	for ; len(todo) > 0; todo = todo[1:] {
		named, ok := types.Unalias(todo[0]).(*types.Named)
		if ok && isInternal(named.Obj().Pkg()) && !a.aliased[named.Obj()] {
			t.Errorf("%s has the internal type %s: export an alias of it", name, named)
		}
		inner, members := parts(todo[0])
		todo = append(todo, inner...)
		for _, m := range members {
			a.check(t, name+"."+m.Name(), m)
		}
	}
}

// Programs outside this module cannot name internal types, so they could not use such a function or field.
func TestExportedNamesHaveNoInternalTypes(t *testing.T) {
	testsize.OnlyLong(t)
	a := loadExportedAPI(t)
	if len(a.public) != len(public) {
		t.Fatalf("got %d public packages, want %d", len(a.public), len(public))
	}
	for _, p := range a.public {
		for _, name := range p.Scope().Names() {
			a.check(t, strings.TrimPrefix(p.Path(), module)+"."+name, p.Scope().Lookup(name))
		}
	}
}
