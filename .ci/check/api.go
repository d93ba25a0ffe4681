package main

import (
	"cmp"
	"errors"
	"fmt"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// api holds the packages that other modules can import, by path.
type api map[string]*types.Package

func loadAPI(dir string) (api, error) {
	all, err := load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedTypes}, "./...")
	public := api{}
	for _, p := range all {
		if p.Name != "main" && !strings.Contains(p.PkgPath+"/", "/internal/") {
			public[p.PkgPath] = p.Types
		}
	}
	return public, err
}

func checkAPI(oldDir, newDir string) error {
	old, oldErr := loadAPI(oldDir)
	current, err := loadAPI(newDir)
	if err := errors.Join(oldErr, err); err != nil {
		return err
	}
	var breaks []error
	for _, path := range slices.Sorted(maps.Keys(old)) {
		if current[path] == nil {
			breaks = append(breaks, fmt.Errorf("%s: removed", path))
			continue
		}
		for _, change := range apidiff.Changes(old[path], current[path]).Changes {
			if !change.Compatible && !current.harmless(path, change.Message) {
				breaks = append(breaks, fmt.Errorf("%s: %s", path, change.Message))
			}
		}
	}
	return errors.Join(breaks...)
}

var (
	changedType = regexp.MustCompile(`: changed from (.*) to (.*)`)
	typeName    = regexp.MustCompile(`(?:([\w./-]+)\.)?(\w+)`)
)

// harmless reports whether a changed type has only moved to another package, leaving an alias, or is
// an unnamed struct with further fields. Sections of the configuration are such structs.
func (a api) harmless(path, message string) bool {
	m := changedType.FindStringSubmatch(message)
	if m == nil {
		return false
	}
	old, current := a.resolve(path, m[1]), a.resolve(path, m[2])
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
		if p := a[cmp.Or(m[1], path)]; p != nil && p.Scope().Lookup(m[2]) != nil {
			return types.Unalias(p.Scope().Lookup(m[2]).Type()).String()
		}
		return name
	})
}
