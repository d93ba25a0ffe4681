package groupset

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/ringctl/ringctl/engine/trace"
)

// A set numbers groups as a map does, and its lists outlive the buffers of the caller and a reset.
func TestSetAgreesWithAMap(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	describe := func(g *trace.Group) string { return fmt.Sprintf("%s|%s|%s", g.Raw, g.SchemaURL, g.Unknown) }
	text := func(distinct int) []byte {
		return bytes.Repeat(fmt.Append(nil, r.IntN(distinct)), []int{0, 0, 1, 1, 1, 50, 50, 6000}[r.IntN(8)])
	}
	var s Set
	var lists [2][]trace.Group
	numbers := [2]map[string]uint32{{}, {}}
	for round, known := range numbers {
		for range 3000 {
			g := trace.Group{Raw: text(200), SchemaURL: text(1), Unknown: text(1)}
			want, found := known[describe(&g)]
			if !found {
				want = uint32(len(known))
				known[describe(&g)] = want
			}
			if got := s.AddCopy(&g); got != want {
				t.Fatalf("%.50s: got the number %d, want %d", describe(&g), got, want)
			}
			clear(g.Raw)
			clear(g.SchemaURL)
			clear(g.Unknown)
		}
		lists[round] = s.List
		s.Reset()
	}
	for round, known := range numbers {
		for want, number := range known {
			if got := describe(&lists[round][number]); got != want {
				t.Fatalf("group %d: got %.50q, want %.50q", number, got, want)
			}
		}
	}
}
