package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"
)

// maxColumns bounds a line. A tab counts as one column.
const maxColumns = 120

// checkLines checks the Go lines that a commit does not have in any file. Comparing the text instead of the position
// leaves a line alone when it is only moved, indented or aligned.
func checkLines(dir, commit string) error {
	text, err := git(dir, "grep", "-h", "-e", "", commit, "--", "*.go")
	if err != nil {
		return err
	}
	old := map[string]bool{}
	for line := range strings.Lines(text) {
		old[words(line)] = true
	}
	names, err := git(dir, "ls-files", "-z", "--cached", "--others", "--exclude-standard", "*.go")
	if err != nil {
		return err
	}
	var problems []error
	for name := range strings.SplitSeq(strings.TrimSuffix(names, "\x00"), "\x00") {
		source, err := os.ReadFile(filepath.Join(dir, name))
		if err == nil {
			err = checkFile(name, string(source), old)
		}
		if !errors.Is(err, fs.ErrNotExist) { // deleted, but not yet committed
			problems = append(problems, err)
		}
	}
	return errors.Join(problems...)
}

func git(dir string, args ...string) (string, error) {
	cmd := exec.Command("git", args...)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w; the check needs a clone with its history", args[0], err)
	}
	return string(out), nil
}

// words returns a line with single spaces.
func words(line string) string { return strings.Join(strings.Fields(line), " ") }

func checkFile(name, source string, old map[string]bool) error {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil || ast.IsGenerated(file) {
		return err
	}
	lines := strings.Split(source, "\n")
	var problems []error
	isNew := func(line string) bool { return !old[words(line)] }
	report := func(first, last int, what string) {
		if slices.ContainsFunc(lines[first-1:last], isNew) {
			problems = append(problems, fmt.Errorf("%s:%d: %s", name, first, what))
		}
	}
	for i, line := range lines {
		// The spaces with which gofmt aligns a line depend on its neighbours, so they do not count.
		indent := len(line) - len(strings.TrimLeft(line, "\t"))
		if n := indent + utf8.RuneCountInString(words(line)); n > maxColumns {
			report(i+1, i+1, fmt.Sprintf("%d columns; the maximum is %d", n, maxColumns))
		}
	}
	for _, f := range findPacked(file) {
		report(positions.Position(f.from).Line, positions.Position(f.to).Line, f.text)
	}
	return errors.Join(problems...)
}
