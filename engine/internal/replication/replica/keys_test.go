package replica

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// idKeysOnly hides the keys by content, like a replica of a release without them.
type idKeysOnly struct{ Store }

// namesake returns a span that differs from the others of this function only in an attribute.
func namesake(at time.Time, n int) []byte {
	var b trace.Builder
	start := uint64(at.UnixNano())
	b.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}, Start: start, End: start + 5,
		Attrs: []trace.Attr{{Key: []byte("n"), Value: trace.IntValue(int64(n))}}})
	return b.Append(nil)
}

// TestReplicasAgreeOnKeys gives each of three replicas one span that the others lack.
func TestReplicasAgreeOnKeys(t *testing.T) {
	for name, mixed := range map[string]bool{"spans with one ID": false, "a replica without keys by content": true} {
		t.Run(name, func(t *testing.T) {
			peers, now := open(t, 3, "a", "b", "c"), time.Now()
			if mixed {
				peers["b"].Reconciler.store = idKeysOnly{peers["b"].store}
			}
			for n, id := range []string{"a", "b", "c"} {
				otlp := namesake(now, n)
				if mixed {
					otlp = export(trace.ID{byte(n), 1}, 1)
				}
				if err := peers[id].Push(t.Context(), "t", otlp, now); err != nil {
					t.Fatal(err)
				}
			}
			peers.run(t)
			for id, r := range peers {
				if got := count(t, r); got != 3 {
					t.Errorf("%s counts %v spans, want 3", id, got)
				}
			}
		})
	}
}
