package recent

import (
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// namedAlike returns a span that differs from the others of this function only in its name.
func namedAlike(n int) *trace.Span {
	name := []byte(strconv.Itoa(n))
	return &trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}, Start: 1e18, End: 1e18, Name: name}
}

func exportOfAlike(numbers ...int) []byte {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	for _, n := range numbers {
		b.AddSpan(namedAlike(n))
	}
	return b.Append(nil)
}

// collidingSpans returns the numbers of two spans with one key.
func collidingSpans() (first, second int) {
	var origin trace.Origin
	origin.SetResource(nil)
	origin.SetScope(nil)
	seen := map[trace.Content]int{}
	for n := 1000; ; n++ {
		content := origin.Content(namedAlike(n))
		if earlier, ok := seen[content]; ok {
			return earlier, n
		}
		seen[content] = n
	}
}

// repair copies the spans that one store lacks from another, as replicas do, and returns their number.
func repair(t *testing.T, to, from *Store) int {
	t.Helper()
	ctx, since := t.Context(), time.Unix(0, 0)
	listed, err := from.SpanKeys(ctx, "a", since, nil, 0, 1)
	missing := map[uint64]struct{}{}
	for _, key := range listed {
		missing[key] = struct{}{}
	}
	err = errors.Join(err, to.RemoveHeld(ctx, "a", since, missing))
	otlp, ofFetch := from.SpansWithKeys(ctx, "a", since, missing, 1<<20)
	var b trace.Batch
	if err := errors.Join(err, ofFetch, b.Reset(otlp)); err != nil {
		t.Fatal(err)
	}
	if b.Traces() == 0 {
		return 0
	}
	if _, err := to.Repair(ctx, "a", otlp); err != nil {
		t.Fatal(err)
	}
	return b.TraceSpans(0)
}

func TestRepairTellsSpansWithOneKeyApart(t *testing.T) {
	first, second := collidingSpans()
	crowd := make([]int, 100)
	for i := range crowd {
		crowd[i] = i
	}
	for name, tt := range map[string]struct {
		has     []int
		flushes [2]bool // after each of the two exports
		want    int
	}{
		"both are missing":            {crowd, [2]bool{}, 2},
		"one is missing":              {append([]int{first}, crowd...), [2]bool{}, 1},
		"the first one is in a block": {append([]int{first}, crowd...), [2]bool{true, false}, 1},
		"both are in blocks":          {[]int{second}, [2]bool{true, true}, 101},
	} {
		t.Run(name, func(t *testing.T) {
			whole, lacking := small(t, Config{}), small(t, Config{})
			err := lacking.Push(t.Context(), "a", exportOfAlike(tt.has...))
			for i, n := range []int{first, second} {
				err = errors.Join(err, whole.Push(t.Context(), "a", exportOfAlike(append([]int{n}, crowd...)...)))
				if tt.flushes[i] {
					err = errors.Join(err, whole.Flush(t.Context()), lacking.Flush(t.Context()))
				}
			}
			if err != nil {
				t.Fatal(err)
			}
			if got := repair(t, lacking, whole); got != tt.want {
				t.Errorf("got %d copied spans, want %d", got, tt.want)
			}
			if again, back := repair(t, lacking, whole), repair(t, whole, lacking); again+back > 0 {
				t.Errorf("got %d and %d further copies, want none", again, back)
			}
		})
	}
}
