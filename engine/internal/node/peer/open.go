package peer

import (
	"cmp"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func encodeOpenCheck(c *query.OpenCheck) *peerpb.OpenCheck {
	if c == nil {
		return nil
	}
	return &peerpb.OpenCheck{
		Within: encodeTimes(c.Within), HeldBefore: c.HeldBefore, BlocksBefore: c.BlocksBefore, LeaveOut: c.LeaveOut,
	}
}

func decodeOpenCheck(c *peerpb.OpenCheck) *query.OpenCheck {
	if c == nil {
		return nil
	}
	return &query.OpenCheck{
		Within: decodeTimes(c.GetWithin()), HeldBefore: c.GetHeldBefore(), BlocksBefore: c.GetBlocksBefore(),
		LeaveOut: c.GetLeaveOut(),
	}
}

// encodeTraceLists copies Open and Located into a message.
func encodeTraceLists(out *peerpb.QueryResponse, r *query.Response) {
	out.OpenHeld, out.OpenInBlocks = joinIDs(r.Open.Held), joinIDs(r.Open.InBlocks)
	if r.Located != nil {
		out.Located = &peerpb.Located{Blocks: mapValues(r.Located, joinIDs)}
	}
}

// decodeTraceLists is the inverse of encodeTraceLists.
func decodeTraceLists(out *query.Response, r *peerpb.QueryResponse) (err error) {
	cut := func(joined []byte) []trace.ID {
		ids, cutErr := cutIDs(joined)
		err = cmp.Or(err, cutErr)
		return ids
	}
	out.Open = query.OpenTraces{Held: cut(r.GetOpenHeld()), InBlocks: cut(r.GetOpenInBlocks())}
	if r.GetLocated() != nil {
		out.Located = map[string][]trace.ID{}
	}
	for block, joined := range r.GetLocated().GetBlocks() {
		out.Located[block] = cut(joined)
	}
	return err
}
