package recent

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// Flush uploads as many tenants at once as it may, each block once, and goes on after the error of a tenant.
func TestFlushUploadsTenantsConcurrently(t *testing.T) {
	for _, concurrency := range []int{0, 4} {
		synctest.Test(t, func(t *testing.T) {
			var mu sync.Mutex
			started, got, want := 0, map[string]int64{}, map[string]int64{}
			proceed, broken := make(chan struct{}), errors.New("broken")
			upload := func(_ context.Context, tenantID, _ string, m *block.Meta) error {
				mu.Lock()
				started++
				mu.Unlock()
				<-proceed
				if tenantID == "t1" {
					return broken
				}
				mu.Lock()
				defer mu.Unlock()
				got[tenantID] += m.Spans
				return nil
			}
			s := small(t, Config{FlushConcurrency: concurrency, Upload: upload})
			for i := range 10 {
				id := fmt.Sprint("t", i)
				if err := s.Push(t.Context(), id, spansWithKeys(0, i+1, 1)); err != nil {
					t.Fatal(err)
				}
				want[id] = int64(i + 1)
			}
			delete(want, "t1")
			done := make(chan error)
			go func() { done <- s.Flush(t.Context()) }()
			synctest.Wait()
			if started != max(concurrency, 1) {
				t.Errorf("got %d uploads at once, want %d", started, max(concurrency, 1))
			}
			close(proceed)
			if err := <-done; !errors.Is(err, broken) || !strings.Contains(err.Error(), "tenant t1") {
				t.Errorf("got %v, want the error of tenant t1", err)
			}
			// Two more at once upload nothing but the failed block.
			go func() { done <- s.Flush(t.Context()) }()
			_, _ = s.Flush(t.Context()), <-done
			if !maps.Equal(got, want) {
				t.Errorf("got the spans %v in the bucket, want %v", got, want)
			}
		})
	}
}

// A writer has megabytes of buffers, so one for each block would be most of the cost of a small one.
func TestWritersAreReused(t *testing.T) {
	pool, used := newWriterPool(2), map[*block.Writer]bool{}
	for range 3 {
		err := pool.with(&Config{Now: time.Now}, func(w *block.Writer) error {
			used[w] = true
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := pool.release(math.MaxInt64); err != nil || len(used) != 1 {
		t.Errorf("got %d writers for three blocks in turn and the error %v, want one", len(used), err)
	}
}

// One at a time, the round trips of 1,000 tenants would take longer than the period in which they get new blocks.
func TestRunUploadsTenantsConcurrently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var uploaded atomic.Int64
		s := small(t, Config{FlushConcurrency: 4, Upload: func(context.Context, string, string, *block.Meta) error {
			<-time.After(time.Minute)
			uploaded.Add(1)
			return nil
		}})
		for i := range 9 {
			if err := s.Push(t.Context(), fmt.Sprint("t", i), spansWithKeys(0, 1, 1)); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.CutAll(t.Context()); err != nil {
			t.Fatal(err)
		}
		s.cutAndSeal(t.Context())
		began := time.Now()
		s.uploadAndTidy(t.Context())
		if took := time.Since(began); uploaded.Load() != 9 || took != 3*time.Minute {
			t.Errorf("got %d uploads of a minute each in %s, want 9 in three turns", uploaded.Load(), took)
		}
	})
}

// The cuts of a backlog would otherwise fill the memory before their few bytes fill the store.
// A few tenants must not stop the caller for a backlog that takes little memory, as while the disk is full.
func TestPushesWaitWhileTheCutsOfTheCallerPileUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := small(t, Config{BlockID: func(string) block.ID { return uuid.NewString() }})
		const cuts = 5
		for range cuts {
			if err := errors.Join(s.Push(t.Context(), "a", spansWithKeys(0, 1, 1)), s.CutAll(t.Context())); err != nil {
				t.Fatalf("got %v, want a single tenant to have room", err)
			}
		}
		for i := range maxWaitingCuts / cuts {
			if _, err := s.tenant(fmt.Sprint("t", i)); err != nil {
				t.Fatal(err)
			}
		}
		done := make(chan error, 1)
		go func() { done <- s.Push(t.Context(), "a", spansWithKeys(0, 1, 1)) }()
		if synctest.Wait(); len(done) > 0 {
			t.Fatalf("got the result %v, want the push to wait", <-done)
		}
		s.cutAndSeal(t.Context())
		if err := <-done; err != nil {
			t.Errorf("got %v, want the push to go on once the cuts are blocks", err)
		}
	})
}
