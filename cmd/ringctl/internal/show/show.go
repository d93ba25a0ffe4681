package command

import "github.com/spf13/cobra"

// showCommands returns the commands that print the state of a cluster.
func showCommands(f *factory) []*cobra.Command {
	return []*cobra.Command{
		newStatusCommand(f),
		newMembersCommand(f),
		newPartitionsCommand(f),
		newViewsCommand(f),
		newLookupCommand(f),
		newReplicasCommand(f),
		newGeneratorsCommand(f),
		newTenantsCommand(f),
		newWatchCommand(f),
	}
}
