package cli

import (
	"github.com/spf13/cobra"
)

// AddShardSizeFlag adds --shard-size, which [GivenShardSize] reads.
func AddShardSizeFlag(c *cobra.Command) {
	c.Flags().Int("shard-size", 0, "the tenant's shuffle shard size; 0 is the whole ring (default: the current size)")
}

// GivenShardSize returns the value of --shard-size; nil if it is not given.
func GivenShardSize(c *cobra.Command) (*int, error) {
	size, err := c.Flags().GetInt("shard-size")
	switch {
	case err != nil || !c.Flags().Changed("shard-size"):
		return nil, err
	case size < 0:
		return nil, UsageError("invalid --shard-size %d: use a number of instances", size)
	}
	return &size, nil
}
