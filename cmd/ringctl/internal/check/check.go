// Package check has the commands that judge a cluster without changing its rings: doctor, explain, simulate, can-stop
// and wait.
package check

import (
	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
)

// Commands returns the commands of this group. unknownCommand rejects a word that names no subcommand.
func Commands(f *cli.Factory, unknownCommand cobra.PositionalArgs) []*cobra.Command {
	return []*cobra.Command{
		newDoctorCommand(f),
		newExplainCommand(f, unknownCommand),
		newSimulateCommand(f),
		newCanStopCommand(f),
		newWaitCommand(f),
	}
}
