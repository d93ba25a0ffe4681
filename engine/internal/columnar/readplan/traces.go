package readplan

import (
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// ForTraces returns the needs of [columnar.EachTrace] on all segments of a source. ids must ascend.
func ForTraces(source columnar.Source, ids []trace.ID) Needs {
	if len(ids) > columnar.MaxFinds*len(source.Segments()) {
		return Needs{Traces: true}
	}
	return Needs{Traces: true, IDs: ids}
}
