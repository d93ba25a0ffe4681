package tokenset

import (
	"fmt"
	"testing"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

func TestUnionAndDifference(t *testing.T) {
	r := func(pairs ...uint32) (out []ring.TokenRange) {
		for i := 0; i < len(pairs); i += 2 {
			out = append(out, ring.TokenRange{First: pairs[i], Last: pairs[i+1]})
		}
		return out
	}
	const top = ^uint32(0)
	for _, tt := range []struct{ a, b, union, difference []ring.TokenRange }{
		{r(0, 9), nil, r(0, 9), r(0, 9)},
		{r(0, 9), r(3, 5), r(0, 9), r(0, 2, 6, 9)},
		{r(0, 9, 20, top), r(5, 25), r(0, top), r(0, 4, 26, top)},
		{r(0, top), r(0, top), r(0, top), nil},
		{r(5, 6), r(7, 8), r(5, 8), r(5, 6)},
	} {
		if got := Union(tt.a, tt.b); fmt.Sprint(got) != fmt.Sprint(tt.union) {
			t.Errorf("Union(%v, %v) = %v", tt.a, tt.b, got)
		}
		if got := Subtract(tt.a, tt.b); fmt.Sprint(got) != fmt.Sprint(tt.difference) {
			t.Errorf("Subtract(%v, %v) = %v", tt.a, tt.b, got)
		}
	}
}
