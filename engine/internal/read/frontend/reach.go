package frontend

import (
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A trace may last for days. So the far blocks of a request, which lie outside its time range and margin, can change
// its result. A plan that lists a far block reads its trace IDs, and the spans of the traces that it shares with the
// range. A small bucket is listed whole. In a large one, the request first runs without the far blocks, and again only
// if some of them can matter:
//
//   - Every span begins after the root of its trace has begun. So a trace with spans in an earlier block either shows
//     no root near the range, or a root that has begun before the margin. Only these traces are looked up.
//   - Nothing shows that a trace continues later, for example in the consumer of a queue. So a request that depends on
//     such spans lists all later blocks. Most requests are about the present, and have none.
//
// The result is marked if that takes too many lookups or blocks.

const (
	// A plan lists far blocks up to the size smallScan, or farShare times the size of the other blocks. The trace IDs
	// take about a thirtieth of a block.
	farShare = 4
	// cheapFarBytes is the size up to which all of them are listed for the order of a search and for its test for roots.
	// User interfaces send these searches all the time.
	cheapFarBytes = 256 << 20
	// maxLookedUp bounds the traces that are looked up in far blocks which are too large to list. Each takes a request
	// to every trace index.
	maxLookedUp = 1000
)

// farBlocks holds the blocks outside a time range.
type farBlocks struct {
	blocks   []Block
	from     int64 // the start of the range
	all      int   // the number of all blocks
	maxBytes int64 // of the far blocks that a plan may list
}

func (s *session) farBlocks(tenantID string, w timeRange) farBlocks {
	if w == (timeRange{}) {
		return farBlocks{}
	}
	all, _ := s.f.blocks.Overlapping(tenantID, 0, 0) // the plan reports what the list lacks
	near, _ := s.f.blocks.Overlapping(tenantID, w.start, w.end)
	return farBlocks{
		blocks: withoutBlocks(all, setOf(near)), from: w.start, all: len(all),
		maxBytes: max(smallScan, farShare*sizeOf(near)),
	}
}

func (far farBlocks) canList() bool { return sizeOf(far.blocks) <= far.maxBytes }

// later returns the blocks whose spans have ended or arrived since the range has begun. The arrival covers a span whose
// clock is hours behind its parent's clock.
func (far farBlocks) later() []Block {
	return slices.DeleteFunc(slices.Clone(far.blocks), func(b Block) bool { return max(b.End, b.Received) < far.from })
}

func setOf(blocks []Block) map[string]bool {
	ids := make(map[string]bool, len(blocks))
	for _, b := range blocks {
		ids[b.ID] = true
	}
	return ids
}

func withoutBlocks(blocks []Block, ids map[string]bool) []Block {
	return slices.DeleteFunc(slices.Clone(blocks), func(b Block) bool { return ids[b.ID] })
}

func (w timeRange) withMargin() timeRange {
	w.start, w.end = dedup.Widen(w.start, w.end, search.Margin)
	return w
}

// runOnWholeTraces is runTenant for a request that needs more of its traces than the spans in its range.
func (s *session) runOnWholeTraces(req query.Request, w timeRange) (*result, error) {
	far := s.farBlocks(req.Tenant, w.withMargin())
	if len(far.blocks) == 0 {
		return s.runSkipping(req, w, nil)
	}
	defer s.pauseStreaming()() // an attempt may be discarded
	isSmall := sizeOf(far.blocks) <= cheapFarBytes || (s.joinsSpans(&req) && far.canList())
	if isSmall {
		if found, err := s.runWithFarBlocks(req, w, far, far.blocks); found != nil || err != nil {
			return found, err
		}
	}
	near, err := s.runSkipping(req, w, far.blocks)
	if err == nil {
		err = s.completeFromFar(req, w.withMargin(), near)
	}
	if err != nil || s.isCertain(&req, near) {
		return near, err
	}
	needed, obstacle, err := s.neededFarBlocks(&req, w, far)
	switch {
	case err != nil:
		return nil, err
	case obstacle != "":
	case len(needed) == 0:
		return near, nil
	default:
		found, err := s.runWithFarBlocks(req, w, far, needed)
		if found != nil {
			err = s.completeFromFar(req, w.withMargin(), found)
		}
		if found != nil || err != nil {
			return found, err
		}
		obstacle = "the query cannot read all blocks of those times"
	}
	near.AddGaps(gap.New(gap.Unjoined, "spans that lie more than %.0f minutes outside the time range, because %s",
		search.Margin.Minutes(), obstacle))
	return near, nil
}

// runSkipping is runTenant with the recent data and the blocks of any time, except for some far blocks.
func (s *session) runSkipping(req query.Request, w timeRange, skipped []Block) (*result, error) {
	s.skippedFar = setOf(skipped)
	defer func() { s.skippedFar = nil }()
	return s.runTenant(req, w)
}

// runWithFarBlocks is runTenant with some of the far blocks. A far block must not fail a query that does without it,
// so there is neither a result nor an error if the blocks are damaged or too large.
func (s *session) runWithFarBlocks(req query.Request, w timeRange, far farBlocks, needed []Block) (*result, error) {
	if s.f.limitsTagBlocks(&req, far.all-len(far.blocks)+len(needed)) {
		return nil, nil
	}
	found, err := s.runSkipping(req, w, withoutBlocks(far.blocks, setOf(needed)))
	isUnreadable := err == nil && slices.ContainsFunc(found.Gaps(), func(g gap.Gap) bool {
		return g.Code == gap.Unreadable
	})
	if isUnreadable || codeOf(err) == codes.ResourceExhausted {
		s.jobs.Wait()
		return nil, nil
	}
	return found, err
}

// isCertain reports whether far blocks cannot change a search whose listed traces are completed from them.
func (s *session) isCertain(req *query.Request, found *result) bool {
	q := req.Search
	if q == nil {
		return false
	}
	isFull := len(found.Search.Traces) >= q.Limit
	switch {
	case req.TraceUse(s.ctx).JoinsSpans(): // further traces may match, but a search without an order may return any
		return isFull && q.Order == ""
	case q.Order == "" || s.isQuick:
		return true
	case q.After != nil || found.page == nil: // a trace may have moved here from another page
		return false
	case !isFull: // it lists all matches
		q.Order.Sort(found.Search)
		return true
	}
	// Far spans only make a trace older, so they cannot bring another trace before the newest ones.
	hasStayed := func(a, b search.Trace) bool { return a.ID == b.ID && a.Start == b.Start }
	return q.Order == search.Newest && slices.EqualFunc(found.page, found.Search.Traces, hasStayed)
}

// neededFarBlocks returns the far blocks that can change a result, or the obstacle to finding or listing them. It is
// called after the request has run once, so that it sees every trace which that run has seen.
func (s *session) neededFarBlocks(
	req *query.Request, w timeRange, far farBlocks,
) (needed []Block, obstacle string, _ error) {
	if s.needsLaterSpans(req) {
		needed = far.later()
	}
	if sizeOf(needed) > far.maxBytes {
		return nil, "too much has been stored since then to search it for them; a longer range includes more", nil
	}
	lookups := &result{Response: new(query.Response)}
	ids, err := s.tracesFromAfar(req.Tenant, w, lookups)
	if err != nil {
		return nil, "", err
	}
	if len(ids) > maxLookedUp {
		return nil, fmt.Sprintf("more than %d traces have no root span or a very long one, which are too many to look "+
			"up; a shorter range has fewer", maxLookedUp), nil
	}
	sharing, err := s.blocksSharing(req.Tenant, ids, withoutBlocks(far.blocks, setOf(needed)), lookups)
	needed = append(needed, sharing...)
	switch {
	case len(lookups.Gaps()) > 0:
		obstacle = "their lookup has failed: " + briefMissing(lookups.missing())
	case sizeOf(needed) > far.maxBytes:
		obstacle = "the long traces of the range lie in too many blocks; a longer range includes more"
	}
	return needed, obstacle, err
}

// needsLaterSpans reports whether a request depends on spans that begin after its range. The root of a trace does not,
// and neither does its start. But a search for a root also matches spans outside its range.
func (s *session) needsLaterSpans(req *query.Request) bool {
	if req.Search != nil {
		return s.joinsSpans(req)
	}
	use := req.TraceUse(s.ctx)
	return use.Joined || use.Times
}

// fromAfar finds the traces that may have begun before the margin. Each query by itself needs no join.
var fromAfar = [...]string{`{ rootName = "" }`, fmt.Sprintf("{ trace:duration >= %.0fs }", search.Margin.Seconds())}

// tracesFromAfar returns the ascending IDs of those traces in a range, or more than maxLookedUp of them.
func (s *session) tracesFromAfar(tenantID string, w timeRange, sum *result) (ids []trace.ID, _ error) {
	for _, text := range fromAfar {
		found, err := s.runTenant(query.Request{Tenant: tenantID, Search: &search.Request{
			Query: text, Tenant: tenantID, Start: w.start, End: w.end, Limit: maxLookedUp + 1, SpansPerSet: 1,
			SkipServices: true,
		}}, w)
		if err != nil {
			sum.AddGaps(jobGap("", err))
			return nil, s.ctx.Err()
		}
		sum.AddGaps(found.Gaps()...)
		for i := range found.Search.Traces {
			ids = append(ids, found.Search.Traces[i].ID)
		}
	}
	slices.SortFunc(ids, trace.ID.Compare)
	return slices.Compact(ids), nil
}

// blocksSharing returns the blocks that have one of some ascending traces. The trace indexes spare opening most others.
func (s *session) blocksSharing(tenantID string, ids []trace.ID, blocks []Block, sum *result) ([]Block, error) {
	if s.f.cfg.WithoutTrace != nil {
		blocks = s.blocksWithTraces(tenantID, ids, blocks)
	}
	queriers := slices.Sorted(slices.Values(s.f.queriers.Healthy()))
	switch {
	case len(blocks) == 0:
		return nil, nil
	case len(queriers) == 0:
		return nil, errNoQuerier()
	}
	l := &locator{
		s: s, tenant: tenantID, shares: sharesOf(blocks, len(queriers)), firstBlock: blocks[0].ID, queriers: queriers,
		response: sum.Response,
	}
	found, err := l.locate(s.ctx, lookup{ids: ids, blocks: blocks})
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(blocks, func(b Block) bool { return len(found[0][b.ID]) == 0 }), nil
}
