package metrics

import (
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

const (
	// maxComparedValue is the size of the longest value that compare() shows whole. Each attribute has up to twenty
	// labels, and more while it is counted, so images or documents would take all memory of a query.
	maxComparedValue = 64 << 10
	// shownStart is so short that the label stays within maxLabelBytes, and is never read again.
	shownStart = 72
)

// comparedValue returns what compare() counts and shows for a value: the value itself, or for a very long one its
// start, its size and a hash, which keeps different values apart.
func comparedValue(v trace.Value) trace.Value {
	if len(v.Bytes) <= maxComparedValue {
		return v
	}
	return trace.StringValue(eval.Abbreviate(v, shownStart))
}
