package spanlog

import "context"

// Release 0.7.0 has committed its offsets in a group without the prefix. A group without offsets of its own continues
// there.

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
