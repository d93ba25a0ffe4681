package executor

import (
	"context"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/query"
)

// OpenContext returns the context in which to open the blocks of a request. Blocks of Tempo read their attribute keys
// when they are opened, unless it says that the request does not list them.
func OpenContext(ctx context.Context, req *query.Request) context.Context {
	lists := req.Tags != nil || req.Metrics != nil && strings.Contains(req.Metrics.Query, "compare")
	if v := req.TagValues; v != nil {
		lists = strings.Contains(v.Tag, "event") || strings.Contains(v.Tag, "link")
	}
	if lists {
		return ctx
	}
	return readplan.WithoutFields(ctx)
}
