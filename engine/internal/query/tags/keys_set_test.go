package tags

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

func TestForgettingKeysKeepsTheResultAndBoundsTheMemory(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		want := Result{MaxBytes: 1 + random.IntN(300), Limit: random.IntN(2) * random.IntN(60)}
		got := want
		s := keySet{seen: map[eval.ColumnKey]struct{}{}, maxBytes: want.MaxBytes, mem: budget.New(30_000, "limit")}
		withIDs := []columnar.Scope{columnar.ScopeSpan, columnar.ScopeEvent, columnar.ScopeResource}[random.IntN(3)]
		for i := range 3000 {
			scope, key := withIDs, fmt.Sprintf("key.%x", random.Uint64()>>random.IntN(56))
			if seed%2 == 0 && i%300 == 0 {
				scope = columnar.ScopeResource
			}
			if seed%3 == 0 { // ascending keys, which can fill a result exactly
				key = fmt.Sprintf("%04d", i)
			}
			want.put(scope, key)
			if s.knows(scope, key) {
				continue
			}
			if err := s.put(scope, key); err != nil {
				t.Fatalf("seed %d: got %v at key %d, want room for all", seed, err, i)
			}
		}
		for k := range s.seen {
			got.put(k.Scope, k.Key)
		}
		got.trim()
		want.trim()
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("seed %d: got %+v, want %+v", seed, got, want)
		}
	}
}
