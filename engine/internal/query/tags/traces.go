package tags

import (
	"context"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Traces selects the traces that one place evaluates of a request that needs them whole; see [dedup.Options].
type Traces struct {
	Tenant                    string
	Tokens, RecentBlockTokens []ring.TokenRange
	IDs                       []dedup.IDRange
}

// Margin returns the time around the range in which the request reads further spans of its traces. It is 0 if the parts
// of a trace can be evaluated apart, and for malformed requests.
func (r *Request) Margin(ctx context.Context) time.Duration {
	f, err := newFilter(ctx, r.Query, 0, 0)
	if err != nil {
		return 0
	}
	return f.use.Margin()
}

// Margin is [Request.Margin] for values.
func (r *ValuesRequest) Margin(ctx context.Context) time.Duration {
	_, f, err := r.compile(ctx)
	if err != nil {
		return 0
	}
	return f.use.Margin()
}

// JoinsSpans reports whether the request needs more of whole traces than a test for root spans.
func (r *Request) JoinsSpans(ctx context.Context) bool {
	f, err := newFilter(ctx, r.Query, 0, 0)
	return err == nil && f.use.JoinsSpans()
}

// JoinsSpans is [Request.JoinsSpans] for values.
func (r *ValuesRequest) JoinsSpans(ctx context.Context) bool {
	_, f, err := r.compile(ctx)
	return err == nil && f.use.JoinsSpans()
}

// ListsFields reports whether the request may use [columnar.Info.Fields], to skip segments without its key.
func (r *ValuesRequest) ListsFields() bool {
	attr, err := parseTag(r.Tag)
	return err == nil && (attr.Scope == traceql.ScopeEvent || attr.Scope == traceql.ScopeLink)
}
