// Package querytrack knows the queries of one query-frontend: those that run, and the cost of the finished ones by
// their form.
//
// A request calls [Begin], and [Tracker.Start] once its query is known. The memory of a tracker is bounded: a running
// query refers to the texts of its request, and the finished ones are summed up in a table of a fixed size.
package querytrack

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// Tracker follows the queries of a query-frontend. The zero value is ready. It is safe for concurrent use.
type Tracker struct {
	Instance string // names the query-frontend in lists
	// Started is the time from which it has counted queries.
	Started time.Time

	mu      sync.Mutex
	running map[uint64]*Query
	recent  recent
	// ended has the latest finished queries that were in a list, so that an operator can still block one by its ID.
	ended []endedQuery
}

type endedQuery struct{ id, formID string }

// Scope selects the tenants whose queries a caller may see. The zero value selects none.
type Scope struct {
	All     bool     `json:"all,omitempty"`
	Tenants []string `json:"tenants,omitempty"`
}

// has reports whether the scope has every tenant of a query.
func (s Scope) has(tenants string) bool {
	isHidden := func(id string) bool { return !slices.Contains(s.Tenants, id) }
	return s.All || !slices.ContainsFunc(strings.Split(tenants, "|"), isHidden)
}

// Start lists a query, and gives it its ID. The ID is random, so it is unique among all query-frontends.
func (t *Tracker) Start(q *Query, d Description) {
	const idBits = 48
	q.Description = d
	q.id = 1 + rand.Uint64N(1<<idBits-1)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.running == nil {
		t.running = map[uint64]*Query{}
	}
	t.running[q.id] = q
}

// End moves a query to the finished ones if it has started, and returns its final state.
func (t *Tracker) End(q *Query, failed bool) Progress {
	p := q.Progress()
	if q.id == 0 {
		return p
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.running, q.id)
	t.recent.add(q, &p, failed)
	if q.wasListed.Load() {
		kept := t.ended[max(len(t.ended)-maxEnded+1, 0):]
		t.ended = append(kept, endedQuery{q.ID(), traceapi.FormID(q.Tenant, q.Form)})
	}
	return p
}

const maxEnded = 4096

// Find returns the ID, the tenant and the text of the form that belongs to the ID of a query or of a form. It returns
// nil if there is none.
func (t *Tracker) Find(id string) *traceapi.QueryForm {
	t.mu.Lock()
	if i := slices.IndexFunc(t.ended, func(q endedQuery) bool { return q.id == id }); i >= 0 {
		id = t.ended[i].formID
	}
	running := slices.Collect(maps.Values(t.running))
	t.mu.Unlock()
	for _, q := range running {
		if formID := traceapi.FormID(q.Tenant, q.Form); q.ID() == id || formID == id {
			return &traceapi.QueryForm{ID: formID, Tenant: q.Tenant, Form: q.Form}
		}
	}
	for _, f := range t.Recent(Scope{All: true}).Forms {
		if f.ID == id {
			return &traceapi.QueryForm{ID: id, Tenant: f.Tenant, Form: f.Form}
		}
	}
	return nil
}

// maxListed bounds a list of running queries.
const maxListed = 1000

// Running lists the running queries of a scope.
func (t *Tracker) Running(s Scope) *traceapi.QueryList {
	var visible []*Query
	t.mu.Lock()
	for _, q := range t.running {
		visible = append(visible, q)
	}
	t.mu.Unlock()
	list := new(traceapi.QueryList)
	for _, q := range visible {
		if s.has(q.Tenant) {
			list.Queries = append(list.Queries, q.describe(t.Instance))
		}
	}
	return JoinRunning(list)
}

// JoinRunning makes one list of the lists of several query-frontends.
func JoinRunning(lists ...*traceapi.QueryList) *traceapi.QueryList {
	all := &traceapi.QueryList{Queries: []traceapi.Query{}}
	for _, l := range lists {
		all.Queries = append(all.Queries, l.Queries...)
		all.Omitted = all.Omitted + l.Omitted
	}
	slices.SortFunc(all.Queries, func(a, b traceapi.Query) int {
		return cmp.Or(cmp.Compare(b.Cost.JobTime, a.Cost.JobTime), strings.Compare(a.ID, b.ID))
	})
	if over := len(all.Queries) - maxListed; over > 0 {
		all.Queries = all.Queries[:maxListed]
		all.Omitted = all.Omitted + over
	}
	return all
}

// CancelledError is the cause with which the context of a cancelled query ends.
type CancelledError struct{ Reason string }

// Error implements error.
func (e *CancelledError) Error() string {
	if e.Reason == "" {
		return "the query was cancelled by an operator"
	}
	return "the query was cancelled by an operator: " + e.Reason
}

// Cancel ends the query with an ID, and returns it. It returns nil if the scope has no such query.
func (t *Tracker) Cancel(s Scope, id, reason string) *traceapi.Query {
	number, _ := strconv.ParseUint(id, 16, 64) // no query has the number 0
	t.mu.Lock()
	q := t.running[number]
	t.mu.Unlock()
	if q == nil || !s.has(q.Tenant) {
		return nil
	}
	described := q.describe(t.Instance)
	q.cancel(&CancelledError{reason})
	return &described
}
