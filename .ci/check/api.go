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
			if !change.Compatible && !current.onlyMoved(path, change.Message) {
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

// onlyMoved reports whether both types of a change are the same today. apidiff reports the users of a
// type that has moved to another package, although it has left an alias.
func (a api) onlyMoved(path, message string) bool {
	m := changedType.FindStringSubmatch(message)
	return m != nil && a.resolve(path, m[1]) == a.resolve(path, m[2])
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
