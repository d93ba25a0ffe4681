package tempoblock_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/tempoblock"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/testing/tempotest"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestConcurrentQueriesTakeTurns has a cache for no dictionary, and room for a few. A deadlock ends the bubble.
func TestConcurrentQueriesTakeTurns(t *testing.T) {
	testsize.OnlyLong(t)
	synctest.Test(t, func(t *testing.T) {
		r, b, all := rand.New(rand.NewSource(1)), must(local.Open(t.TempDir())), querytest.Random(1, 30)
		var steps atomic.Int32
		var cached, large []columnar.Source
		for i := range 2 { // they share traces
			l := tempotest.Layout{Version: 4 + i, GroupTraces: 20, PageBytes: 1 << 10, PageVersion: 2, Text: "a"}
			m := tempoblock.UploadOTLP(t, b, l, "t", fmt.Sprint(i), all[i*len(all)/3:][:2*len(all)/3])
			cached = append(cached, inPlace(t, b, m, block.NewCache(64<<20), true))
			large = append(large, inPlace(t, withRanges(b), m, block.NewCache(0), true))
		}
		scarce := func() bool { return steps.Add(1)%3 == 0 }
		ids, process := traceIDs(t, cached), budget.New(0, "key").WithRoom(200, scarce)
		query := func() context.Context { return budget.NewContext(t.Context(), process.Background()) }
		takeAll := func() (release func()) {
			_, release, err := budget.Decode(query(), "all", 200, func(context.Context) (any, int64, error) {
				return nil, 200, nil
			})
			return must(release, err)
		}
		release := takeAll()
		var wg sync.WaitGroup
		for range testsize.Of(40) {
			req, _ := randomRequest(r, querytest.Epoch, ids)
			want := resultOf(t.Context(), req, cached)
			for range 2 {
				wg.Go(func() {
					if got := resultOf(query(), req, large); got != want {
						t.Errorf("%s: got\n%s", must(json.Marshal(req)), difference(got, want))
					}
				})
			}
		}
		if synctest.Wait(); process.WaitingValues() == 0 {
			t.Error("got no query that waits while there is no room, want some")
		}
		release()
		wg.Wait()
		takeAll()() // it waits for good if a query has kept room
	})
}
