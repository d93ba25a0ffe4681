package recent

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/ringctl/ringctl/engine/trace"
)

// Keys are expected, looked up alone, or looked up together. They may be new or repeated within one span.
func TestKeyCodesAgreeWithAMap(t *testing.T) {
	r, h, want := rand.New(rand.NewPCG(1, 2)), newHead(), map[string]uint32{}
	for span := range 4 * cachedKeys {
		attrs, n := make([]trace.Attr, r.IntN(3*keysAtOnce)), 0
		for i := range attrs {
			n = []int{n, n + 1, n + 1, n + 1, span, r.IntN(span + 1)}[r.IntN(6)]
			attrs[i].Key = fmt.Append(nil, n)
		}
		got := h.keyCodes(attrs)
		for i, a := range attrs {
			if want[string(a.Key)] == 0 {
				want[string(a.Key)] = uint32(len(want) + 1)
			}
			if got[i] != want[string(a.Key)] {
				t.Fatalf("span %d, key %s: got the code %d, want %d", span, a.Key, got[i], want[string(a.Key)])
			}
		}
		if len(got) != len(attrs) || len(h.keys) != len(want)+1 {
			t.Fatalf("got %d codes of %d keys, want %d of %d", len(got), len(h.keys)-1, len(attrs), len(want))
		}
	}
}
