package backendworker

import (
	"context"
	"path"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/compactor"
)

func TestSeveralMergesShareOneWindow(t *testing.T) {
	for merges, want := range map[int]int64{1: 1, 3: 3} {
		synctest.Test(t, func(t *testing.T) {
			s := newSimulation(t, 9) // three jobs
			s.reader = s.catalog()
			s.wait(10 * time.Minute)
			w := s.worker()
			w.cfg.Merges = merges
			if err := w.Maintain(t.Context()); err != nil {
				t.Fatal(err)
			}
			var uploads atomic.Int64
			proceed := make(chan struct{})
			s.b.Before = func(op, name string) error {
				if op == "put" && path.Base(name) == block.MetaName {
					uploads.Add(1)
					<-proceed
				}
				return nil
			}
			ctx, stop := context.WithCancel(t.Context())
			var wg sync.WaitGroup
			for range merges {
				wg.Go(func() { w.mergeLoop(ctx) })
			}
			synctest.Wait()
			if got := uploads.Load(); got != want {
				t.Errorf("with %d merges: got %d jobs at once, want %d", merges, got, want)
			}
			close(proceed)
			synctest.Wait()
			stop()
			wg.Wait()
			merged := testutil.ToFloat64(w.m.blocks.WithLabelValues("0"))
			if discarded := testutil.ToFloat64(w.m.jobs.WithLabelValues("obsolete")); merged != 9 || discarded != 0 {
				t.Errorf("with %d merges: got %v merged blocks and %v discarded jobs, want 9 and 0", merges, merged, discarded)
			}
			s.check("after the merges")
		})
	}
}

func TestOnlyPlainMergesWithoutACommonInputRunAtOnce(t *testing.T) {
	job := func(ids ...block.ID) *compactor.Job {
		j := &compactor.Job{Tenant: "t"}
		for _, id := range ids {
			j.Inputs = append(j.Inputs, &block.Meta{ID: id})
		}
		return j
	}
	for _, tc := range []struct {
		name                            string
		second                          *compactor.Job
		firstShares, secondShares, want bool
	}{
		{"other inputs", job("c", "d"), true, true, true},
		{"a common input", job("c", "b"), true, true, false},
		{"the first runs alone", job("c", "d"), false, true, false},
		{"the second runs alone", job("c", "d"), true, false, false},
	} {
		w, first := newSimulation(t, 0).worker(), job("a", "b")
		w.reserve(first, launch, tc.firstShares)
		if got := w.reserve(tc.second, launch, tc.secondShares); got != tc.want {
			t.Errorf("%s: got the reservation %v, want %v", tc.name, got, tc.want)
		}
		w.release(first)
		if got := w.reserve(tc.second, launch, tc.secondShares); got == tc.want {
			t.Errorf("%s: after the first job, got the reservation %v, want %v", tc.name, got, !tc.want)
		}
	}
}
