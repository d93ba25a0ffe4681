package docs_test

import (
	"context"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/command"
)

// TestEveryCommandIsInTheManual looks for an example of each command of ringctl in the README and the manual.
func TestEveryCommandIsInTheManual(t *testing.T) {
	demo := &cobra.Command{Use: "demo", Run: func(*cobra.Command, []string) {}} // also leads to the tree of commands
	command.Run(t.Context(), command.Env{Args: []string{"--version"}, Stdout: io.Discard, Stderr: io.Discard,
		Extra: []*cobra.Command{demo}, Top: func(context.Context, command.Top) error { return nil }})
	shown := map[*cobra.Command]bool{}
	for path, text := range documents(t) {
		if strings.HasPrefix(path, "..") && filepath.ToSlash(path) != "../README.md" {
			continue
		}
		for _, e := range examples(text) {
			if c, _, err := demo.Root().Find(e.words[1:]); err == nil && e.words[0] == "ringctl" {
				shown[c] = true
			}
		}
	}
	var visit func(*cobra.Command)
	visit = func(c *cobra.Command) {
		if !c.IsAvailableCommand() {
			return
		}
		if !c.HasAvailableSubCommands() && !shown[c] {
			t.Errorf("got no example of %q in the manual, want one", c.CommandPath())
		}
		for _, sub := range c.Commands() {
			visit(sub)
		}
	}
	visit(demo.Root())
}
