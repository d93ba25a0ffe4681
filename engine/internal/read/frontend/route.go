package frontend

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/node/rendezvous"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/read/querytrack"
)

// A block belongs to one querier, whose caches then have it. If jobs share the blocks by trace id,
// a range of ids belongs to one querier instead.

// maxLead is the number of jobs that a querier may have more than the least busy one before its
// jobs go there.
const maxLead = 16

// cachedPeriod is the most time that the blocks of a job cover if results are cached. Jobs then stay
// the same while the time range of a query moves.
const cachedPeriod = 6 * time.Hour

// groupByQuerier divides the blocks, newest first, into about n groups that each belong to one querier.
func (f *Frontend) groupByQuerier(blocks []Block, w timeRange, queriers []string, n int) (groups [][]Block) {
	type key struct {
		querier string
		period  int64
	}
	var order []key
	byKey := map[key][]Block{}
	for _, b := range blocks {
		k := key{querier: rendezvous.Owner(queriers, b.ID)}
		if f.cfg.CachedJobs && w.contains(b) {
			k.period = b.End / int64(cachedPeriod)
		}
		if byKey[k] == nil {
			order = append(order, k)
		}
		byKey[k] = append(byKey[k], b)
	}
	for _, k := range order {
		groups = append(groups, groupByTime(byKey[k], max(1, n/len(order)))...)
	}
	slices.SortStableFunc(groups, func(a, b []Block) int { return cmp.Compare(b[0].End, a[0].End) })
	return groups
}

func (w timeRange) contains(b Block) bool {
	return b.Start >= w.start && (w.end == 0 || b.End <= w.end)
}

// dropRanges removes the time range from the jobs of searches and tag queries whose blocks lie within
// it, so that their cached results serve other ranges too.
func (f *Frontend) dropRanges(jobs []*query.Job, tenantID string, w timeRange) {
	within := map[string]bool{}
	all, _ := f.blocks.Overlapping(tenantID, 0, 0) // with their whole ranges
	for _, b := range all {
		within[b.ID] = w.contains(b)
	}
	for _, job := range jobs {
		if len(job.RecentBlocks) == 0 && !slices.ContainsFunc(job.Blocks, func(id string) bool { return !within[id] }) {
			job.Request = withoutRange(job.Request)
		}
	}
}

func withoutRange(req query.Request) query.Request {
	switch {
	case req.Search != nil:
		req.Search = new(*req.Search)
		req.Search.Start = 0
		req.Search.End = 0
	case req.Tags != nil:
		req.Tags = new(*req.Tags)
		req.Tags.Start = 0
		req.Tags.End = 0
	case req.TagValues != nil:
		req.TagValues = new(*req.TagValues)
		req.TagValues.Start = 0
		req.TagValues.End = 0
	}
	return req
}

// querierOf returns the querier that should run job i, or "" for any. The queriers are sorted.
func (p *jobPlan) querierOf(i int, queriers []string) string {
	blocks := p.jobs[i].Blocks
	shares := len(p.jobs) - 1 - p.unshared
	switch {
	case len(blocks) == 0:
		return ""
	case p.byID && i <= shares:
		return querierOfShare(i-1, shares, blocks[0], queriers)
	default:
		return rendezvous.Owner(queriers, blocks[0])
	}
}

// querierOfShare returns the querier for one of n shares of the trace ids. A single share goes with its first block.
func querierOfShare(share, n int, firstBlock string, queriers []string) string {
	if n <= 1 {
		return rendezvous.Owner(queriers, firstBlock)
	}
	return queriers[(2*share+1)*len(queriers)/(2*n)] // by the middle of the share
}

// runJob runs a job on the preferred or the least busy querier, and on another one when the first cannot be reached. It
// also leaves one querier that seems to hang, and returns to that querier only if no other can be reached.
func (f *Frontend) runJob(ctx context.Context, queriers []string, preferred string, job *query.Job) (*query.Response, error) {
	q := querytrack.From(ctx)
	q.StartJob()
	response, err := f.runOnAny(ctx, queriers, preferred, job)
	q.EndJob(inspected(response))
	return response, err
}

func (f *Frontend) runOnAny(
	ctx context.Context, queriers []string, preferred string, job *query.Job,
) (*query.Response, error) {
	queriers = slices.Clone(queriers)
	suspect := ""
	mayLeave := true
	for {
		addr := f.load.acquire(queriers, preferred)
		response, err := f.runOn(ctx, addr, job, mayLeave && len(queriers) > 1)
		f.load.release(addr)
		queriers = slices.DeleteFunc(queriers, func(a string) bool { return a == addr })
		switch {
		case errors.Is(err, errSuspect):
			suspect = addr
			mayLeave = false
		case status.Code(err) != codes.Unavailable, len(queriers) == 0 && suspect == "":
			return response, err
		case len(queriers) == 0:
			queriers = []string{suspect}
			suspect = ""
		}
	}
}

var errSuspect = errors.New("the querier has not responded to a probe")

// runOn runs a job on one querier. With mayLeave, it returns errSuspect if the querier seems to hang.
func (f *Frontend) runOn(ctx context.Context, addr string, job *query.Job, mayLeave bool) (*query.Response, error) {
	if !mayLeave {
		return f.runner.RunJob(ctx, addr, job)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	leave := func(bool) { cancel(errSuspect) } // the first notice is always a suspicion
	response, err := f.runner.RunJob(peer.OnSuspicion(ctx, leave), addr, job)
	if err != nil && errors.Is(context.Cause(ctx), errSuspect) {
		return nil, errSuspect
	}
	return response, err
}

// querierLoad counts the jobs of this frontend on each querier.
type querierLoad struct {
	mu   sync.Mutex
	jobs map[string]int
}

// acquire selects a querier and counts a job for it.
func (l *querierLoad) acquire(addrs []string, preferred string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.jobs == nil {
		l.jobs = map[string]int{}
	}
	best := addrs[0]
	for _, a := range addrs[1:] {
		if l.jobs[a] < l.jobs[best] {
			best = a
		}
	}
	if slices.Contains(addrs, preferred) && l.jobs[preferred] < l.jobs[best]+maxLead {
		best = preferred
	}
	l.jobs[best]++
	return best
}

func (l *querierLoad) release(addr string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.jobs[addr]--; l.jobs[addr] <= 0 {
		delete(l.jobs, addr)
	}
}
