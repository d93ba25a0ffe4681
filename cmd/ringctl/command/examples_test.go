package command

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/internal/check"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// words splits a command line at spaces outside of quotes, up to a pipe, a redirection or an explanation.
func words(line string) []string {
	var out []string
	var word strings.Builder
	var quote rune
	blanks := 0
	flush := func() {
		if word.Len() > 0 {
			out = append(out, word.String())
			word.Reset()
		}
	}
	for _, r := range line {
		switch {
		case quote != 0:
			if r == quote {
				quote = 0
			} else {
				word.WriteRune(r)
			}
			continue
		case r == '\'' || r == '"':
			quote = r
			continue
		case r == '|' || r == '>' || r == '&' || r == ')' || r == '`':
			flush()
			return out
		case r == ' ':
			flush()
			if blanks++; blanks > 2 {
				return out
			}
			continue
		}
		blanks = 0
		word.WriteRune(r)
	}
	flush()
	return out
}

// parses checks that a line is a command whose flags exist and have an effect.
func parses(t *testing.T, where, line string) {
	t.Helper()
	env, _, _ := testEnv()
	env.Extra = []*cobra.Command{{Use: "demo"}}
	root := newRootCommand(cli.NewFactory(env))
	c, rest, err := root.Find(words(line))
	if err != nil {
		t.Errorf("%s: %q: %v", where, line, err)
		return
	}
	if c == root && len(rest) > 0 && !strings.HasPrefix(rest[0], "-") {
		t.Errorf("%s: %q is no command", where, line)
		return
	}
	if err := c.ParseFlags(rest); err != nil && !strings.Contains(err.Error(), "help requested") {
		t.Errorf("%s: %q: %v", where, line, err)
	}
	// A sentence may name a flag without the one that it requires.
	if err := cli.CheckFlagUse(c); err != nil && !strings.Contains(err.Error(), " requires ") {
		t.Errorf("%s: %q: %v", where, line, err)
	}
}

// TestExamplesParse checks the examples in the help.
func TestExamplesParse(t *testing.T) {
	testsize.OnlyLong(t)
	env, _, _ := testEnv()
	n := 0
	each(newRootCommand(cli.NewFactory(env)), func(c *cobra.Command) {
		for _, line := range strings.Split(c.Example, "\n") {
			_, after, found := strings.Cut(line, "ringctl ")
			if found {
				parses(t, c.CommandPath(), after)
				n++
			}
		}
	})
	for _, topic := range topics(false) {
		for _, line := range strings.Split(topic.text, "\n  ringctl ")[1:] {
			line, _, _ = strings.Cut(line, "\n")
			parses(t, "help "+topic.name, line)
		}
	}
	if n < 60 {
		t.Errorf("only %d examples", n)
	}
}

var quoted = regexp.MustCompile("(?m)(?:`|^ {4}(?:[a-z].* & )?)ringctl ([^`\n]+)")

// TestManualParses checks the commands in the manual and in the repairs of the doctor.
func TestManualParses(t *testing.T) {
	testsize.NotShort(t)
	files, err := filepath.Glob("../../../docs/doctor/*.md")
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for _, file := range append(files, "../../../docs/recipes/ringctl.md") {
		raw, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range quoted.FindAllStringSubmatch(string(raw), -1) {
			if strings.HasPrefix(m[1], "COMMAND") {
				continue
			}
			parses(t, file, m[1])
			n++
		}
	}
	if n < 20 {
		t.Errorf("only %d command lines in the manual", n)
	}
	for rule, list := range check.Repairs() {
		for _, c := range list {
			if c.Command != "" {
				parses(t, rule, strings.TrimPrefix(c.Command, "ringctl "))
			}
		}
	}
}
