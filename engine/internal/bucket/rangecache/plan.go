package rangecache

import (
	"cmp"
	"context"
	"iter"
	"runtime"
	"slices"
)

const (
	// joinGap is the most unwanted bytes that are read to save a request.
	joinGap = 256 << 10
	// maxJoined bounds a joined range: its transfer takes about as long as a round trip.
	maxJoined = 3 << 20
)

// Planned is a range with the step of a query that needs it.
type Planned struct {
	Range
	Step int
}

// Plan requests ranges ahead of the steps that need them. One plan holds at most half of
// [Config.AheadBytes]. Ranges of the current step are requested regardless, because the query
// would read them anyway. A Plan is not safe for concurrent use.
type Plan struct {
	r       *Reader
	waiting []request // by first step
	held    []request
	bytes   int64       // of held
	at      map[any]int // the step of each thread
}

// request is a joined range.
type request struct {
	Range
	first, last int             // steps that need it
	extent      *extent         // set while it is held
	cancelled   <-chan struct{} // of the read that has requested it
}

// NewPlan returns an empty plan. The caller closes it.
func (r *Reader) NewPlan() *Plan { return &Plan{r: r, at: map[any]int{}} }

// Add joins the ranges that are not cached and adds them to the plan. Large ranges are added even if they are
// cached, because the steps before them may displace them.
func (p *Plan) Add(ranges iter.Seq[Planned]) {
	var missing []Planned
	cached := map[Range]bool{}
	for x := range ranges {
		switch {
		case x.size() <= 0:
		case !p.r.Has(x.Range):
			missing = appendNear(missing, x)
		case x.size() >= joinGap && !cached[x.Range]:
			p.waiting = append(p.waiting, request{Range: x.Range, first: x.Step, last: x.Step})
			cached[x.Range] = true
		}
	}
	p.waiting = append(p.waiting, join(missing)...)
	slices.SortStableFunc(p.waiting, func(a, b request) int { return cmp.Compare(a.first, b.first) })
}

// appendNear appends a range, or extends the last one if both lie within joinGap bytes. Hundreds of columns in
// a thousand steps would otherwise take more memory as a list than the plan holds as data.
func appendNear(list []Planned, x Planned) []Planned {
	if len(list) == 0 || x.Role != Page {
		return append(list, x)
	}
	last := &list[len(list)-1]
	alike := x.Step == last.Step && x.Name == last.Name && x.Role == last.Role
	if !alike || x.Start < last.Start || x.End-last.Start > joinGap {
		return append(list, x)
	}
	last.End = max(last.End, x.End)
	return list
}

func join(ranges []Planned) (out []request) {
	slices.SortFunc(ranges, func(a, b Planned) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Start, b.Start))
	})
	for _, x := range ranges {
		if len(out) == 0 || !out[len(out)-1].absorb(x) {
			out = append(out, request{Range: x.Range, first: x.Step, last: x.Step})
		}
	}
	return out
}

// absorb extends the request by a later range if that is worthwhile. Only pages are joined with
// their neighbours: other ranges keep the bounds by which remote caches know them.
func (q *request) absorb(x Planned) bool {
	near := x.Role == Page && x.Start-q.End <= joinGap && x.End-q.Start <= maxJoined
	if x.Name != q.Name || x.Role != q.Role || !near && x.End > q.End {
		return false
	}
	q.End, q.first, q.last = max(q.End, x.End), min(q.first, x.Step), max(q.last, x.Step)
	return true
}

// Move notes the step that a thread is at. Its ranges stay until the thread moves on.
func (p *Plan) Move(thread any, step int) { p.at[thread] = step }

// Reach releases the ranges of earlier steps, and requests as many of the next ones as fit. A request that its step has
// not waited for goes on, as in [Plan.Close], unless it is large: its transfer would delay the coming steps.
func (p *Plan) Reach(ctx context.Context, step int) {
	oldest := step - 2*runtime.GOMAXPROCS(0) // other threads may be about to read the steps since then
	p.releaseIf(func(q *request) bool {
		return ((q.last < oldest && q.size() >= joinGap) || (q.last < step && q.extent.finished())) && !p.inUse(q)
	})
	for ; len(p.waiting) > 0; p.waiting = p.waiting[1:] {
		q := p.waiting[0]
		switch {
		case q.last < oldest:
			continue
		case p.fits(q.size()) || p.makeRoom(q.size(), step):
		case q.first > step:
			return
		default:
			q.last = step
		}
		q.extent, q.cancelled = p.r.acquire(ctx, q.Range), ctx.Done()
		p.held = append(p.held, q)
		p.account(q.size())
	}
}

// inUse reports whether a thread is at a step that needs a request. If the cache had to hold its bytes, a step with
// more than the cache would be fetched again for each of its columns.
func (p *Plan) inUse(q *request) bool {
	for _, step := range p.at {
		if q.first <= step && step <= q.last {
			return true
		}
	}
	return false
}

// makeRoom leaves ranges that were used, and will be again, to the cache if they take more than half
// of the plan's memory. It reports whether n bytes fit then.
func (p *Plan) makeRoom(n int64, step int) bool {
	used := func(q *request) bool { return q.first < step && q.extent.finished() && (q.last >= step || !p.inUse(q)) }
	excess := -p.r.cfg.AheadBytes / 4
	for i := range p.held {
		if used(&p.held[i]) {
			excess += p.held[i].size()
		}
	}
	p.releaseIf(func(q *request) bool {
		if excess <= 0 || !used(q) {
			return false
		}
		excess -= q.size()
		return true
	})
	return p.fits(n)
}

// DropWaiting removes the ranges that were not requested yet.
func (p *Plan) DropWaiting() { p.waiting = nil }

// Close releases all ranges. Requests that are under way go on until their query ends, because a loop that has given
// up early is often followed by one over the same columns.
func (p *Plan) Close() {
	p.DropWaiting()
	p.releaseIf(func(q *request) bool { return q.cancelled == nil || q.extent.finished() })
	for _, q := range p.held {
		go func() {
			select {
			case <-q.extent.done:
			case <-q.cancelled:
			}
			p.r.release(q.extent)
			p.r.ahead.Add(-q.size())
		}()
	}
	p.held, p.bytes = nil, 0
}

func (p *Plan) fits(n int64) bool {
	return p.bytes+n <= p.r.cfg.AheadBytes/2 && p.r.ahead.Load()+n <= p.r.cfg.AheadBytes
}

func (p *Plan) account(n int64) {
	p.bytes += n
	p.r.ahead.Add(n)
}

func (p *Plan) releaseIf(passed func(*request) bool) {
	kept := p.held[:0]
	for i := range p.held {
		if q := &p.held[i]; passed(q) {
			p.r.release(q.extent)
			p.account(-q.size())
		} else {
			kept = append(kept, *q)
		}
	}
	clear(p.held[len(kept):])
	p.held = kept
}
