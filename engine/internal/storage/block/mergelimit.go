package block

import (
	"fmt"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// TraceSizeError reports that a merge would take more than MergeOptions.TraceMemory. A trace is merged at once,
// because its nested sets depend on all of its spans.
type TraceSizeError struct {
	Trace trace.ID
	Spans int
	// Blocks are the inputs without which the trace fits.
	Blocks []ID
}

// Error implements error.
func (e *TraceSizeError) Error() string {
	return fmt.Sprintf("trace %x with %d spans is too large for the memory of this process", e.Trace[:], e.Spans)
}

// sizeJoinedRow is the memory for ordering and nesting one span of a trace, apart from its values.
const sizeJoinedRow = 300

// checkSize returns a [*TraceSizeError] if a trace does not fit.
func (m *merger) checkSize(j *joinedTrace) error {
	if m.o.TraceMemory == 0 {
		return nil
	}
	var memory int64
	var beyond []ID
	for _, part := range j.parts {
		// The values of a column are held as they were read and as they are written.
		need := int64(part.to-part.from) * (sizeJoinedRow + 2*part.source.rowBytes)
		if memory+need > m.o.TraceMemory {
			beyond = append(beyond, part.source.in.b.meta.ID)
			continue
		}
		memory += need
	}
	if len(beyond) == 0 {
		return nil
	}
	return &TraceSizeError{Trace: j.id, Spans: j.n, Blocks: beyond}
}
