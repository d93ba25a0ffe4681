package main

import (
	"cmp"
	"errors"
	"fmt"
	"go/types"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// api holds the public packages of a module, and the packages of the module that they import, by path.
type api map[string]*types.Package

func loadAPI(dir string, public []string) (_ api, paths []string, _ error) {
	const imports = packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedModule
	roots, err := load(&packages.Config{Dir: dir, Mode: imports}, public...)
	if err != nil {
		return nil, nil, err
	}
	var own []string
	for p := range packages.Postorder(roots) {
		if p.Module != nil && p.Module.Main {
			own = append(own, p.PkgPath)
		}
	}
	all, err := load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedTypes}, own...)
	libraries := api{}
	for _, p := range all {
		if p.Name != "main" {
			libraries[p.PkgPath] = p.Types
		}
	}
	for _, p := range roots {
		paths = append(paths, p.PkgPath)
	}
	return libraries, paths, err
}

// checkAPI compares some packages, which are named as in "./client".
func checkAPI(oldDir, newDir string, public []string) error {
	old, paths, oldErr := loadAPI(oldDir, public)
	current, _, err := loadAPI(newDir, public)
	if err := errors.Join(oldErr, err); err != nil {
		return err
	}
	var breaks []error
	c := comparison{old, current}
	for _, path := range paths {
		if current[path] == nil {
			breaks = append(breaks, fmt.Errorf("%s: removed", path))
			continue
		}
		for _, message := range append(c.breaks(old[path], current[path]), c.breaksOfMovedTypes(old[path])...) {
			breaks = append(breaks, fmt.Errorf("%s: %s", path, message))
		}
	}
	return errors.Join(breaks...)
}

// comparison holds both versions of a module.
type comparison struct{ old, current api }

// breaks returns the incompatible changes between two packages.
func (c comparison) breaks(old, current *types.Package) (messages []string) {
	for _, change := range apidiff.Changes(old, current).Changes {
		if !change.Compatible && !c.harmless(old.Path(), current.Path(), change.Message) {
			messages = append(messages, change.Message)
		}
	}
	return messages
}

// breaksOfMovedTypes compares each type that is an alias with the type of its name in the package
// that declares it. apidiff does not follow it there.
func (c comparison) breaksOfMovedTypes(old *types.Package) (messages []string) {
	for _, name := range old.Scope().Names() {
		was, isType := old.Scope().Lookup(name).(*types.TypeName)
		now := c.current[old.Path()].Scope().Lookup(name)
		if !isType || !was.Exported() || now == nil {
			continue
		}
		named, ok := types.Unalias(now.Type()).(*types.Named)
		if !ok || named.Obj().Pkg() == now.Pkg() {
			continue
		}
		from := old
		if target, ok := types.Unalias(was.Type()).(*types.Named); ok {
			from = target.Obj().Pkg()
		}
		subject := regexp.MustCompile(`^[^:]*\b` + name + `\b`)
		for _, message := range c.breaks(from, named.Obj().Pkg()) {
			if subject.MatchString(message) {
				messages = append(messages, message)
			}
		}
	}
	return messages
}

var (
	changedType = regexp.MustCompile(`: changed from (.*) to (.*)`)
	typeName    = regexp.MustCompile(`(?:([\w./-]+)\.)?(\w+)`)
)

// harmless reports whether a changed type has only moved to another package, leaving an alias, or is
// an unnamed struct with further fields. Sections of the configuration are such structs.
func (c comparison) harmless(oldPath, path, message string) bool {
	m := changedType.FindStringSubmatch(message)
	if m == nil {
		return false
	}
	// The old text may name an alias that is gone, so the old version resolves it first.
	old, current := c.current.resolve(oldPath, c.old.resolve(oldPath, m[1])), c.current.resolve(path, m[2])
	if !strings.HasPrefix(old, "struct{") {
		return old == current
	}
	kept := fieldsOf(current)
	return !slices.ContainsFunc(fieldsOf(old), func(f string) bool { return !slices.Contains(kept, f) })
}

var structPart = regexp.MustCompile(`[^{};]*\{|\}|[^{};]+`)

// fieldsOf returns the fields in the text of a struct, each after the structs that enclose it.
func fieldsOf(text string) (fields []string) {
	var outer []string
	for _, part := range structPart.FindAllString(text, -1) {
		switch part = strings.TrimSpace(part); {
		case part == "}":
			outer = outer[:len(outer)-1]
		case strings.HasSuffix(part, "{"):
			outer = append(outer, part)
		default:
			fields = append(fields, strings.Join(outer, "")+part)
		}
	}
	return fields
}

// resolve replaces the aliases in the text of a type, as it is written in a package.
func (a api) resolve(path, text string) string {
	return typeName.ReplaceAllStringFunc(text, func(name string) string {
		m := typeName.FindStringSubmatch(name)
		if found := a.find(cmp.Or(m[1], path), m[2]); found != nil {
			return types.Unalias(found.Type()).String()
		}
		return name
	})
}

// find returns a name of a package, or nil. A package that is not public may have moved to another folder.
func (a api) find(path, name string) types.Object {
	if a[path] != nil {
		return a[path].Scope().Lookup(name)
	}
	for _, other := range slices.Sorted(maps.Keys(a)) {
		if filepath.Base(other) == filepath.Base(path) && sameModule(other, path) {
			return a[other].Scope().Lookup(name)
		}
	}
	return nil
}

// sameModule reports whether two import paths begin with the same host and owner.
func sameModule(a, b string) bool {
	partsA, partsB := strings.Split(a, "/"), strings.Split(b, "/")
	return len(partsA) > 1 && len(partsB) > 1 && slices.Equal(partsA[:2], partsB[:2])
}
