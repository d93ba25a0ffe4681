package query

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Request asks for spans of one tenant. Exactly one of TraceID, Search, Metrics, Tags and TagValues is set.
type Request struct {
	Tenant    string
	TraceID   *trace.ID
	Search    *search.Request
	Metrics   *metrics.Request
	Tags      *tags.Request
	TagValues *tags.ValuesRequest
	// MoreTraces makes a lookup also return the spans of further traces. The IDs ascend, and come after TraceID.
	MoreTraces []trace.ID
	// ExcludedBlocks lists the blocks whose spans replicas leave out of their recent data, because the blocks are read too.
	ExcludedBlocks []string
	// RecentBlocks lists the blocks whose spans replicas may still hold as well. One replica reads both together, so that
	// each span counts once. A job that queries no replicas lists the blocks of other jobs here, and leaves out their spans
	// or, with WholeTraces, their traces.
	RecentBlocks []string
	// Inputs lists what recent blocks were merged from; a block that was not merged lists itself. A replica that has the
	// spans of all inputs may read its own copies instead. A block has no entry if it may share spans with an older one,
	// because the reader of that one leaves them to the recent block.
	Inputs map[string][]string
	// OwnBlocks lists new blocks of a job, for a request whose merge recognizes copies. A replica evaluates those that
	// it has on its disk, and the querier only the rest.
	OwnBlocks []string
	// Late asks the job for the replicas to set [Response.Late]; nil if no other job reads blocks.
	Late *LateCheck
	// Open asks the job for the replicas to set [Response.Open]; nil if no other job can have parts of its traces.
	Open *OpenCheck
	// Locate makes a job set [Response.Located] for these ascending traces, instead of evaluating its query.
	Locate []trace.ID
	// WholeTraces requires that every trace is evaluated in one place, with all of its spans.
	WholeTraces bool
	// Margin is the time around the range for which the query-frontend has listed blocks too. Their spans complete the
	// traces of the range, so the result is partial if they are missing.
	Margin time.Duration
	// BoundaryBlocks lists the blocks just older than RecentBlocks. With WholeTraces, replicas evaluate the traces that lie
	// in both.
	BoundaryBlocks []string
	// Confirm makes a replica run the request only if it has every span that was acknowledged before.
	Confirm bool
	// MayDecline says that the querier can ask other owners, so the replica need not copy many spans for Confirm. See
	// [Response.Declined]. Without Confirm, it says that the querier will ask again if the replica knows another ring.
	MayDecline bool
	// View identifies what the querier knows of the ring of the replicas, 0 for unknown. The response is incomplete with the
	// code [gap.OtherView] if a replica knows another ring.
	View uint64
	// ViewTime is the last change of a partition's state that the querier knows, in Unix seconds, 0 for unknown. It tells
	// rings apart that have the same View because a change was undone.
	ViewTime int64
	// Disk is the disk of the replica in the querier's ring, 0 for unknown. A replica that has returned on another disk
	// responds as if it knew another ring, because the querier does not know yet that the earlier disk is absent.
	Disk uint64
	// Placement has the other settings by which the querier has chosen the replica; nil for unknown.
	Placement *Placement
	// Deletions identifies the tenant's deletions that the response must honour; it is empty if there are none.
	Deletions string
	// Split is set for a live-store that may share traces with other partitions.
	Split *Split
	// MaxTraceBytes allows a lookup to leave out spans of a larger trace; 0 is no limit. The response may still be
	// larger until [Response.CutTrace] is called.
	MaxTraceBytes int
	// TraceShare restricts a lookup to some spans. A node of the previous release ignores it.
	TraceShare trace.Share
}

// OtherView is the text of a gap with the code [gap.OtherView].
const OtherView = "the querier and the replica do not know the same ring yet"

// TraceIDs returns the ascending traces of a lookup.
func (q *Request) TraceIDs() []trace.ID { return append([]trace.ID{*q.TraceID}, q.MoreTraces...) }

// TimeRange returns the time of the spans that the request needs, in Unix nanoseconds. An end of 0 is open.
func (q *Request) TimeRange() (start, end int64) {
	switch {
	case q.Search != nil:
		start, end = q.Search.Start, q.Search.End
	case q.Metrics != nil:
		start, end = q.Metrics.Start, q.Metrics.End
	case q.Tags != nil:
		start, end = q.Tags.Start, q.Tags.End
	case q.TagValues != nil:
		start, end = q.TagValues.Start, q.TagValues.End
	}
	return dedup.Widen(start, end, q.Margin)
}

