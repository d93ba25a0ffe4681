// Package show has the commands that show the state of a cluster: once, after each change, in the dashboard, or as
// metrics.
package show

import (
	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
)

// Commands returns the commands that print the state of a cluster.
func Commands(f *cli.Factory) []*cobra.Command {
	return []*cobra.Command{
		newStatusCommand(f),
		newProcessesCommand(f),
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
