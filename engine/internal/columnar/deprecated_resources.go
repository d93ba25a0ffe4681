package columnar

import (
	"context"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// ResourceFinder is a Segment that may find some resources without its whole table.
//
// Deprecated: queries use [Segment.Table].
type ResourceFinder interface {
	FindResources(ctx context.Context) func(entry uint32) (trace.Group, error)
}

// ResourceExcluder is a Segment that may rule out a text in its resources without its table.
//
// Deprecated: queries use [Segment.Table].
type ResourceExcluder interface {
	ResourcesLack(ctx context.Context, text []byte) bool
}
