package frontend

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/read/querytrack"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Tracker returns the running and the finished queries of the frontend.
func (f *Frontend) Tracker() *querytrack.Tracker { return &f.tracker }

// client is the sender of a request over HTTP or gRPC.
type client struct {
	addr   string
	header func(name string) string // nil for a request of this process
}

func (c client) caller() traceapi.Caller {
	if c.header == nil {
		return traceapi.Caller{}
	}
	return traceapi.Caller{Address: c.addr, ForwardedFor: c.header("X-Forwarded-For"), User: c.header("X-Grafana-User"),
		Dashboard: c.header("X-Dashboard-Uid"), Panel: c.header("X-Panel-Id")}
}

// track lists the query of the session, which is its first request, and refuses it if an override blocks it.
func (s *session) track(req *query.Request, w timeRange) error {
	if s.query == nil || s.query.Kind != "" {
		return nil
	}
	text, form := textAndForm(req)
	s.logMessage = logMessageOf(req)
	s.f.tracker.Start(s.query, querytrack.Description{Tenant: strings.Join(s.tenants, "|"), Kind: s.op,
		Caller: s.client.caller(), Text: text, Form: querytrack.Cut(form), Start: w.start, End: w.end})
	if s.client.header == nil { // pins and deletions must work for a blocked tenant too
		return nil
	}
	for _, rule := range s.limits.blocked {
		isOther := func(id trace.ID) bool { return rule.Matches(id.String(), form) }
		if rule.Matches(text, form) || slices.ContainsFunc(req.MoreTraces, isOther) {
			s.query.MarkBlocked()
			return badRequest("the query is blocked by an operator (read.blocked_queries): %s", rule.Reason)
		}
	}
	return nil
}

// textAndForm returns the text of a request, and that text without its values.
func textAndForm(req *query.Request) (text, form string) {
	switch {
	case req.TraceID != nil:
		return req.TraceID.String(), "trace by ID"
	case req.Search != nil:
		return req.Search.Query, traceql.Form(req.Search.Query)
	case req.Metrics != nil:
		return req.Metrics.Query, traceql.Form(req.Metrics.Query)
	case req.Tags != nil:
		return withSubject("tags", req.Tags.Query)
	}
	return withSubject("values of "+req.TagValues.Tag, req.TagValues.Query)
}

func withSubject(subject, filter string) (text, form string) {
	if filter == "" {
		return subject, subject
	}
	return subject + " " + filter, subject + " " + traceql.Form(filter)
}

// inspected returns the spans and bytes that a job has read. A lookup has no statistics, so its trace counts.
func inspected(r *query.Response) (spans, bytes int64) {
	var stats *eval.Stats
	switch {
	case r == nil:
		return 0, 0
	case r.Search != nil:
		stats = &r.Search.Stats
	case r.Metrics != nil:
		stats = &r.Metrics.Stats
	case r.Tags != nil:
		stats = &r.Tags.Stats
	case r.TagValues != nil:
		stats = &r.TagValues.Stats
	default:
		return 0, int64(len(r.Trace))
	}
	return stats.Spans, stats.Bytes
}

// explainCancellation returns the words of the operator if an error follows from a cancellation, and otherwise err.
func explainCancellation(ctx context.Context, err error) error {
	if cause := context.Cause(ctx); err != nil && isCancelled(cause) {
		return cause
	}
	return err
}

// isCancelled reports whether an operator has cancelled the query.
func isCancelled(err error) bool {
	_, is := errors.AsType[*querytrack.CancelledError](err)
	return is
}
