package change

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
)

func newPartitionCommand(f *cli.Factory) *cobra.Command {
	ring := ""
	c := &cobra.Command{
		Use:   "partition",
		Short: "Activate, deactivate, lock, drain or remove a partition",
		Long: `Change one partition, or remove one owner. These state changes are allowed: PENDING to ACTIVE or INACTIVE,
ACTIVE to INACTIVE, and INACTIVE to ACTIVE. The state of a locked partition cannot change. After each change ringctl
polls all nodes until they agree.`,
		Example: "  ringctl partition deactivate 3 --lock --reason 'scale down'\n  ringctl partition unlock 3\n  ringctl partition remove 3 --confirm=3\n  ringctl partition owner remove live-store-zone-a-3 --yes",
		RunE:    func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.PersistentFlags().StringVar(&ring, "ring", "", "the partition `ring`, if there are several")
	_ = c.RegisterFlagCompletionFunc("ring", func(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
		return f.NamesFromCluster(c, cli.PartitionRingNames)
	})
	c.AddCommand(
		newPartitionEditCommand(f, client.Activate, "activate", "Send new data to a partition", &ring),
		newPartitionEditCommand(f, client.Deactivate, "deactivate", "Stop sending new data to a partition; it stays readable", &ring),
		newPartitionEditCommand(f, client.Lock, "lock", "Prevent state changes of a partition", &ring),
		newPartitionEditCommand(f, client.Unlock, "unlock", "Allow state changes of a partition again", &ring),
		newPartitionEditCommand(f, client.RemovePartition, "remove", "Remove an INACTIVE partition without owners", &ring),
		newDrainCommand(f, &ring),
		newOwnerCommand(f, &ring),
	)
	return cli.WithRules(c, cli.Unused("from"))
}

// partitionOptions are the flags of the commands that change one partition or owner.
type partitionOptions struct {
	changeOptions
	client.PartitionRequest
}

func newPartitionEditCommand(f *cli.Factory, action client.Action, verb, short string, ring *string) *cobra.Command {
	o := partitionOptions{changeOptions: newChangeOptions(f), PartitionRequest: client.PartitionRequest{Action: action}}
	flag := "--yes"
	if action == client.RemovePartition {
		flag = "--confirm=3"
	}
	c := &cobra.Command{
		Use:               verb + " PARTITION",
		Short:             short,
		Example:           fmt.Sprintf("  ringctl partition %s 3 --dry-run\n  ringctl partition %s 3 %s", verb, verb, flag),
		ValidArgsFunction: f.CompletePartitions,
		RunE: func(c *cobra.Command, args []string) (err error) {
			o.Ring = *ring
			o.Partition, err = cli.ParsePartition(args[0])
			if err != nil {
				return err
			}
			return o.run(c.Context())
		},
	}
	if action == client.Activate || action == client.Deactivate {
		c.Flags().BoolVar(&o.AndLock, "lock", false, "also lock the partition's state, in the same update")
	}
	if action == client.RemovePartition {
		o.addDangerousFlags(c, "confirm the removal by the `number` of the partition")
		o.addIgnoreFlag(c)
	} else {
		o.addFlags(c)
	}
	return c
}

func newOwnerCommand(f *cli.Factory, ring *string) *cobra.Command {
	o := partitionOptions{changeOptions: newChangeOptions(f),
		PartitionRequest: client.PartitionRequest{Action: client.RemoveOwner}}
	owner := &cobra.Command{
		Use: "owner", Short: "Change the owners of partitions",
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	remove := &cobra.Command{
		Use:   "remove OWNER",
		Short: "Remove an owner whose instance is gone",
		Long: `Remove an owner from its partition. Its instance must be gone: an instance registers as an owner only when it starts, so the data
of a running one could not be read until it restarts.`,
		Example:           "  ringctl partition owner remove live-store-zone-a-3 --dry-run\n  ringctl partition owner remove live-store-zone-a-3 --yes",
		ValidArgsFunction: f.CompleteOwners,
		RunE: func(c *cobra.Command, args []string) error {
			o.Ring, o.Owner = *ring, args[0]
			return o.run(c.Context())
		},
	}
	o.addFlags(remove)
	o.addIgnoreFlag(remove)
	owner.AddCommand(remove)
	return owner
}

func (o *partitionOptions) run(ctx context.Context) error {
	cl, names, err := o.ClientAndNames(ctx)
	if err != nil {
		return err
	}
	o.Ring = names.Ring(o.Ring)
	o.Owner, err = names.Instance("", o.Owner) // "" stays
	if err != nil {
		return err
	}
	p, err := cl.PlanPartition(ctx, o.PartitionRequest)
	_, hasRing := names.View.PartitionRing(o.Ring)
	hasRing = hasRing || (o.Ring == "" && len(names.View.PartitionRings) == 1)
	if o.ignoreNotFound && hasRing && model.CodeOf(err) == model.CodeNotFound { // a wrong ring stays an error
		return o.nothingToDo(ctx, cl, o.Action)
	}
	if err != nil {
		return err
	}
	_, err = o.carryOut(ctx, cl, p)
	return err
}
