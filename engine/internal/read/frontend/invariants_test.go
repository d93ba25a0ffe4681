package frontend

import (
	"bytes"
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// checkPlan checks the invariants of a [jobPlan] that reads all listed blocks. Spans that ended or arrived after since
// may still be on replicas, of which there are several.
func checkPlan(p *jobPlan, listed []Block, since time.Time) error {
	first := p.jobs[0]
	for i, job := range p.jobs {
		if job.Recent != (i == 0) {
			return fmt.Errorf("invariant 1: job %d has Recent = %v", i, job.Recent)
		}
		if job.WholeTraces && !(slices.Equal(job.RecentBlocks, first.RecentBlocks) &&
			slices.Equal(job.BoundaryBlocks, first.BoundaryBlocks)) {
			return fmt.Errorf("invariant 5: jobs 0 and %d name different recent or boundary blocks", i)
		}
		if job.Search != nil && !job.Search.SpanKeys {
			return fmt.Errorf("invariant 6: job %d has no span keys", i)
		}
	}
	readers := map[string][]int{} // jobs by block
	for i, job := range p.jobs {
		for _, id := range job.Blocks {
			readers[id] = append(readers[id], i)
		}
	}
	for _, id := range first.OwnBlocks {
		if first.CountOnce() || !slices.Contains(first.Blocks, id) {
			return fmt.Errorf("invariant 2: replicas may read block %s, whose copies the first job does not merge", id)
		}
	}
	if first.WholeTraces && !p.byID && len(p.jobs) > 1 {
		return fmt.Errorf("invariant 5: %d jobs divide whole traces by time", len(p.jobs))
	}
	for _, id := range first.RecentBlocks {
		readers[id] = append(readers[id], 0)
	}
	for _, b := range listed {
		if len(slices.DeleteFunc(append([]string{b.ID}, b.Replaces...), first.IsExcluded())) > 0 {
			return fmt.Errorf("invariant 1: replicas do not exclude block %s or its inputs", b.ID)
		}
		if !p.sharesAllIDs(readers[b.ID]) {
			return fmt.Errorf("invariant 2: the jobs %v do not read each trace of block %s once", readers[b.ID], b.ID)
		}
		reliesOnIt := func(o Block) bool {
			return o.Start <= b.End && b.Start <= o.End && (o.Settled || !slices.Contains(first.RecentBlocks, o.ID))
		}
		if first.Inputs[b.ID] != nil && slices.ContainsFunc(listed, reliesOnIt) {
			return fmt.Errorf("invariant 7: replicas may leave out block %s, which overlaps an older or settled one", b.ID)
		}
		if first.CountOnce() && max(b.End, b.Received) >= since.UnixNano() && !slices.Contains(first.RecentBlocks, b.ID) {
			return fmt.Errorf("invariant 3: block %s may share spans with replicas, but is not a recent block", b.ID)
		}
	}
	if first.Metrics != nil && !first.WholeTraces {
		return p.checkOverlaps(listed, readers)
	}
	return nil
}

// sharesAllIDs reports whether every trace id is in the ranges of exactly one of the jobs.
func (p *jobPlan) sharesAllIDs(jobs []int) bool {
	last := trace.ID(bytes.Repeat([]byte{0xff}, len(trace.ID{})))
	var ranges []dedup.IDRange
	for _, i := range jobs {
		var ids []dedup.IDRange
		switch job := p.jobs[i]; {
		case job.Search != nil:
			ids = job.Search.IDs
		case job.Metrics != nil:
			ids = job.Metrics.IDs
		case job.Tags != nil && job.Tags.Traces != nil:
			ids = job.Tags.Traces.IDs
		case job.TagValues != nil && job.TagValues.Traces != nil:
			ids = job.TagValues.Traces.IDs
		}
		if ids == nil {
			ids = []dedup.IDRange{{Last: last}}
		}
		ranges = append(ranges, ids...)
	}
	slices.SortFunc(ranges, func(a, b dedup.IDRange) int { return bytes.Compare(a.First[:], b.First[:]) })
	next := new(big.Int)
	for _, r := range ranges {
		if next.Cmp(new(big.Int).SetBytes(r.First[:])) != 0 {
			return false
		}
		next.SetBytes(r.Last[:]).Add(next, big.NewInt(1))
	}
	return len(ranges) > 0 && ranges[len(ranges)-1].Last == last
}

// checkOverlaps checks invariant 4.
func (p *jobPlan) checkOverlaps(listed []Block, readers map[string][]int) error {
	for _, b := range listed {
		for _, other := range listed {
			if b.Start > other.End || b.End < other.Start || readers[other.ID][0] >= readers[b.ID][0] {
				continue
			}
			for _, i := range readers[b.ID] {
				_, tokens := p.jobs[i].Tokens()
				if !slices.Contains(p.jobs[i].RecentBlocks, other.ID) || tokens == nil || len(tokens) > 0 {
					return fmt.Errorf("invariant 4: job %d counts the spans that block %s shares with %s", i, b.ID, other.ID)
				}
			}
		}
	}
	return nil
}

// Plans keep their invariants for every kind of query, any blocks, and any number of queriers.
func TestPlansKeepTheirInvariants(t *testing.T) {
	requests := []query.Request{
		{Search: &search.Request{Query: "{ }"}}, {Search: &search.Request{Query: "{ } > { }"}},
		{Metrics: &metrics.Request{Query: "{ } | rate()"}}, {Metrics: &metrics.Request{Query: "{ } > { } | rate()"}},
		{TraceID: &trace.ID{1}},
	}
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 0))
		s := &scattered{queriers: 1 + rng.IntN(3), cached: rng.IntN(3) == 0}
		end, length := querytest.Epoch, int64(recentAge)*(1+rng.Int64N(8))/8
		for i := range rng.IntN(40) {
			end -= rng.Int64N(int64(recentAge))
			b := Block{ID: fmt.Sprint(i), Start: end - rng.Int64N(length), End: end, Bytes: 1 + rng.Int64N(9)}
			if rng.IntN(10) == 0 {
				b.Received, b.Replaces = querytest.Epoch, []string{fmt.Sprint("input of ", i)}
				b.Settled = i%2 == 0
			}
			if i < 4 && b.Replaces == nil {
				b.Received = b.End
			}
			s.list = append(s.list, b)
		}
		for _, req := range requests {
			s.session(t, req, rng.IntN(2) == 0)
		}
	}
}
