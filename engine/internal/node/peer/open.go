package peer

import (
	"cmp"
	"math"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func encodeOpenCheck(c *query.OpenCheck) *peerpb.OpenCheck {
	if c == nil {
		return nil
	}
	out := &peerpb.OpenCheck{
		Within: encodeTimes(c.Within), HeldBefore: math.MaxInt64, LeaveOut: c.LeaveOut, Report: int64(c.Report),
		KnownOpen: map[uint64][]byte{},
	}
	if c.InBlocks {
		out.BlocksBefore = math.MaxInt64
	}
	for key, open := range c.Known {
		if len(open) == 0 {
			out.KnownClear = append(out.KnownClear, key)
		} else {
			out.KnownOpen[key] = joinIDs(open)
		}
	}
	slices.Sort(out.KnownClear) // equal requests have equal messages
	return out
}

func decodeOpenCheck(c *peerpb.OpenCheck) (_ *query.OpenCheck, err error) {
	if c == nil {
		return nil, nil
	}
	out := &query.OpenCheck{
		Within: decodeTimes(c.GetWithin()), InBlocks: c.GetBlocksBefore() != 0, LeaveOut: c.GetLeaveOut(),
		Report: int(c.GetReport()), Known: make(map[uint64][]trace.ID, len(c.GetKnownClear())),
	}
	for _, key := range c.GetKnownClear() {
		out.Known[key] = nil
	}
	for key, joined := range c.GetKnownOpen() {
		out.Known[key], err = cutIDs(joined)
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// encodeTraceLists copies Open and Located into a message.
func encodeTraceLists(out *peerpb.QueryResponse, r *query.Response) {
	out.OpenHeld, out.OpenInBlocks = joinIDs(r.Open.Held), joinIDs(r.Open.InBlocks)
	out.OpenMore = r.Open.More
	for _, b := range r.Open.New {
		batch := &peerpb.TraceBatch{Key: b.Key, Place: b.Place, InBlock: b.InBlock, Ids: joinIDs(b.IDs)}
		out.OpenNew = append(out.OpenNew, batch)
	}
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
	out.Open = query.OpenTraces{Held: cut(r.GetOpenHeld()), InBlocks: cut(r.GetOpenInBlocks()), More: r.GetOpenMore()}
	for _, b := range r.GetOpenNew() {
		batch := query.TraceBatch{Key: b.GetKey(), Place: b.GetPlace(), InBlock: b.GetInBlock(), IDs: cut(b.GetIds())}
		out.Open.New = append(out.Open.New, batch)
	}
	if r.GetLocated() != nil {
		out.Located = map[string][]trace.ID{}
	}
	for block, joined := range r.GetLocated().GetBlocks() {
		out.Located[block] = cut(joined)
	}
	return err
}
