package client

import (
	"context"
	"fmt"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// readAfter returns the views that the nodes would have after a plan, and after the plans that this plan assumes.
// If the plan is nil, it returns the present views.
func (c *Client) readAfter(ctx context.Context, earlier *Plan) (*planViews, error) {
	if earlier != nil && (earlier.job != nil || earlier.drain != nil) {
		return nil, model.Fail(model.CodeUsage, "plan", "", "the result of %s cannot be predicted", earlier.Action)
	}
	r, err := c.readForPlan(ctx)
	if err != nil || earlier == nil {
		return r, err
	}
	r.after = earlier
	byKey := map[string][]wire.Pair{}
	for p := earlier; p != nil; p = p.after { // the entries have timestamps, so their order does not matter
		for _, change := range p.changes() {
			byKey[change.Key] = append(byKey[change.Key], change)
		}
	}
	for n, v := range r.All {
		var changed []wire.Pair
		for key, changes := range byKey {
			pair, err := merged(v, model.Printable(key), changes)
			if err != nil {
				return nil, fmt.Errorf("assume the earlier changes: %w", err)
			}
			changed = append(changed, pair)
		}
		r.All[n] = model.WithProbes(r.All[n:n+1], v.Probes(), v.Failed(), changed)[0]
	}
	return r, nil
}

// merged returns the value that a key would have in a view after some changes.
func merged(v *model.Snapshot, key string, changes []wire.Pair) (wire.Pair, error) {
	out := wire.Pair{Key: key, Codec: changes[0].Codec}
	instances, partitions := ring.NewDesc(), partition.NewDesc()
	if d := v.Desc(key); d != nil {
		instances = model.RawRing(d).Clone()
	}
	if d := v.PartitionDesc(key); d != nil {
		partitions = model.RawPartitions(d).Clone()
	}
	for _, change := range changes {
		if out.Codec == ring.Codec {
			d, err := ring.DecodeValue(change.Value)
			if err != nil {
				return out, err
			}
			ring.Merge(instances, d, false, v.At)
			continue
		}
		d, err := partition.DecodeValue(change.Value)
		if err != nil {
			return out, err
		}
		partition.Merge(partitions, d, false, v.At)
	}
	if out.Codec == ring.Codec {
		out.Value = ring.EncodeValue(instances)
	} else {
		out.Value = partition.EncodeValue(partitions)
	}
	return out, nil
}
