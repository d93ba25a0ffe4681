package check

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
)

// drainSteps report whether a partition that is still in its ring has reached a step of its drain.
var drainSteps = map[string]func(*client.Outlook, *model.Partition) bool{
	"quiet": func(o *client.Outlook, _ *model.Partition) bool { return isDone(o, client.DrainQuiet) },
	"in-blocks": func(o *client.Outlook, _ *model.Partition) bool {
		return isDone(o, client.DrainQuiet) && isDone(o, client.DrainBlocks)
	},
	"stoppable": func(o *client.Outlook, p *model.Partition) bool {
		return o.Code == client.OutlookStopOwners || o.Code == client.OutlookRemoveOwners ||
			(o.Code == client.OutlookRemove && len(p.Owners) == 0)
	},
	"removable": func(o *client.Outlook, _ *model.Partition) bool { return o.Code == client.OutlookRemove },
}

func isDone(o *client.Outlook, stage client.DrainStage) bool {
	return slices.ContainsFunc(o.Steps, func(s client.DrainStep) bool { return s.Stage == stage && s.Done })
}

// forStep returns the condition that a partition has reached a step, as ringctl partitions shows it. A partition that
// has been removed has passed all steps.
func (o *waitOptions) forStep(ctx context.Context, id int32,
	reached func(*client.Outlook, *model.Partition) bool) Condition {
	var cl *client.Client // it remembers since when blocks have the data
	isGone := o.forPartition(id, "gone")
	return func(views []*model.Snapshot) (bool, string) {
		gone, missing := isGone(views)
		s, names := views[0], []string{}
		if o.ring != "" {
			names = append(names, o.NamesIn(s).Ring(o.ring))
		}
		rings, err := cli.FindPartitionRings(s, names)
		if cl == nil && err == nil {
			cl, err = o.Cluster.Client(ctx)
		}
		if gone || err != nil {
			return gone, fmt.Sprint(err)
		}
		for _, r := range rings {
			if p, ok := r.Partition(id); ok {
				outlook := cl.Outlooks(ctx, s, client.OutlookRequest{Marks: o.Marks()}).Of(s, r, p)
				next, _ := outlook.Describe(s.At.UTC())
				return reached(outlook, p), fmt.Sprintf("partition %d is %s: %s", id, p.State, next)
			}
		}
		return false, missing
	}
}
