package dedup

import (
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Only returns a unit with some of the traces of u, which are known to be in the result. It sorts the ids.
func (u *Unit) Only(ctx context.Context, ids []trace.ID) (*Unit, error) {
	slices.SortFunc(ids, compareIDs)
	if u.seg == nil {
		return u.onlyJoined(ids), nil
	}
	traces, err := u.seg.Traces(ctx)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", u.Source, err)
	}
	p := segment{info: &u.info, traces: traces, live: u.live}
	p.keep(numbersOf(traces, ids))
	only := *u
	only.live, only.chosen, only.noMatch = p.live, true, false
	return &only, nil
}

func (u *Unit) onlyJoined(sorted []trace.ID) *Unit {
	out := &Unit{Source: u.Source, chosen: true}
	for _, part := range u.parts {
		part.traces = slices.DeleteFunc(slices.Clone(part.traces), func(t sharedTrace) bool {
			_, wanted := slices.BinarySearchFunc(sorted, part.seg.traces.IDs[t.Number], compareIDs)
			return !wanted
		})
		out.addPart(part)
	}
	return out
}
