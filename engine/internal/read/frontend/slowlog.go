package frontend

import (
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/querycost"
)

// maxLogged bounds the text of a query in the log.
const maxLogged = 1 << 10

// logIfSlow logs a request with what it took from object storage on all nodes.
func (s *session) logIfSlow(took time.Duration, err error) {
	if s.f.cfg.SlowQuery <= 0 || took < s.f.cfg.SlowQuery {
		return
	}
	cost := querycost.From(s.ctx).Total()
	s.f.log.Warn("slow query",
		"op", s.op, "tenant", strings.Join(s.tenants, "|"), "query", s.text[:min(len(s.text), maxLogged)],
		"range", time.Duration(s.window.end-s.window.start), "took", took.Round(time.Millisecond), "code", codeOf(err),
		"storage_requests", cost.Requests, "storage_bytes", cost.Bytes,
		"storage_mean_latency", (cost.Latency / time.Duration(max(cost.Requests, 1))).Round(time.Millisecond))
}

// textOf describes a request for the log.
func textOf(req *query.Request) string {
	switch {
	case req.TraceID != nil:
		return req.TraceID.String()
	case req.Search != nil:
		return req.Search.Query
	case req.Metrics != nil:
		return req.Metrics.Query
	case req.Tags != nil:
		return req.Tags.Query
	case req.TagValues != nil:
		return req.TagValues.Tag + " " + req.TagValues.Query
	}
	return ""
}
