package lru

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// A map behaves like a list of keys to whose front every use moves its key.
func TestAgainstList(t *testing.T) {
	var m Map[int, int]
	var want []int
	rng := rand.New(rand.NewPCG(1, 2))
	for step := range 2000 {
		key := rng.IntN(12)
		had := slices.Contains(want, key)
		others := slices.DeleteFunc(slices.Clone(want), func(k int) bool { return k == key })
		switch rng.IntN(4) {
		case 0, 1:
			m.Put(key, -key, int64(key))
			want = slices.Insert(others, 0, key)
		case 2:
			if value, ok := m.Use(key); ok != had || (ok && value != -key) {
				t.Fatalf("step %d: Use(%d) = %d, %v; the keys are %v", step, key, value, ok, want)
			}
			if had {
				want = slices.Insert(others, 0, key)
			}
		case 3:
			want = others
		}
		var got []int
		size := int64(0)
		for k := range m.All() {
			if !slices.Contains(want, k) {
				m.Remove(k)
				continue
			}
			got, size = append(got, k), size+int64(k)
		}
		if !slices.Equal(got, want) || m.Len() != len(want) || m.Size() != size || m.Has(key) != slices.Contains(want, key) {
			t.Fatalf("step %d: got %v, length %d, size %d; want %v, size %d", step, got, m.Len(), m.Size(), want, size)
		}
		if len(want) > 0 && m.Oldest() != want[len(want)-1] {
			t.Fatalf("step %d: the oldest is %d, want the last of %v", step, m.Oldest(), want)
		}
	}
}
