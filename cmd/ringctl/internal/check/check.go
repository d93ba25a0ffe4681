package command

import "github.com/spf13/cobra"

// checkCommands returns the commands of this group. unknownCommand rejects a word that names no subcommand.
func checkCommands(f *factory, unknownCommand cobra.PositionalArgs) []*cobra.Command {
	return []*cobra.Command{
		newDoctorCommand(f),
		newExplainCommand(f, unknownCommand),
		newSimulateCommand(f),
		newCanStopCommand(f),
		newWaitCommand(f),
	}
}
