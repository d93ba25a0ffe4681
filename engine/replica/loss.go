package replica

import (
	"github.com/ringctl/ringctl/engine/gap"
	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/recent"
)

// Lost returns the loss of the store if no other replica has its spans; nil if there is none. With other replicas, the
// reconciler copies the spans back, and confirms nothing until it has.
func (r *Replica) Lost() *recent.Loss {
	loss := r.store.Loss()
	if loss == nil {
		return nil
	}
	if all := r.cfg.Placement.Ring(); all.Config().ReplicationFactor < 2 || len(all.Instances()) < 2 {
		return loss
	}
	if r.cfg.Now().After(loss.To.Add(r.cfg.BlocksAfter)) { // the others have put their copies into blocks
		_ = r.store.AcceptLoss() // the next call tries again
	}
	return nil
}

// lossGaps returns a gap if lost spans may belong to the result of a request.
func (r *Replica) lossGaps(q *query.Request) []gap.Gap {
	var start, end int64
	switch {
	case q.Search != nil:
		start, end = q.Search.Start, q.Search.End
	case q.Metrics != nil:
		start, end = q.Metrics.Start, q.Metrics.End
	case q.Tags != nil:
		start, end = q.Tags.Start, q.Tags.End
	case q.TagValues != nil:
		start, end = q.TagValues.Start, q.TagValues.End
	}
	if loss := r.Lost(); loss != nil && loss.Touches(start, end) {
		return []gap.Gap{gap.New(gap.Unreadable, "recent spans of %s: %s; see: ringctl doctor", r.cfg.ID, loss)}
	}
	return nil
}
