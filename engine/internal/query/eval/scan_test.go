package eval

import (
	"testing"

	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

func TestRowsBeyondAUsualSegmentTakeRoom(t *testing.T) {
	for name, c := range map[string]struct {
		rows, room int
		want       int64
	}{
		"a usual segment":   {usualRows, 1000, usualRows},
		"a large one":       {usualRows + 1000, 1000, usualRows},
		"too little room":   {usualRows + 1001, 1000, usualRows + 1001},
		"a process without": {usualRows + 1, 0, usualRows + 1},
	} {
		all := budget.New(0, "key")
		if c.room > 0 {
			all.WithRoom(int64(c.room), nil)
		}
		ctx, end := budget.Step(budget.NewContext(t.Context(), all))
		s := Scan{Context: ctx, Memory: budget.FromContext(ctx)}
		if err := s.TakeRows(1, c.rows); err != nil || all.Used() != c.want {
			t.Errorf("%s: got %d bytes of the budget and error %v, want %d", name, all.Used(), err, c.want)
		}
		end()
	}
}
