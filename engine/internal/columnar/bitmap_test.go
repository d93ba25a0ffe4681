package columnar

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestEvery(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for n := 1; n < 200; n++ {
		b := NewBitmap(1000)
		for range r.IntN(3000) {
			b.Set(r.Uint32N(1000))
		}
		var want []uint32
		for rows := range slices.Chunk(b.Append(nil), n) {
			want = append(want, rows[0])
		}
		if got := slices.Collect(b.Every(n)); !slices.Equal(got, want) {
			t.Fatalf("every %d: %v, want %v", n, got, want)
		}
	}
}
