package frontend

import (
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/read/querytrack"
	"github.com/ringctl/ringctl/engine/internal/support/querycost"
)

// logMessageOf returns the message with which Tempo logs the end of such a request.
func logMessageOf(req *query.Request) string {
	switch {
	case req.TraceID != nil:
		return "trace id response"
	case req.Search != nil:
		return "search response"
	case req.Metrics != nil && req.Metrics.Instant:
		return "query instant results"
	case req.Metrics != nil:
		return "query range response"
	case req.Tags != nil:
		return "search tag response"
	}
	return "search tag values response"
}

// logQuery logs a request with the names of Tempo's fields, if all requests are logged.
func (s *session) logQuery(p *querytrack.Progress, err error) {
	if !s.f.cfg.LogQueries && len(s.f.cfg.LogHeaders) == 0 {
		return
	}
	q := s.query
	message := s.logMessage
	status := 200
	if message == "" {
		message = "query refused"
	}
	if err != nil {
		status = httpStatus(err)
	}
	fields := []any{"tenant", strings.Join(s.tenants, "|"), "op", s.op, "id", q.ID(), "caller", s.client.addr,
		"query", querytrack.Cut(q.Text), "range_seconds", int64(q.Range() / time.Second),
		"duration_seconds", p.Age.Seconds(), "total_requests", p.Jobs, "completed_requests", p.JobsDone,
		"inspected_bytes", p.Cost.Bytes, "inspected_spans", p.Cost.Spans, "status_code", status}
	if err != nil {
		fields = append(fields, "error", querytrack.Cut(err.Error()))
	}
	for _, name := range s.f.cfg.LogHeaders {
		if s.client.header != nil && s.client.header(name) != "" {
			key := "header_" + strings.ReplaceAll(strings.ToLower(name), "-", "_")
			fields = append(fields, key, querytrack.Cut(s.client.header(name)))
		}
	}
	s.f.log.Info(message, fields...)
}

// logIfSlow logs a request with what it took from object storage on all nodes.
func (s *session) logIfSlow(took time.Duration, err error) {
	if s.f.cfg.SlowQuery <= 0 || took < s.f.cfg.SlowQuery {
		return
	}
	cost := querycost.From(s.ctx).Total()
	s.f.log.Warn("slow query",
		"op", s.op, "tenant", strings.Join(s.tenants, "|"), "query", querytrack.Cut(s.query.Text),
		"range", s.query.Range(), "took", took.Round(time.Millisecond), "code", codeOf(err),
		"storage_requests", cost.Requests, "storage_bytes", cost.Bytes,
		"storage_mean_latency", (cost.Latency / time.Duration(max(cost.Requests, 1))).Round(time.Millisecond),
		"caller", s.client.addr)
}
