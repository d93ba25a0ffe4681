package command

import (
	"github.com/spf13/cobra"
)

// addHolderFlag adds the flag of commands that take a lease.
func addHolderFlag(c *cobra.Command, holder *string) {
	c.Flags().StringVar(holder, "holder", "", "`name` of the lease holder (default: USER@HOST)")
}

func addStrictFlag(c *cobra.Command, strict *bool) {
	c.Flags().BoolVar(strict, "strict", false,
		"also refuse if a setting lets queries miss data or background work would pause")
}
