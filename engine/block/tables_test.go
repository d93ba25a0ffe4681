package block_test

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/pause"
	"github.com/ringctl/ringctl/engine/query/budget"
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

// A merge waits for room for its resources, and has returned it when it reads spans.
func TestMergeHoldsRoomOnlyForItsResources(t *testing.T) {
	const room = 100 << 20
	synctest.Test(t, func(t *testing.T) {
		b, all := new(catalogtest.Bucket), budget.New(0, "key").WithRoom(room, nil)
		m := catalogtest.UploadBlock(t, b, "t", time.Now(), time.Now(), []catalogtest.Span{{Trace: 1, Number: 1}})
		m.ResourcesRaw = room
		input, err := block.Open(t.Context(), b, "t", m.ID, block.OpenOptions{Meta: m})
		w, writerErr := block.NewWriter(block.WriterOptions{Scratch: true})
		if err != nil || writerErr != nil {
			t.Fatal(err, writerErr)
		}
		query := func() (end func()) {
			ctx, end := budget.Step(budget.NewContext(t.Context(), all))
			ctx, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			if _, err := budget.Reserve(ctx, room); err != nil {
				t.Errorf("got %v for a query, want the room", err)
			}
			return end
		}
		endQuery, queries, done := query(), 0, make(chan error, 1)
		queryBetweenColumns := func() bool { query()(); queries++; return false }
		go func() {
			ctx := pause.NewContext(budget.NewContext(t.Context(), all.Background()), queryBetweenColumns, time.Minute)
			_, err := w.Merge(ctx, filepath.Join(t.TempDir(), "out"), []*block.Block{input}, block.MergeOptions{ID: "out"})
			done <- errors.Join(err, w.Close())
		}()
		synctest.Wait()
		if got := all.WaitingValues(); got != 1 {
			t.Errorf("got %d values that wait beside a query, want the resources of the merge", got)
		}
		endQuery()
		if err := <-done; err != nil || queries == 0 {
			t.Errorf("got %v and %d queries during the merge, want some", err, queries)
		}
	})
}
