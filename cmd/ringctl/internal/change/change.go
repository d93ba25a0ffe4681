// Package change has the commands that change rings, or restart their instances.
//
// Start with options.go. A change is planned, shown and confirmed, then applied and written to the audit log.
package change

import (
	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
)

// Commands returns the commands of this group.
func Commands(f *cli.Factory) []*cobra.Command {
	return []*cobra.Command{
		newForgetCommand(f),
		newDrainInstanceCommand(f),
		newRebalanceCommand(f),
		newPartitionCommand(f),
		newRolloutCommand(f),
		newPlanCommand(f),
	}
}
