package command

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/testing/script"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func testEnv(args ...string) (Env, *bytes.Buffer, *bytes.Buffer) {
	var out, errs bytes.Buffer
	return Env{Args: args, Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs, Getenv: func(string) string { return "" },
		Top: func(context.Context, Top) error { return nil }}, &out, &errs
}

// each calls f for every command of the tree.
func each(c *cobra.Command, f func(*cobra.Command)) {
	f(c)
	for _, sub := range c.Commands() {
		if sub.Name() != "help" {
			each(sub, f)
		}
	}
}

// TestHelp compares the help of every command with testdata/help; -rewrite writes them.
func TestHelp(t *testing.T) {
	testsize.NotShort(t)
	env, _, _ := testEnv()
	var paths [][]string
	each(newRootCommand(cli.NewFactory(env)),
		func(c *cobra.Command) { paths = append(paths, strings.Fields(c.CommandPath())[1:]) })
	for _, path := range paths {
		env, out, _ := testEnv(append(path, "--help")...)
		if code := Run(t.Context(), env); code != 0 {
			t.Fatalf("%v --help: exit code %d", path, code)
		}
		file := filepath.Join("testdata", "help", strings.Join(append([]string{"ringctl"}, path...), "-")+".txt")
		if script.Updating() {
			if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(file, out.Bytes(), 0o644); err != nil {
				t.Fatal(err)
			}
			continue
		}
		want, err := os.ReadFile(file)
		if err != nil || string(want) != out.String() {
			t.Errorf("help of %v changed (go test ./cmd/ringctl/command -rewrite writes it): %v\n%s", path, err, out)
		}
	}
	files, err := filepath.Glob("testdata/help/*.txt")
	if err != nil || len(files) != len(paths) {
		t.Errorf("%d files for %d commands: %v", len(files), len(paths), err)
	}
}

// TestHelpHasExamples checks that every command has a short description and an example.
func TestHelpHasExamples(t *testing.T) {
	env, _, _ := testEnv()
	each(newRootCommand(cli.NewFactory(env)), func(c *cobra.Command) {
		if c.Short == "" || c.Runnable() && c.Example == "" && !c.HasSubCommands() {
			t.Errorf("%s has no example", c.CommandPath())
		}
		if strings.HasSuffix(c.Short, ".") {
			t.Errorf("%s: the short text is a title, not a sentence", c.CommandPath())
		}
	})
}

// TestEveryFlagHasATopic checks that `ringctl help TOPIC` shows each flag of all commands, in exactly one topic.
func TestEveryFlagHasATopic(t *testing.T) {
	var pages strings.Builder
	for _, topic := range topics(false) {
		env, out, errs := testEnv("help", topic.name)
		if code := Run(t.Context(), env); code != 0 {
			t.Fatalf("help %s: got exit code %d, want 0\n%s", topic.name, code, errs)
		}
		_, flags, _ := strings.Cut(out.String(), "\nFlags:")
		pages.WriteString(flags)
	}
	env, _, _ := testEnv()
	newRootCommand(cli.NewFactory(env)).PersistentFlags().VisitAll(func(f *pflag.Flag) {
		listed := regexp.MustCompile(`(?m)^ +(-\w, )?--`+f.Name+` `).FindAllString(pages.String(), -1)
		if !f.Hidden && len(listed) != 1 {
			t.Errorf("--%s is in %d topics, want 1; see topics.go", f.Name, len(listed))
		}
	})
}

// TestExitCodes checks the documented exit codes.
func TestExitCodes(t *testing.T) {
	want := "ok 0, no 1, usage 2, no-view 3, not-found 4, refused 5, confirmation-needed 6, timeout 7, not-converged 8, interrupted 130"
	want += ", output 9, partly-applied 10"
	var got []string
	for _, c := range model.Codes() {
		got = append(got, fmt.Sprintf("%s %d", c, c.Exit()))
	}
	if s := strings.Join(got, ", "); s != want {
		t.Errorf("got  %s\nwant %s", s, want)
	}
	for code, err := range map[int]error{
		0:   nil,
		1:   &model.Error{Code: model.CodeNo, Err: fmt.Errorf("x")},
		2:   fmt.Errorf("bad flag"),
		5:   fmt.Errorf("wrapped: %w", &model.Error{Code: model.CodeRefused, Err: fmt.Errorf("x")}),
		7:   context.DeadlineExceeded,
		130: context.Canceled,
	} {
		env, _, _ := testEnv()
		if got := cli.NewFactory(env).Out.ExitCode(t.Context(), err); got != code {
			t.Errorf("%v: exit code %d, want %d", err, got, code)
		}
	}
}

// TestColors checks the precedence of flag, environment and terminal.
func TestColors(t *testing.T) {
	cases := []struct {
		flag     string
		env      map[string]string
		terminal bool
		want     bool
	}{
		{"auto", nil, true, true},
		{"auto", nil, false, false},
		{"auto", map[string]string{"NO_COLOR": "1"}, true, false},
		{"auto", map[string]string{"TERM": "dumb"}, true, false},
		{"auto", map[string]string{"CLICOLOR_FORCE": "1"}, false, true},
		{"auto", map[string]string{"CLICOLOR_FORCE": "0"}, false, false},
		{"auto", map[string]string{"CLICOLOR_FORCE": "1", "NO_COLOR": "1"}, true, false},
		{"always", map[string]string{"NO_COLOR": "1"}, false, true},
		{"never", nil, true, false},
	}
	for _, c := range cases {
		env, out, _ := testEnv("doctor", "--list", "--color", c.flag)
		env.Getenv, env.StdoutTerminal = func(k string) string { return c.env[k] }, c.terminal
		Run(t.Context(), env)
		if got := strings.Contains(out.String(), "\x1b["); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

// TestPrompts checks which input confirms a change.
func TestPrompts(t *testing.T) {
	moderate := &client.Plan{Action: client.Forget, Ring: "ingester", Danger: client.Moderate, Steps: []client.Step{{ID: "i-1"}}}
	severe := &client.Plan{Action: client.Forget, Ring: "ingester", Danger: client.Severe, Confirm: "i-1", Steps: []client.Step{{ID: "i-1"}}}
	cases := []struct {
		plan   *client.Plan
		typed  string
		accept bool
	}{
		{moderate, "y\n", true}, {moderate, "YES\n", true}, {moderate, "\n", false}, {moderate, "", false}, {moderate, "n\n", false},
		{severe, "i-1\n", true}, {severe, "y\n", false}, {severe, "i-2\n", false},
	}
	for _, c := range cases {
		env, _, _ := testEnv()
		env.Stdin, env.StdinTerminal = strings.NewReader(c.typed), true
		o := cli.ConfirmOptions{Factory: cli.NewFactory(env)}
		err := o.AskToConfirm(t.Context(), c.plan)
		if (err == nil) != c.accept || err != nil && model.CodeOf(err) != model.CodeConfirm {
			t.Errorf("%s, typed %q: %v", c.plan.Danger, c.typed, err)
		}
	}
}
