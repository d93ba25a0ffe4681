package docs_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/command"
	"github.com/ringctl/ringctl/internal/testing/testbin"
)

// example is a command in a document.
type example struct {
	words  []string // never empty
	inline bool     // in a sentence, where arguments and values may be left out
}

var (
	indented   = regexp.MustCompile(`(?m)^ {4}(.*)`)
	inlineCode = regexp.MustCompile("`([^`]+)`")
	shellWord  = regexp.MustCompile(`(?:'[^']*'|"[^"]*"|[^\s;])+|;| {3,}`)
	notProgram = regexp.MustCompile(`^(\$|do|then|if|until|sudo|[A-Z_]+=.*)$`)
	unquote    = strings.NewReplacer(`'`, "", `"`, "")
)

// examples returns the commands in fenced blocks, indented blocks and sentences.
func examples(text string) (all []example) {
	for _, m := range block.FindAllStringSubmatch(text, -1) {
		prompted := strings.HasPrefix(m[2], "$ ") // the other lines are output
		for line := range strings.Lines(strings.ReplaceAll(m[2], "\\\n", "")) {
			if slices.Contains([]string{"console", "sh", "bash"}, m[1]) && (!prompted || line[0] == '$') {
				all = append(all, splitLine(line, false)...)
			}
		}
	}
	text = block.ReplaceAllString(text, "")
	for _, m := range indented.FindAllStringSubmatch(text, -1) {
		all = append(all, splitLine(m[1], false)...)
	}
	for _, m := range inlineCode.FindAllStringSubmatch(text, -1) {
		all = append(all, splitLine(strings.Join(strings.Fields(m[1]), " "), true)...)
	}
	return all
}

// splitLine returns the commands of a line, up to a comment or an explanation after a wide gap.
func splitLine(line string, inline bool) (all []example) {
	starts := true
	for _, word := range shellWord.FindAllString(strings.TrimSpace(line), -1) {
		switch {
		case word[0] == '#' || word[0] == ' ':
			return all
		case strings.ContainsAny(word[:1], `|&;<>\`), strings.HasPrefix(word, "2>"):
			starts = true
		case !starts:
			all[len(all)-1].words = append(all[len(all)-1].words, unquote.Replace(word))
		case !notProgram.MatchString(word):
			all, starts = append(all, example{[]string{word}, inline}), false
		}
	}
	return all
}

// check returns why the program would refuse the command. Programs of other projects are not checked.
func (e example) check(t *testing.T) error {
	switch args := e.words[1:]; strings.TrimPrefix(e.words[0], "bin/") {
	case "ringctl":
		return parseRingctl(t, args, e.inline)
	case "tempod":
		return runTempod(t, args)
	case "make":
		return runAtTop("make", append([]string{"--dry-run"}, args...)...)
	case "go", "helm":
		return findPaths(args)
	case "curl":
		return findRoutes(args)
	}
	return nil
}

func runAtTop(program string, args ...string) error {
	cmd := exec.Command(program, args...)
	cmd.Dir = ".."
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

// parseRingctl checks the command, its flags and its arguments with ringctl's own parser.
func parseRingctl(t *testing.T, args []string, inline bool) error {
	if len(args) == 0 || args[0] == "COMMAND" {
		return nil
	}
	if args[0] == "demo" && len(args) > 1 && args[1][0] == '-' { // its flags are in package main
		return runAtTop(testbin.Path(t, "ringctl"), slices.Concat([]string{"demo", "--help"}, args[1:])...)
	}
	demo := &cobra.Command{Use: "demo"} // also leads to the tree of commands
	command.Run(t.Context(), command.Env{Args: []string{"--version"}, Stdout: io.Discard, Stderr: io.Discard,
		Extra: []*cobra.Command{demo}, Top: func(context.Context, command.Top) error { return nil }})
	c, rest, err := demo.Root().Find(args)
	if err != nil {
		return err
	}
	c.InitDefaultHelpFlag()
	err = cmp.Or(c.ParseFlags(rest), c.ValidateArgs(c.Flags().Args()), c.ValidateFlagGroups())
	if inline && err != nil && leftOut.MatchString(err.Error()) {
		return nil
	}
	return err
}

var leftOut = regexp.MustCompile(`^(missing argument|flag needs an argument|invalid argument "[A-Z]+")`)

// runTempod runs tempod until it has checked its configuration, with an empty file for the reader's.
func runTempod(t *testing.T, args []string) error {
	switch {
	case len(args) > 0 && args[0] == "ready": // its output
		return nil
	case len(args) > 0 && args[0] == "certs":
		return runAtTop(testbin.Path(t, "tempod"), "certs", t.TempDir())
	case slices.Contains(args, "--config.migrate"): // it refuses --config.verify
		return runAtTop(testbin.Path(t, "tempod"), append(args, "--config.file="+os.DevNull)...)
	case len(args) == 0 || !slices.Contains([]string{"migrate", "backup", "restore"}, args[0]):
		args = slices.Concat([]string{"--config.verify"}, args, []string{"--health=false"})
	}
	_, err := testbin.Verify(t, "", args...)
	return err
}

// findPaths checks the arguments that name a folder of the repository.
func findPaths(args []string) (err error) {
	for _, arg := range args {
		if strings.HasPrefix(arg, "./") || strings.HasPrefix(arg, "deploy/") {
			_, missing := os.Stat(filepath.Join("..", strings.TrimSuffix(arg, "...")))
			err = errors.Join(err, missing)
		}
	}
	return err
}

// findRoutes checks the URLs of tempod's HTTP port against the OpenAPI document.
func findRoutes(args []string) error {
	api, err := os.ReadFile("reference/openapi.yaml")
	routes := http.NewServeMux()
	for _, m := range regexp.MustCompile(`(?m)^  (/.+):$`).FindAllSubmatch(api, -1) {
		routes.Handle(string(m[1]), http.NotFoundHandler())
	}
	for _, m := range regexp.MustCompile(`:3200(/[^? ]+)`).FindAllStringSubmatch(strings.Join(args, " "), -1) {
		if _, pattern := routes.Handler(&http.Request{URL: &url.URL{Path: m[1]}}); pattern == "" {
			err = errors.Join(err, fmt.Errorf("tempod has no route %s", m[1]))
		}
	}
	return err
}

func TestCommandsAreUnderstood(t *testing.T) {
	for path, text := range documents(t) {
		for _, e := range examples(text) {
			if err := e.check(t); err != nil {
				t.Errorf("%s: %s: %v", path, strings.Join(e.words, " "), err)
			}
		}
	}
}

func TestWrongCommandsAreFound(t *testing.T) {
	for _, text := range []string{
		"```console\n$ ringctl nosuch\n```",
		"```sh\ntrue && ringctl partition nosuch 3\n```",
		"```sh\nfor i in 1 2; do\n  A=$i tempod --target nosuch &\ndone\n```",
		"    ringctl drain",
		"    ringctl status extra",
		"    ringctl status --keys --all-views",
		"Run `ringctl status --nosuch`, then wait.",
		"`ringctl demo --nosuch`",
		"`ringctl --timeout soon status`",
		"`make nosuch`",
		"`go run ./bench/nosuch`",
		"`curl localhost:3200/api/nosuch`",
	} {
		if !slices.ContainsFunc(examples(text), func(e example) bool { return e.check(t) != nil }) {
			t.Errorf("got no error, want one for:\n%s", text)
		}
	}
}
