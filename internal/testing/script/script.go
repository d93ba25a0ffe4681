// Package script runs text scripts as tests.
//
// A script contains commands, each followed by its expected output:
//
//	Lines without a prefix are comments.
//
//	> command argument ...
//	| optional lines of input, which the command gets as its last argument
//	  output, indented by two spaces
//
// Run the test with -rewrite to write the actual output to the scripts.
package script

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "write the actual output to testdata")

// Updating reports whether the test runs with -rewrite. Tests of other files in
// testdata use it too.
func Updating() bool { return *rewrite }

// Run runs each script that matches pattern in a subtest. start is called once for
// each script. It returns the function that runs one command and returns its output.
func Run(t *testing.T, pattern string, start func(t *testing.T) func(args []string) string) {
	t.Helper()
	RunInside(t, pattern, func(t *testing.T, play func(func(args []string) string)) { play(start(t)) })
}

// RunInside is Run for scripts that have to run inside of something else, such as
// synctest.Test. test calls play once with the function that runs one command.
func RunInside(t *testing.T, pattern string, test func(t *testing.T, play func(command func(args []string) string))) {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("no scripts match %s: %v", pattern, err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			want, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			got := ""
			test(t, func(command func(args []string) string) { got = run(string(want), command) })
			if got == string(want) {
				return
			}
			if !*rewrite {
				t.Fatalf("%s has a different output (-rewrite accepts it):\n%s", file, differences(got, string(want)))
			}
			if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// run returns the script with the output of its commands.
func run(text string, command func(args []string) string) string {
	var out strings.Builder
	lines := slices.Collect(strings.Lines(text))
	for len(lines) > 0 {
		line := lines[0]
		lines = lines[1:]
		out.WriteString(line)
		rest, ok := strings.CutPrefix(line, "> ")
		if !ok {
			continue
		}
		args, input := strings.Fields(rest), ""
		for len(lines) > 0 && strings.HasPrefix(lines[0], "|") {
			out.WriteString(lines[0])
			input += strings.TrimPrefix(strings.TrimPrefix(lines[0], "|"), " ")
			lines = lines[1:]
		}
		if input != "" {
			args = append(args, strings.TrimSuffix(input, "\n"))
		}
		for l := range strings.Lines(command(args)) {
			if l = strings.TrimRight(l, "\n"); l != "" {
				fmt.Fprintf(&out, "  %s\n", l)
			}
		}
		for len(lines) > 0 && strings.HasPrefix(lines[0], "  ") {
			lines = lines[1:]
		}
	}
	return out.String()
}

// differences lists the commands whose output differs between two versions of a script. The versions have the same
// commands, because run copies them.
func differences(got, want string) string {
	var out strings.Builder
	gotParts, wantParts := strings.Split("\n"+got, "\n> "), strings.Split("\n"+want, "\n> ")
	for i := range min(len(gotParts), len(wantParts)) {
		if gotParts[i] != wantParts[i] {
			fmt.Fprintf(&out, "got:\n> %s\nwant:\n> %s\n", gotParts[i], wantParts[i])
		}
	}
	return out.String()
}
