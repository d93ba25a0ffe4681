package frontend

import (
	"cmp"
	"math"

	"github.com/ringctl/ringctl/engine/internal/query/metrics"
)

// ResultLimits bounds the parts of results.
type ResultLimits struct {
	DefaultSpansPerSet int // of a search that names no number; 0: MaxSpansPerSet
	MaxSpansPerSet     int // 0: no limit
	MaxSeries          int // 0: only the built-in limit
	MaxExemplars       int // 0: none
}

// complete returns the limits with numbers in place of "no limit" for spans, and the defaults for nil.
func (l *ResultLimits) complete() *ResultLimits {
	out := *cmp.Or(l, &ResultLimits{DefaultSpansPerSet: defaultSpansPerSet, MaxSpansPerSet: maxSpansPerSet, MaxExemplars: metrics.MaxExemplars})
	out.MaxSpansPerSet = cmp.Or(out.MaxSpansPerSet, math.MaxInt32)
	out.DefaultSpansPerSet = stricter(out.DefaultSpansPerSet, out.MaxSpansPerSet)
	return &out
}
