package check

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/ops/resolve"
)

func newExplainCommand(f *cli.Factory, unknownCommand cobra.PositionalArgs) *cobra.Command {
	c := &cobra.Command{
		Use: "explain", Short: "Explain a finding, the quorum of a ring, an instance, or a partition",
		Args: ruleOr(unknownCommand),
		Example: "  ringctl explain zone-down\n  ringctl explain quorum ingester\n  ringctl explain member ingester-3\n" +
			"  ringctl explain partition 3",
		ValidArgsFunction: cli.Fixed(ruleIDs()...),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return c.Help()
			}
			return explainFinding(f, args[0])
		},
	}
	c.AddCommand(
		newExplainFindingCommand(f),
		&cobra.Command{
			Use: "quorum [RING]", Short: "Explain how many replicas a key has, needs, and can lose",
			ValidArgsFunction: f.CompleteRings,
			Example:           "  ringctl explain quorum ingester\n  ringctl explain quorum ingester --rf 3 --zone-aware=true",
			RunE:              func(c *cobra.Command, args []string) error { return explain(c.Context(), f, args, explainQuorum) },
		},
		&cobra.Command{
			Use: "member [RING] MEMBER", Short: "Explain whether an instance counts for reads and writes",
			ValidArgsFunction: f.CompleteRingMembers,
			Example:           "  ringctl explain member ingester ingester-3",
			RunE:              func(c *cobra.Command, args []string) error { return explain(c.Context(), f, args, explainMember) },
		},
		&cobra.Command{
			Use: "partition PARTITION [RING]", Short: "Explain what the state of a partition means for reads and writes",
			ValidArgsFunction: f.CompletePartitions,
			Example:           "  ringctl explain partition 3",
			RunE:              func(c *cobra.Command, args []string) error { return explain(c.Context(), f, args, explainPartition) },
		},
	)
	return cli.WithRules(c, cli.Own(cli.Unused(cli.ClusterFlags)), cli.Unused("kafka-config"))
}

// explain prints the explanation that build makes of a snapshot and the arguments.
func explain(ctx context.Context, f *cli.Factory, args []string,
	build func(cli.Namer, []string) (*document.Explanation, error)) error {
	o := cli.ShowOptions{Factory: f}
	return o.Show(ctx, func(s *model.Snapshot) (*render.Document, error) {
		e, err := build(f.NamesIn(s), args)
		if err != nil {
			return nil, err
		}
		return &render.Document{Kind: "Explanation", Data: e, View: document.ViewOf(s), Text: strings.Join(e.Lines, "\n") + "\n", Names: []string{e.Subject}}, nil
	})
}

func explainQuorum(names cli.Namer, args []string) (*document.Explanation, error) {
	r, err := names.OptionalRing(cli.MainRing, cli.First(args))
	if err != nil {
		return nil, err
	}
	return document.ExplainQuorum(names.View, r), nil
}

func explainMember(names cli.Namer, args []string) (*document.Explanation, error) {
	ring, ids, err := names.RingAndInstances(cli.MainRing, args)
	if err != nil {
		return nil, err
	}
	r, err := cli.FindRing(names.View, ring)
	if err != nil {
		return nil, err
	}
	id, err := names.Instance(ring, ids...)
	if err != nil {
		return nil, err
	}
	if i, ok := r.Instance(id); ok {
		return document.ExplainMember(names.View, r, i), nil
	}
	e := &model.Error{Code: model.CodeNotFound, Op: "member " + id, Err: errors.New("not in ring " + r.Name)}
	return nil, cli.Suggest(e, id, resolve.IDs(names.View, ring))
}

func explainPartition(names cli.Namer, args []string) (*document.Explanation, error) {
	s := names.View
	id, err := cli.ParsePartition(args[0])
	if err != nil {
		return nil, err
	}
	rings, err := cli.FindPartitionRings(s, args[1:])
	if err != nil {
		return nil, err
	}
	for _, r := range rings {
		if p, ok := r.Partition(id); ok {
			return document.ExplainPartition(s, r, p), nil
		}
	}
	return nil, &model.Error{Code: model.CodeNotFound, Op: "partition " + args[0], Err: errors.New("not found"), Hint: "ringctl partitions lists them"}
}
