package querytrack

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/querycost"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// Description holds the caller and the content of a query.
type Description struct {
	Tenant, Kind string
	Caller       traceapi.Caller
	Text, Form   string
	Start, End   int64 // Unix ns; 0 is open
}

// Range returns the length of the time range, or 0 if it is open.
func (d *Description) Range() time.Duration {
	if d.Start == 0 || d.End == 0 {
		return 0
	}
	return time.Duration(d.End - d.Start)
}

// Query follows one request. It is safe for concurrent use, and a nil Query counts nothing.
type Query struct {
	Description // is set by [Tracker.Start]

	id      uint64 // 0 until then
	began   time.Time
	cancel  context.CancelCauseFunc
	storage *querycost.Counter
	// isBlocked is set if a rule has refused the query, and wasListed once an operator may have seen its ID.
	isBlocked, wasListed atomic.Bool

	mu             sync.Mutex
	jobs, jobsDone int
	spans, bytes   int64
	// jobTime has the ends of all jobs minus their starts, each measured from began. Adding the age of the query once
	// for each running job gives the time so far.
	jobTime time.Duration
}

type queryKey struct{}

// Begin returns a query, and a context that ends when the query is cancelled. The caller must end ctx afterwards.
func Begin(ctx context.Context) (context.Context, *Query) {
	q := &Query{began: time.Now()}
	ctx, q.storage = querycost.Begin(ctx)
	ctx, q.cancel = context.WithCancelCause(ctx)
	return context.WithValue(ctx, queryKey{}, q), q
}

// From returns the query of ctx, or nil.
func From(ctx context.Context) *Query {
	q, _ := ctx.Value(queryKey{}).(*Query)
	return q
}

// ID returns the name by which the query can be cancelled, or "" if it has not started.
func (q *Query) ID() string {
	if q.id == 0 {
		return ""
	}
	return fmt.Sprintf("%012x", q.id)
}

// MarkBlocked counts the query as blocked instead of failed.
func (q *Query) MarkBlocked() { q.isBlocked.Store(true) }

// StartJob counts a job that is sent to a querier.
func (q *Query) StartJob() {
	if q == nil {
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.jobs++
	q.jobTime -= time.Since(q.began)
}

// EndJob counts the end of a job with the spans and bytes that it has inspected.
func (q *Query) EndJob(spans, bytes int64) {
	if q == nil {
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.jobsDone++
	q.jobTime += time.Since(q.began)
	q.spans = q.spans + spans
	q.bytes = q.bytes + bytes
}

// Progress is the state of a query at one moment.
type Progress struct {
	Age            time.Duration
	Jobs, JobsDone int
	Cost           traceapi.QueryCost
}

// Progress returns the state of the query now.
func (q *Query) Progress() Progress {
	q.mu.Lock()
	defer q.mu.Unlock()
	age := time.Since(q.began)
	jobTime := q.jobTime + time.Duration(q.jobs-q.jobsDone)*age
	return Progress{Age: age, Jobs: q.jobs, JobsDone: q.jobsDone, Cost: traceapi.QueryCost{
		JobTime: jobTime.Seconds(), Spans: q.spans, Bytes: q.bytes, StorageRequests: q.storage.Total().Requests,
	}}
}

func (q *Query) describe(frontend string) traceapi.Query {
	q.wasListed.Store(true)
	p := q.Progress()
	return traceapi.Query{ID: q.ID(), Frontend: frontend, Tenant: q.Tenant, Kind: q.Kind, Caller: cutCaller(q.Caller),
		Text: Cut(q.Text), Form: q.Form, Start: timeOf(q.Start), End: timeOf(q.End), Age: p.Age.Seconds(),
		Jobs: p.Jobs, JobsDone: p.JobsDone, Cost: p.Cost, FormID: traceapi.FormID(q.Tenant, q.Form)}
}

func timeOf(ns int64) time.Time {
	if ns == 0 {
		return time.Time{}
	}
	return time.Unix(0, ns).UTC()
}

// The longest text of a query, and of a header of its caller, that is kept.
const (
	maxText   = 2 << 10
	maxHeader = 128
)

// Cut shortens the text or the form of a query to the length that is listed and logged.
func Cut(text string) string { return cut(text, maxText) }

func cut(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "…"
}

func cutCaller(c traceapi.Caller) traceapi.Caller {
	for _, text := range []*string{&c.ForwardedFor, &c.User, &c.Dashboard, &c.Panel} {
		*text = cut(*text, maxHeader)
	}
	return c
}
