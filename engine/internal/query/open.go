package query

import (
	"slices"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A trace may begin in an old block and continue in recent data, hours later. Different jobs read these parts.
// Comparing the IDs of all recent traces with all old blocks would cost too much, but few traces can have an older
// part: no span starts before the root of its trace, so such a trace either has no root in the recent spans, or a root
// that started early. It is called open. The replicas list their open traces ([OpenCheck], [Response.Open]), and the
// queriers of the old blocks look for them ([Request.Locate], [Response.Located]).

// OpenCheck asks the replicas for the open traces among those that they evaluate.
type OpenCheck struct {
	// Within is the time range of the request. Segments outside of it are not evaluated. An end of 0 is open.
	Within Times
	// HeldBefore is the time up to which a start is early in recent data, in Unix ns.
	HeldBefore int64
	// BlocksBefore is the same for recent blocks. With 0, their traces are not listed.
	BlocksBefore int64
	// LeaveOut makes the replicas leave the listed traces out of their results.
	LeaveOut bool
}

// OpenTraces is the response to an [OpenCheck]. Both lists ascend. A trace may be in both.
type OpenTraces struct {
	Held     []trace.ID // in recent data
	InBlocks []trace.ID // in recent blocks
}

// All returns the traces of both lists, ascending.
func (o OpenTraces) All() []trace.ID { return MergeIDs(o.Held, o.InBlocks) }

// MergeIDs returns the union of ascending lists. The result may be one of the lists, so the caller must not change it.
func MergeIDs(lists ...[]trace.ID) []trace.ID {
	switch len(lists) {
	case 0:
		return nil
	case 1:
		return lists[0]
	}
	a, b := MergeIDs(lists[:len(lists)/2]...), MergeIDs(lists[len(lists)/2:]...)
	switch {
	case len(a) == 0:
		return b
	case len(b) == 0:
		return a
	case a[len(a)-1].Compare(b[0]) < 0: // as the row groups of a block are
		return slices.Concat(a, b)
	}
	union := make([]trace.ID, 0, len(a)+len(b))
	for len(a) > 0 && len(b) > 0 {
		switch order := a[0].Compare(b[0]); {
		case order < 0:
			union, a = append(union, a[0]), a[1:]
		case order > 0:
			union, b = append(union, b[0]), b[1:]
		default:
			b = b[1:]
		}
	}
	return append(append(union, a...), b...)
}

// listedIDs returns the number of trace IDs in Open and Located.
func (r *Response) listedIDs() int {
	n := len(r.Open.Held) + len(r.Open.InBlocks)
	for _, ids := range r.Located {
		n += len(ids)
	}
	return n
}
