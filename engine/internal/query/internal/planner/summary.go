package planner

import (
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// SeriesUse lists what a request needs to know of a span, in the terms of summaries.
type SeriesUse struct {
	Names    bool
	RootTest bool
	Other    bool // something besides these, the service, the kind and the status
}

// AddField adds the needs of an expression, which may be nil.
func (u *SeriesUse) AddField(f traceql.Field) {
	switch f := f.(type) {
	case nil, *traceql.Lit:
	case *traceql.Unary:
		u.AddField(f.Expr)
	case *traceql.Binary:
		if isRootTest(f) {
			u.RootTest = true
			return
		}
		u.AddField(f.Left)
		u.AddField(f.Right)
	case *traceql.Attr:
		i := f.Intrinsic
		service := i == traceql.NotIntrinsic && f.Scope == traceql.ScopeResource && f.Name == columnar.ServiceAttr
		known := service || i == traceql.Name || i == traceql.Kind || i == traceql.Status
		u.Names, u.Other = u.Names || i == traceql.Name, u.Other || f.Parent || !known
	default:
		u.Other = true
	}
}

// AddStages adds the needs of the stages of a pipeline, and reports whether only root spans pass them.
func (u *SeriesUse) AddStages(stages ...traceql.Stage) (onlyRoots bool) {
	for _, stage := range stages {
		if f, ok := stage.(*traceql.Filter); ok {
			u.AddField(f.Expr)
			onlyRoots = onlyRoots || RequiresRoot(f.Expr)
		} else {
			u.Other = true
		}
	}
	return onlyRoots
}
