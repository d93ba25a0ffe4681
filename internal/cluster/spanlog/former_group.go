package spanlog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
)

// During a rolling upgrade, the members of release 0.7.0 are in a group without the prefix. Two groups would both read
// each record. So the new members take no partition until the last old member has left, and then continue at the
// offsets of the former group. The remaining old members read all partitions meanwhile.

// formerPoll is the time between two looks at the former group.
const formerPoll = 500 * time.Millisecond

// checkFormer ends the wait for the former group once that group no longer reads the topic.
func (g *Group) checkFormer(ctx context.Context) error {
	if !g.awaitsFormer.Load() || !g.client.isAdmitted() || time.Since(g.formerCheckedAt) < formerPoll {
		return nil
	}
	g.formerCheckedAt = time.Now()
	reads, err := g.formerReads(ctx)
	if err == nil && !reads {
		g.awaitsFormer.Store(false)
	}
	return err
}

func (g *Group) formerReads(ctx context.Context) (bool, error) {
	if former, err := g.formerOffsets(ctx); err != nil || len(former) == 0 {
		return false, err
	}
	if own, err := g.client.commits(ctx, g.cfg.Group); err != nil || len(own) > 0 {
		return false, err
	}
	all, err := g.client.admin.DescribeGroups(ctx, g.cfg.Former)
	former := all[g.cfg.Former]
	if err = errors.Join(err, former.Err); err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		return false, fmt.Errorf("kafka: members of group %s: %w", g.cfg.Former, err)
	}
	return slices.ContainsFunc(former.Members, func(m kadm.DescribedGroupMember) bool {
		joined, ok := m.Join.AsConsumer()
		isUnknown := !ok || former.State != "Stable" // Kafka tells no topics during a rebalance
		return isUnknown || slices.Contains(joined.Topics, g.client.cfg.Topic)
	}), nil
}

// formerOffsets returns the offsets that tempod has committed in the former group. It returns none if that group was
// not this installation's, because the topic has come from another one, or because this client may not read the group.
func (g *Group) formerOffsets(ctx context.Context) (map[int32]int64, error) {
	offsets := map[int32]int64{}
	a := g.client.admitted.Load()
	if g.cfg.Former == "" || a == nil {
		return offsets, nil
	}
	if began, _ := a.ledger.identity(); began != nil && !began.Upgraded {
		return offsets, nil
	}
	all, err := g.client.commits(ctx, g.cfg.Former)
	if err != nil && !IsDenied(err) {
		return nil, err
	}
	for partition, committed := range all {
		if _, isTempod := committed.position(); isTempod {
			offsets[partition] = committed.offset
		}
	}
	return offsets, nil
}
