package block_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

func TestManyResourcesWaitForRoom(t *testing.T) {
	const room = 100 << 20
	for raw, waits := range map[int64]bool{1 << 20: false, room: true} {
		synctest.Test(t, func(t *testing.T) {
			b, all := new(catalogtest.Bucket), budget.New(0, "key").WithRoom(room, nil)
			read := func() (done chan error, end func()) {
				m := catalogtest.UploadBlock(t, b, "t", time.Now(), time.Now(), []catalogtest.Span{{Trace: 1, Number: 1}})
				m.ResourcesRaw = raw
				open, err := block.Open(t.Context(), b, "t", m.ID, block.OpenOptions{Meta: m})
				if err != nil {
					t.Fatal(err)
				}
				ctx, end := budget.Step(budget.NewContext(t.Context(), all))
				done = make(chan error, 1)
				go func() {
					_, err := open.Segments()[0].Table(ctx, columnar.ScopeResource)
					done <- err
				}()
				synctest.Wait()
				return done, end
			}
			first, end := read()
			second, _ := read()
			if len(first) != 1 || (len(second) == 0) != waits {
				t.Errorf("%d bytes: got %d and %d tables, want that the second waits: %t", raw, len(first), len(second), waits)
			}
			end()
			if err := <-second; err != nil {
				t.Errorf("%d bytes: got %v, want the table once the first step has ended", raw, err)
			}
		})
	}
}
