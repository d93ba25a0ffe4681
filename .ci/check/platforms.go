package main

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/tools/go/packages"
)

// checkPlatforms type-checks the programs and their dependencies from source, which takes a fraction
// of the time of compiling them.
func checkPlatforms(dir string, platforms []string) error {
	for _, platform := range platforms {
		system, arch, _ := strings.Cut(platform, "/")
		env := append(os.Environ(), "CGO_ENABLED=0", "GOOS="+system, "GOARCH="+arch)
		mode := packages.NeedTypes | packages.NeedSyntax | packages.NeedImports | packages.NeedDeps
		if _, err := load(&packages.Config{Dir: dir, Env: env, Mode: mode}, "./cmd/..."); err != nil {
			return fmt.Errorf("%s: %w", platform, err)
		}
	}
	return nil
}

// load returns the packages of a pattern, and the errors of these and their dependencies.
func load(cfg *packages.Config, patterns ...string) ([]*packages.Package, error) {
	all, err := packages.Load(cfg, patterns...)
	if err == nil && len(all) == 0 {
		err = fmt.Errorf("%s has no packages %s", cfg.Dir, patterns)
	}
	for p := range packages.Postorder(all) {
		for _, problem := range p.Errors {
			err = errors.Join(err, problem)
		}
	}
	return all, err
}
