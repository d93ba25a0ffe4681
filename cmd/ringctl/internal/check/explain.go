package command

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/ops/resolve"
)

func newExplainCommand(f *factory, unknownCommand cobra.PositionalArgs) *cobra.Command {
	c := &cobra.Command{
		Use: "explain", Short: "Explain a finding, the quorum of a ring, an instance, or a partition",
		Args: ruleOr(unknownCommand),
		Example: "  ringctl explain zone-down\n  ringctl explain quorum ingester\n  ringctl explain member ingester-3\n" +
			"  ringctl explain partition 3",
		ValidArgsFunction: fixed(ruleIDs()...),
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
			ValidArgsFunction: f.completeRings,
			Example:           "  ringctl explain quorum ingester\n  ringctl explain quorum ingester --rf 3 --zone-aware=true",
			RunE:              func(c *cobra.Command, args []string) error { return explain(c.Context(), f, args, explainQuorum) },
		},
		&cobra.Command{
			Use: "member [RING] MEMBER", Short: "Explain whether an instance counts for reads and writes",
			ValidArgsFunction: f.completeRingMembers,
			Example:           "  ringctl explain member ingester ingester-3",
			RunE:              func(c *cobra.Command, args []string) error { return explain(c.Context(), f, args, explainMember) },
		},
		&cobra.Command{
			Use: "partition PARTITION [RING]", Short: "Explain what the state of a partition means for reads and writes", ValidArgsFunction: f.completePartitions,
			Example: "  ringctl explain partition 3",
			RunE:    func(c *cobra.Command, args []string) error { return explain(c.Context(), f, args, explainPartition) },
		},
	)
	return withRules(c, own(unused(clusterFlags)), unused("kafka-config"))
}

// explain prints the explanation that build makes of a snapshot and the arguments.
func explain(ctx context.Context, f *factory, args []string,
	build func(namer, []string) (*document.Explanation, error)) error {
	o := showOptions{factory: f}
	return o.show(ctx, func(s *model.Snapshot) (*render.Document, error) {
		e, err := build(f.namesIn(s), args)
		if err != nil {
			return nil, err
		}
		return &render.Document{Kind: "Explanation", Data: e, View: document.ViewOf(s), Text: strings.Join(e.Lines, "\n") + "\n", Names: []string{e.Subject}}, nil
	})
}

func explainQuorum(names namer, args []string) (*document.Explanation, error) {
	r, err := names.optionalRing(mainRing, first(args))
	if err != nil {
		return nil, err
	}
	return document.ExplainQuorum(r), nil
}

func explainMember(names namer, args []string) (*document.Explanation, error) {
	ring, ids, err := names.ringAndInstances(mainRing, args)
	if err != nil {
		return nil, err
	}
	r, err := findRing(names.view, ring)
	if err != nil {
		return nil, err
	}
	id, err := names.instance(ring, ids...)
	if err != nil {
		return nil, err
	}
	if i, ok := r.Instance(id); ok {
		return document.ExplainMember(names.view, r, i), nil
	}
	e := &model.Error{Code: model.CodeNotFound, Op: "member " + id, Err: errors.New("not in ring " + r.Name)}
	return nil, suggest(e, id, resolve.IDs(names.view, ring))
}

func explainPartition(names namer, args []string) (*document.Explanation, error) {
	s := names.view
	id, err := parsePartition(args[0])
	if err != nil {
		return nil, err
	}
	rings, err := findPartitionRings(s, args[1:])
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
