package tags

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Traces selects the traces that one place evaluates of a request that needs them whole; see [dedup.Options].
type Traces struct {
	Tenant                    string
	Tokens, RecentBlockTokens []ring.TokenRange
	IDs                       []dedup.IDRange
}

// TraceUse returns what the request needs of the other spans of a trace. That is nothing for a malformed request.
func (r *Request) TraceUse(ctx context.Context) planner.TraceUse {
	f, err := newFilter(ctx, r.Query, 0, 0)
	if err != nil {
		return planner.TraceUse{}
	}
	return f.use
}

// TraceUse is [Request.TraceUse] for values.
func (r *ValuesRequest) TraceUse(ctx context.Context) planner.TraceUse {
	_, f, err := r.compile(ctx)
	if err != nil {
		return planner.TraceUse{}
	}
	return f.use
}

// ListsFields reports whether the request may use [columnar.Info.Fields], to skip segments without its key.
func (r *ValuesRequest) ListsFields() bool {
	attr, err := parseTag(r.Tag)
	return err == nil && (attr.Scope == traceql.ScopeEvent || attr.Scope == traceql.ScopeLink)
}
