package command

import (
	"fmt"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/released"
)

func TestReleasedCommands(t *testing.T) {
	env, _, _ := testEnv()
	var names []string
	each(newRootCommand(newFactory(env)), func(c *cobra.Command) {
		names = append(names, c.CommandPath())
		add := func(f *pflag.Flag) {
			names = append(names, c.CommandPath()+" --"+f.Name)
			if f.Shorthand != "" {
				names = append(names, c.CommandPath()+" --"+f.Name+" -"+f.Shorthand)
			}
		}
		c.LocalFlags().VisitAll(add)
		if !released.Freezing() { // a flag may move up to all commands
			c.InheritedFlags().VisitAll(add)
		}
	})
	for _, code := range model.Codes() {
		names = append(names, fmt.Sprintf("exit code %d: %v", code.Exit(), code))
	}
	released.Check(t, "ringctl-commands", names)
}
