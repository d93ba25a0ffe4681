package command

import "github.com/spf13/cobra"

// changeCommands returns the commands of this group.
func changeCommands(f *factory) []*cobra.Command {
	return []*cobra.Command{
		newForgetCommand(f),
		newDrainInstanceCommand(f),
		newRebalanceCommand(f),
		newPartitionCommand(f),
		newRolloutCommand(f),
		newPlanCommand(f),
	}
}
