package command

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func TestSuggestions(t *testing.T) {
	for line, want := range map[string]string{
		"get ingesters":           "ringctl members ingesters?",
		"ls":                      "ringctl members?",
		"get pods -n tempo":       "ringctl members?",
		"get nodes":               "ringctl members --gossip?",
		"get trace 2f3e":          "ringctl traces get 2f3e?",
		"describe pod/ingester-0": "ringctl explain member ingester-0?",
		"describe partition 3":    "ringctl explain partition 3?",
		"delete pod a;b":          "ringctl forget 'a;b' --dry-run?",
		"logs ingester-0":         "ringctl watch",
		"traces ls":               "ringctl traces search?",
		"context current-context": "ringctl context list?",
		"rollout status sts/a":    "ringctl wait --for=healthy?",
		"stauts":                  "did you mean status?",
		"-n tempo status":         "did you mean --kube?",
		"status --json":           "did you mean -o json?",
		"status --yes":            "ringctl status needs no confirmation",
		"members --ring ingester": "the ring is an argument here: ringctl members [RING]",
		"forget x --dryrun":       "did you mean --dry-run?",
		"forget x --forc":         "unknown flag: --forc\n",
		"watch --for 7":           "such as 90s, 1h30m, 7d or 2w",
	} {
		env, _, stderr := testEnv(strings.Fields(line)...)
		if code := Run(t.Context(), env); code != 2 || !strings.Contains(stderr.String(), want) {
			t.Errorf("%s: got exit code %d and %q, want 2 and %q", line, code, stderr, want)
		}
		if _, command, ok := strings.Cut(want, "ringctl "); ok && strings.HasSuffix(command, "?") {
			parses(t, line, strings.TrimSuffix(command, "?"))
		}
	}
	for _, group := range synonyms {
		for words, command := range group {
			parses(t, words, command)
		}
	}
}

// TestSpellingSuggestsNothingDestructive leaves out each letter of each such command.
func TestSpellingSuggestsNothingDestructive(t *testing.T) {
	testsize.OnlyLong(t)
	env, _, _ := testEnv()
	checked := 0
	each(newRootCommand(cli.NewFactory(env)), func(c *cobra.Command) {
		for i := 0; destructive(c) && i < len(c.Name()); i++ {
			typo := c.Name()[:i] + c.Name()[i+1:]
			env, _, stderr := testEnv(append(strings.Fields(c.Parent().CommandPath())[1:], typo)...)
			Run(t.Context(), env)
			_, hint, _ := strings.Cut(stderr.String(), "did you mean")
			if checked++; cli.Among(strings.NewReplacer(",", "", "?", "").Replace(hint), c.Name()) {
				t.Errorf("%s: got %q, want no suggestion of %s", typo, stderr, c.CommandPath())
			}
		}
	})
	if checked < 80 {
		t.Errorf("got %d typos, want at least 80", checked)
	}
}
