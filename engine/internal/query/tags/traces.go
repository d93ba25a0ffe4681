package tags

import (
	"context"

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

// NeedsWholeTraces reports whether the parts of a trace cannot be evaluated apart. It is false for malformed requests.
func (r *Request) NeedsWholeTraces(ctx context.Context) bool {
	f, err := newFilter(ctx, r.Query, 0, 0)
	return err == nil && f.needsTraces()
}

// NeedsWholeTraces is [Request.NeedsWholeTraces] for values.
func (r *ValuesRequest) NeedsWholeTraces(ctx context.Context) bool {
	_, f, err := r.compile(ctx)
	return err == nil && f.needsTraces()
}

// JoinsSpans is [Request.NeedsWholeTraces], but false for a mere test for root spans.
func (r *Request) JoinsSpans(ctx context.Context) bool {
	f, err := newFilter(ctx, r.Query, 0, 0)
	return err == nil && f.joinsSpans()
}

// JoinsSpans is [Request.JoinsSpans] for values.
func (r *ValuesRequest) JoinsSpans(ctx context.Context) bool {
	_, f, err := r.compile(ctx)
	return err == nil && f.joinsSpans()
}

func (f *filter) joinsSpans() bool { return f.use.Joined || f.use.RootNames || f.use.Times }

// ListsFields reports whether the request may use [columnar.Info.Fields], to skip segments without its key.
func (r *ValuesRequest) ListsFields() bool {
	attr, err := parseTag(r.Tag)
	return err == nil && (attr.Scope == traceql.ScopeEvent || attr.Scope == traceql.ScopeLink)
}
