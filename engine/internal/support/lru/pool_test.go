package lru

import (
	"math/rand/v2"
	"testing"
)

// scan looks up n values, adds those that are missing, and returns the hits.
func scan(c *Cache[int, bool], n int, size int64) (hits int) {
	for key := range n {
		if _, ok := c.Get(key); ok {
			hits++
		} else {
			c.Put(key, true, size)
		}
	}
	return hits
}

func TestValuesStayForTheLifeOfTheirKind(t *testing.T) {
	for _, c := range []struct {
		kind          Kind
		columns, want int // values of 10 bytes that pass a pool of 1000; hits of the 10 values from before
	}{
		{Columns, 90, 10}, {Columns, 100, 0}, {Ranges, 300, 10}, {Ranges, 500, 0}, {Results, 1300, 10}, {Results, 1700, 0},
	} {
		pool := NewPool(1000)
		kept := NewCache[int, bool](pool, c.kind, nil)
		scan(kept, 10, 10)
		scan(NewCache[int, bool](pool, Columns, nil), c.columns, 10)
		if got := kept.Stats().Values; got != c.want {
			t.Errorf("%s after %d columns: got %d values, want %d", c.kind, c.columns, got, c.want)
		}
	}
}

func TestAValueThatExceedsThePoolDisplacesNothing(t *testing.T) {
	c := NewCache[int, bool](NewPool(100).Part(1000), Ranges, nil)
	scan(c, 5, 10)
	if added := c.Put(9, true, 101); added || scan(c, 5, 10) != 5 {
		t.Errorf("got added: %t and %+v, want the 5 values from before", added, c.Stats())
	}
}

func TestPoolsKeepTheirLimitsAndCountEverything(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 100 {
		pool := NewPool(r.Int64N(1000))
		part := pool.Part(r.Int64N(1000))
		var caches [Kinds]*Cache[int, bool]
		var held [Kinds]map[int]int64 // the reference: sizes by key
		var want [Kinds]Stats
		for kind := range Kinds {
			held[kind] = map[int]int64{}
			caches[kind] = NewCache[int, bool]([]*Pool{part, pool}[kind/2], kind, func(key int) {
				pool.Usage() // it may take the lock
				delete(held[kind], key)
				want[kind].Evictions++
			})
		}
		for range 300 {
			kind, key, size := r.IntN(int(Kinds)), r.IntN(20), 1+r.Int64N(100)
			before, has := held[kind][key]
			switch r.IntN(10) {
			case 0:
				pool.SetLimit(r.Int64N(1000))
			case 1:
				caches[kind].RemoveIf(func(k int, _ bool) bool { return k == key })
				delete(held[kind], key)
			case 2, 3:
				if _, got := caches[kind].Get(key); got != has {
					t.Fatalf("got a hit: %t, want %t", got, has)
				} else if has {
					want[kind].Hits++
				} else {
					want[kind].Misses++
				}
			default:
				held[kind][key] = size
				if !caches[kind].Put(key, true, size) {
					if held[kind][key] = before; !has {
						delete(held[kind], key)
					}
				}
			}
			for kind := range Kinds {
				want[kind].Values, want[kind].Bytes = len(held[kind]), 0
				for _, size := range held[kind] {
					want[kind].Bytes += size
				}
			}
			if got := pool.Stats(); got != want {
				t.Fatalf("got %+v, want %+v", got, want)
			}
			ofPart := want[Columns].Bytes + want[Ranges].Bytes
			for p, want := range map[*Pool]int64{part: ofPart, pool: ofPart + want[Results].Bytes + want[Blocks].Bytes} {
				if got, limit := p.Usage(); got != want || got > limit {
					t.Fatalf("got %d bytes, want %d, and at most %d", got, want, limit)
				}
			}
		}
	}
}