// TraceUse returns what the query of the request needs of the other spans of a trace, apart from the order of a search.
func (q *Request) TraceUse(ctx context.Context) planner.TraceUse {
	switch {
	case q.Search != nil:
		return metrics.TraceUse(q.Search.Query)
	case q.Metrics != nil:
		return metrics.TraceUse(q.Metrics.Query)
	case q.Tags != nil:
		return q.Tags.TraceUse(ctx)
	case q.TagValues != nil:
		return q.TagValues.TraceUse(ctx)
	}
	return planner.TraceUse{}
}

// NeededMargin returns the value for Margin. It is 0 if the parts of a trace can be evaluated apart.
func (q *Request) NeededMargin(ctx context.Context) time.Duration {
	switch {
	case q.Search == nil:
		return q.TraceUse(ctx).Margin()
	case NeedsWholeTraces(q.Search.Query):
		return search.Margin
	}
	return 0
}

// CountOnce reports whether the request is divided between replicas by the tokens of traces, so that one replica evaluates all
// spans of a trace.
func (q *Request) CountOnce() bool { return q.Metrics != nil || q.WholeTraces }

// WithTokens returns the request for a replica that counts the traces with some tokens; nil means all. It counts those of
// recent blocks by other tokens unless recentBlocks is nil, see [dedup.Options].
func (q *Request) WithTokens(tokens, recentBlocks []ring.TokenRange) *Request {
	part := *q
	if q.Metrics != nil {
		m := *q.Metrics
		m.Tokens, m.RecentBlockTokens, part.Metrics = tokens, recentBlocks, &m
	}
	if q.Search != nil {
		s := *q.Search
		s.Tokens, s.RecentBlockTokens, part.Search = tokens, recentBlocks, &s
	}
	if t := part.ownTagTraces(); t != nil {
		t.Tokens, t.RecentBlockTokens = tokens, recentBlocks
	}
	return &part
}

// Tokens returns the tokens of the traces that a request covers, and those for recent blocks, see [Request.WithTokens].
func (q *Request) Tokens() (tokens, recentBlocks []ring.TokenRange) {
	switch {
	case q.Metrics != nil:
		return q.Metrics.Tokens, q.Metrics.RecentBlockTokens
	case q.Search != nil:
		return q.Search.Tokens, q.Search.RecentBlockTokens
	case q.Tags != nil && q.Tags.Traces != nil:
		return q.Tags.Traces.Tokens, q.Tags.Traces.RecentBlockTokens
	case q.TagValues != nil && q.TagValues.Traces != nil:
		return q.TagValues.Traces.Tokens, q.TagValues.Traces.RecentBlockTokens
	}
	return nil, nil
}

// WithIDs returns the request for the traces in the ranges; nil means all traces.
func (q *Request) WithIDs(ids []dedup.IDRange) *Request {
	part := *q
	if q.Metrics != nil {
		m := *q.Metrics
		m.IDs, part.Metrics = ids, &m
	}
	if q.Search != nil {
		s := *q.Search
		s.IDs, part.Search = ids, &s
	}
	if t := part.ownTagTraces(); t != nil {
		t.IDs = ids
	}
	return &part
}

// ownTagTraces gives a copy of a request for tags its own selection of traces. It returns nil for other requests.
func (q *Request) ownTagTraces() *tags.Traces {
	var traces **tags.Traces
	switch {
	case q.Tags != nil:
		q.Tags = new(*q.Tags)
		traces = &q.Tags.Traces
	case q.TagValues != nil:
		q.TagValues = new(*q.TagValues)
		traces = &q.TagValues.Traces
	default:
		return nil
	}
	*traces = new(*cmp.Or(*traces, &tags.Traces{Tenant: q.Tenant}))
	return *traces
}

// IsExcluded returns a test for membership in ExcludedBlocks.
func (q *Request) IsExcluded() func(id string) bool {
	ids := make(map[string]struct{}, len(q.ExcludedBlocks))
	for _, id := range q.ExcludedBlocks {
		ids[id] = struct{}{}
	}
	return func(id string) bool { _, ok := ids[id]; return ok }
}

// Job is the part of a request that one querier runs.
type Job struct {
	Request
	Recent bool     // query the replicas
	Blocks []string // ids of the blocks to read
	// Summaries names summaries that may spare reading some of Blocks. The response is the same without them.
	Summaries []string
}

