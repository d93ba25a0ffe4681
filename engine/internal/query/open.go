package query

import (
	"slices"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A trace may begin in an old block and continue in recent data, hours later. Different jobs read these parts, and
// nothing in the recent spans shows that there are older ones: a second root looks like any other root. So every recent
// trace is open until it has been looked up in the old blocks ([Request.Locate], [Response.Located]).
//
// Doing that in each query would cost too much. But blocks never change, and recent data only grows. So the replicas
// divide their traces into batches that never change either, and the query-frontend remembers which traces of a batch
// the old blocks have. Only those traces stay open, and only new batches are listed.

// OpenCheck asks the replicas for the open traces among those that they evaluate.
type OpenCheck struct {
	// Within is the time range of the request with its margin. Segments outside of it are not evaluated. An end of 0
	// is open.
	Within Times
	// InBlocks includes the traces of recent blocks.
	InBlocks bool
	// Known has the ascending open traces of some batches, by [TraceBatch.Key]. All traces of other batches are open.
	Known map[uint64][]trace.ID
	// Report, unless it is 0, makes a replica return the other batches in [OpenTraces.New], until they have so many
	// traces.
	Report int
	// LeaveOut makes the replicas leave the listed traces out of their results. Report must be 0.
	LeaveOut bool
}

// OpenTraces is the response to an [OpenCheck]. All lists ascend. A trace may be in several.
type OpenTraces struct {
	Held     []trace.ID // in recent data
	InBlocks []trace.ID // in recent blocks
	New      []TraceBatch
	More     bool // further new batches have not fitted into the response
}

// TraceBatch is a set of recent traces.
type TraceBatch struct {
	// Key is a hash that stands for the set. Place stays the same while a batch of a growing head gets further traces,
	// so that its earlier keys can be forgotten.
	Key, Place uint64
	InBlock    bool
	IDs        []trace.ID
}

// All returns the traces of Held and InBlocks, ascending.
func (o OpenTraces) All() []trace.ID { return MergeIDs(o.Held, o.InBlocks) }

func (o *OpenTraces) add(other OpenTraces) {
	o.Held, o.InBlocks = MergeIDs(o.Held, other.Held), MergeIDs(o.InBlocks, other.InBlocks)
	o.New, o.More = append(o.New, other.New...), o.More || other.More
}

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
	for _, b := range r.Open.New {
		n += len(b.IDs)
	}
	for _, ids := range r.Located {
		n += len(ids)
	}
	return n
}
