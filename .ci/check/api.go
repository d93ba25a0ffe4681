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

// api holds the packages of a module except its programs, by path.
type api map[string]*types.Package

func loadAPI(dir string) (api, error) {
	all, err := load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedTypes}, "./...")
	libraries := api{}
	for _, p := range all {
		if p.Name != "main" {
			libraries[p.PkgPath] = p.Types
		}
	}
	return libraries, err
}

func checkAPI(oldDir, newDir string) error {
	old, oldErr := loadAPI(oldDir)
	current, err := loadAPI(newDir)
	if err := errors.Join(oldErr, err); err != nil {
		return err
	}
	var breaks []error
	for _, path := range slices.Sorted(maps.Keys(old)) {
		if strings.Contains(path+"/", "/internal/") {
			continue
		}
		if current[path] == nil {
			breaks = append(breaks, fmt.Errorf("%s: removed", path))
			continue
		}
		for _, message := range append(current.breaks(old[path], current[path]), current.breaksOfMovedTypes(old[path])...) {
			breaks = append(breaks, fmt.Errorf("%s: %s", path, message))
		}
	}
	return errors.Join(breaks...)
}

// breaks returns the incompatible changes between two packages.
func (a api) breaks(old, current *types.Package) (messages []string) {
	for _, change := range apidiff.Changes(old, current).Changes {
		if !change.Compatible && !a.harmless(old.Path(), current.Path(), change.Message) {
			messages = append(messages, change.Message)
		}
	}
	return messages
}

// breaksOfMovedTypes compares each type that is an alias with the type of its name in the package
// that declares it. apidiff does not follow it there.
func (a api) breaksOfMovedTypes(old *types.Package) (messages []string) {
	for _, name := range old.Scope().Names() {
		was, isType := old.Scope().Lookup(name).(*types.TypeName)
		now := a[old.Path()].Scope().Lookup(name)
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
		for _, message := range a.breaks(from, named.Obj().Pkg()) {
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
func (a api) harmless(oldPath, path, message string) bool {
	m := changedType.FindStringSubmatch(message)
	if m == nil {
		return false
	}
	old, current := a.resolve(oldPath, m[1]), a.resolve(path, m[2])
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
		if p := a.find(cmp.Or(m[1], path)); p != nil && p.Scope().Lookup(m[2]) != nil {
			return types.Unalias(p.Scope().Lookup(m[2]).Type()).String()
		}
		return name
	})
}

// find returns the package of a path, or nil. An internal package may have moved to another folder below the same
// "internal", since no other module can name it.
func (a api) find(path string) *types.Package {
	root, _, internal := strings.Cut(path, "/internal/")
	if a[path] != nil || !internal {
		return a[path]
	}
	for _, other := range slices.Sorted(maps.Keys(a)) {
		if strings.HasPrefix(other, root+"/internal/") && filepath.Base(other) == filepath.Base(path) {
			return a[other]
		}
	}
	return nil
}
