package block_test

import (
	"bytes"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// In four inputs, one span has the attribute, so it is in their overflow lists, too long for a dictionary. The merge
// reads them through reused buffers, and moves them to the column that the first input has.
func TestLongValuesMoveFromOverflowListsToAColumn(t *testing.T) {
	values := [][]byte{[]byte("short")}
	for _, letter := range []byte("abcd") {
		values = append(values, bytes.Repeat([]byte{letter}, 2<<20))
	}
	var exports [][]byte
	for input, value := range values {
		var b trace.Builder
		b.SetResource(&trace.Group{})
		b.SetScope(&trace.Group{})
		for i := range 5000 {
			s := trace.Span{TraceID: trace.ID{1, byte(input), byte(i >> 8), byte(i)}, SpanID: trace.SpanID{1}, Start: 1, End: 1}
			if i == 0 || input == 0 {
				s.Attrs = []trace.Attr{{Key: []byte("text"), Value: trace.StringValue(value)}}
			}
			b.AddSpan(&s)
		}
		exports = append(exports, b.Append(nil))
	}
	merged, _ := mergeExports(t, exports...)
	for input, want := range values {
		if got, err := merged.Find(t.Context(), trace.ID{1, byte(input)}); err != nil || !bytes.Contains(got, want) {
			t.Errorf("input %d: got %.120q and %v, want the value %.10q", input, got, err, want)
		}
	}
}
