package peer

import (
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
)

func encodeLateCheck(c *query.LateCheck) *peerpb.LateCheck {
	if c == nil {
		return nil
	}
	return &peerpb.LateCheck{Held: encodeTimes(c.Held), Blocks: c.Blocks, InBlocks: encodeTimes(c.InBlocks)}
}

func decodeLateCheck(c *peerpb.LateCheck) *query.LateCheck {
	if c == nil {
		return nil
	}
	return &query.LateCheck{Held: decodeTimes(c.GetHeld()), Blocks: c.GetBlocks(), InBlocks: decodeTimes(c.GetInBlocks())}
}

func encodeTimes(t query.Times) *peerpb.Times { return &peerpb.Times{Start: t.Start, End: t.End} }

func decodeTimes(t *peerpb.Times) query.Times {
	return query.Times{Start: t.GetStart(), End: t.GetEnd()}
}
