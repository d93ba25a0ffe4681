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
	var names, inherited []string
	each(newRootCommand(newFactory(env)), func(c *cobra.Command) {
		names = append(names, c.CommandPath())
		addTo := func(list *[]string) func(*pflag.Flag) {
			return func(f *pflag.Flag) {
				*list = append(*list, c.CommandPath()+" --"+f.Name)
				if f.Shorthand != "" {
					*list = append(*list, c.CommandPath()+" --"+f.Name+" -"+f.Shorthand)
				}
			}
		}
		c.LocalFlags().VisitAll(addTo(&names))
		c.InheritedFlags().VisitAll(addTo(&inherited)) // a flag may move up to all commands
	})
	for _, code := range model.Codes() {
		names = append(names, fmt.Sprintf("exit code %d: %v", code.Exit(), code))
	}
	released.Check(t, "ringctl-commands", names, inherited...)
}
