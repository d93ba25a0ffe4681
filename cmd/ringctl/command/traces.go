package command

import "github.com/spf13/cobra"

// newTracesCommand groups the commands that work on the traces of tempod or Tempo.
func newTracesCommand(*factory) *cobra.Command {
	return &cobra.Command{
		Use:   "traces",
		Short: "Search, show and move traces",
		Args:  unknownCommand,
		RunE:  func(c *cobra.Command, _ []string) error { return c.Help() },
	}
}
