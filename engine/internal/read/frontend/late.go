package frontend

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// lateRounds bounds how often a request is divided. More than two rounds are needed only while an import moves on to
// other blocks.
const lateRounds = 4

// lateness holds what the earlier rounds of a request have learned of late spans.
type lateness struct {
	times  []query.Times
	rounds int
	// continued says that some recent spans belong to traces of old blocks; see [continuation].
	continued bool
	unchecked int // rounds that have ended with errUnchecked
}

func (b *Block) times() query.Times { return query.Times{Start: b.Start, End: b.End} }

func (b *Block) overlapsAny(times []query.Times) bool {
	return slices.ContainsFunc(times, b.times().Overlaps)
}

// takeLate moves the old blocks that may have copies of late spans to the recent ones, so that the replicas see both
// copies. The blocks next to them become boundary blocks, as the neighbours of other recent blocks are.
func (f *Frontend) takeLate(req *query.Request, old []Block, late []query.Times) (taken, left []Block) {
	var around []query.Times
	for _, b := range old {
		if b.overlapsAny(late) {
			taken = append(taken, b)
			around = append(around, f.neighbourhood(&b))
		} else {
			left = append(left, b)
		}
	}
	if len(taken) == 0 {
		return nil, old
	}
	req.RecentBlocks = append(req.RecentBlocks, blockIDs(taken)...)
	if req.WholeTraces {
		req.BoundaryBlocks = blockIDs(slices.DeleteFunc(slices.Clone(left), func(b Block) bool {
			return !slices.Contains(req.BoundaryBlocks, b.ID) && !b.overlapsAny(around)
		}))
	}
	return taken, left
}

// neighbourhood returns the time in which traces of a block may continue in other blocks.
func (f *Frontend) neighbourhood(b *Block) query.Times {
	reach := int64(f.cfg.RecentAge)
	return query.Times{Start: min(b.Start, b.Start-reach), End: max(b.End, b.End+reach)} // without an overflow
}

// lateCheck returns the check for spans that have copies in the old blocks; nil if there are no such blocks.
//
// Late spans in a recent block need a check only for whole traces. Metrics of single spans compare any blocks that
// overlap in time (invariant 4), but boundary blocks end at maxReach.
//
// Spans long before the range of the request are left out, because they cannot count. Otherwise a sender whose clock
// shows 1970 would make every block a recent one.
func (f *Frontend) lateCheck(req *query.Request, recent, old []Block, since time.Time, w timeRange) *query.LateCheck {
	if len(old) == 0 {
		return nil
	}
	c := &query.LateCheck{Held: old[0].times()}
	for _, b := range old {
		c.Held = query.Times{Start: min(c.Held.Start, b.Start), End: max(c.Held.End, b.End)}
	}
	c.Held.Start = max(c.Held.Start, w.start-int64(f.cfg.RecentAge))
	if c.Held.Start > c.Held.End {
		return nil
	}
	c.InBlocks = query.Times{Start: c.Held.Start, End: min(c.Held.End, since.Add(-maxReach).UnixNano())}
	for _, b := range recent {
		if req.WholeTraces && c.InBlocks.Start <= c.InBlocks.End && b.times().Overlaps(c.InBlocks) {
			c.Blocks = append(c.Blocks, b.ID)
		}
	}
	return c
}

// checkLate takes the response of the first job. It returns errLate if the request must be divided again, and marks the
// response if that has been done too often.
func (p *jobPlan) checkLate(response *query.Response) error {
	if response == nil || !slices.ContainsFunc(p.old, func(b Block) bool { return b.overlapsAny(response.Late) }) {
		return nil
	}
	if p.late.rounds+1 >= lateRounds {
		response.AddGaps(gap.New(gap.Inconsistent, "spans that were sent again may count twice while old spans arrive"))
		return nil
	}
	p.late.times = query.MergeTimes(p.late.times, response.Late)
	p.late.rounds = p.late.rounds + 1
	return errLate
}
