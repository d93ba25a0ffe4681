package cli

import (
	"github.com/spf13/cobra"
)

// AddHolderFlag adds the flag of commands that take a lease.
func AddHolderFlag(c *cobra.Command, holder *string) {
	c.Flags().StringVar(holder, "holder", "", "`name` of the lease holder (default: USER@HOST)")
}

// AddStrictFlag adds the flag of commands that check a stop.
func AddStrictFlag(c *cobra.Command, strict *bool) {
	c.Flags().BoolVar(strict, "strict", false,
		"also refuse if a setting lets queries miss data or background work would pause")
}