// Response is the complete or partial result of a request. The field that corresponds to the request's is set.
type Response struct {
	Trace     []byte // OTLP TracesData; empty when the trace was not found
	Search    *search.Result
	Metrics   *metrics.Result
	Tags      *tags.Result
	TagValues *tags.ValuesResult
	Missing   []gap.Gap // what could not be queried, and why
	// Incomplete tells which recent spans a replica lacks. A request with Confirm has no result then.
	Incomplete gap.Gap
	// Declined has the tokens whose spans the replica would have to copy first, if that is why it is Incomplete. It can
	// answer for its other tokens. It is only set for a request with MayDecline.
	Declined []ring.TokenRange
	// Split answers [Request.Split]. It is nil if the replica runs a release that ignores it.
	Split *SplitReport
	// Holds says that the replica has recent spans of the tenant, whether they match or not.
	Holds bool
	// Late covers the start times of the spans that [Request.Late] has asked for.
	Late []Times
	// Open answers [Request.Open].
	Open OpenTraces
	// Located lists the traces of [Request.Locate] that each block has. It is nil if the querier runs a release that
	// ignores that field.
	Located map[string][]trace.ID
	// Heard lists the disks whose spans a replica has confirmed to have, with its own. It is empty if the replica has
	// compared nothing, or runs the previous release.
	Heard []uint64
	// OwnBlocks lists those of [Request.OwnBlocks] that a replica has evaluated.
	OwnBlocks []string
	// MaxListAge is set if the response leaves out spans because blocks have had them for this long. An older list of
	// blocks may lack these spans. It is a duration, so that the clocks of two processes need not agree.
	MaxListAge time.Duration
}

// EmptyResponse returns the response of a node without matching spans.
func (q *Request) EmptyResponse() *Response {
	switch {
	case q.Search != nil:
		return &Response{Search: new(search.Result)}
	case q.Metrics != nil:
		return &Response{Metrics: new(metrics.Result)}
	case q.Tags != nil:
		return &Response{Tags: new(tags.Result)}
	case q.TagValues != nil:
		return &Response{TagValues: new(tags.ValuesResult)}
	}
	return &Response{}
}

// Merge adds part to sum. Copies of spans count once in traces, and in searches with [search.Request.SpanKeys].
func (q *Request) Merge(ctx context.Context, sum, part *Response) error {
	sum.AddGaps(part.Missing...)
	if len(part.Late) > 0 {
		sum.Late = MergeTimes(sum.Late, part.Late)
	}
	sum.Open.add(part.Open)
	if part.MaxListAge > 0 {
		sum.MaxListAge = min(part.MaxListAge, cmp.Or(sum.MaxListAge, part.MaxListAge))
	}
	switch {
	case q.TraceID != nil:
		return sum.mergeTrace(part, q.MaxTraceBytes)
	case q.Search != nil:
		q.Search.Order.Merge(sum.Search, part.Search, q.Search.Limit, q.Search.SpansPerSet)
	case q.Metrics != nil:
		return sum.Metrics.Merge(ctx, part.Metrics)
	case q.Tags != nil:
		sum.Tags.Merge(part.Tags)
	case q.TagValues != nil:
		return sum.TagValues.Merge(ctx, part.TagValues)
	}
	return nil
}

func (r *Response) mergeTrace(part *Response, limit int) error {
	if len(part.Trace) == 0 {
		return nil
	}
	if len(r.Trace) == 0 {
		r.Trace = part.Trace
		return nil
	}
	merged, err := trace.Merge(r.Trace, part.Trace)
	if err != nil {
		return fmt.Errorf("merge the parts of a trace: %w", err)
	}
	r.Trace = merged
	return r.CutTrace(limit)
}

// Size estimates the memory of the parts that grow with the data, in bytes.
func (r *Response) Size() int64 {
	n := int64(len(r.Trace)+r.listedIDs()*len(trace.ID{})) + r.Split.size()
	if r.Search != nil {
		n += r.Search.Size()
	}
	if r.Metrics != nil {
		n += r.Metrics.Size()
	}
	if r.TagValues != nil {
		n += r.TagValues.Size()
	}
	return n
}

// NeedsWholeTraces reports whether the parts of a trace cannot be evaluated apart. It is false for malformed queries.
func NeedsWholeTraces(text string) bool {
	q, err := traceql.Parse(text)
	if err != nil {
		return false
	}
	order, _ := search.OrderOf(q) // an invalid one is reported when the query is prepared
	return q.NeedsWholeTraces() || order != "" && q.Pipeline != nil
}
