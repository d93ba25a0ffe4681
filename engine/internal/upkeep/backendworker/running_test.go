package backendworker

import (
	"context"
	"errors"
	"path"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

func TestSeveralMergesShareOneWindow(t *testing.T) {
	for merges, want := range map[int]int64{1: 1, 3: 3} {
		synctest.Test(t, func(t *testing.T) {
			s := newSimulation(t, 9) // three jobs
			s.reader = s.catalog()
			s.wait(10 * time.Minute)
			w := s.worker()
			w.cfg.Merges, w.isSmall = merges, func(*compactor.Job) bool { return false }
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

func TestJobsRunAtOnceUnlessOneReplacesWhatTheOtherReads(t *testing.T) {
	job := func(ids ...block.ID) *compactor.Job {
		j := &compactor.Job{Tenant: "t"}
		for _, id := range ids {
			j.Inputs = append(j.Inputs, &block.Meta{ID: id})
		}
		return j
	}
	// Two blocks of different hours overlap, so the first is settled against the second.
	hour := launch.Add(-5 * time.Hour).Truncate(time.Hour)
	start := hour.Add(-time.Minute)
	neighbours := []*block.Meta{
		{Tenant: "t", ID: "a", Level: 1, Spans: 1, Start: start, End: hour.Add(-time.Second), Created: launch},
		{Tenant: "t", ID: "n", Level: 1, Spans: 1, Start: start, End: hour.Add(time.Minute), Created: hour},
	}
	settling := compactor.PlanSettling(launch, neighbours, compactor.Config{SettleWindow: time.Minute})
	if len(settling) != 1 || settling[0].Inputs[0].ID != "a" {
		t.Fatalf("got the jobs %v, want one that settles a", settling)
	}
	for _, tc := range []struct {
		name          string
		first, second *compactor.Job
		want          bool
	}{
		{"other inputs", job("a", "b"), job("c", "d"), true},
		{"a common input", job("a", "b"), job("c", "b"), false},
		{"settling and other blocks", &settling[0], job("c", "d"), true},
		{"the second replaces a neighbour", &settling[0], job("c", "n"), false},
		{"the first replaces a neighbour", job("c", "n"), &settling[0], false},
	} {
		w := newSimulation(t, 0).worker()
		w.reserve(tc.first, launch)
		if got := w.reserve(tc.second, launch); got != tc.want {
			t.Errorf("%s: got the reservation %v, want %v", tc.name, got, tc.want)
		}
		w.release(tc.first)
		if got := w.reserve(tc.second, launch); got == tc.want {
			t.Errorf("%s: after the first job, got the reservation %v, want %v", tc.name, got, !tc.want)
		}
	}
}

func TestJobsThatFailTogetherAreOneAttempt(t *testing.T) {
	s := newSimulation(t, 0)
	s.reader = s.catalog()
	w, job := s.worker(), compactor.Job{Tenant: "t", Inputs: []*block.Meta{{ID: "a"}, {ID: "b"}}}
	for _, want := range []time.Duration{time.Minute, 2 * time.Minute, 4 * time.Minute} {
		for range smallMerges {
			w.finish(t.Context(), job, nil, errors.New("access denied"), 0)
		}
		if got := w.failed[job.Hash()].until.Sub(w.cfg.Now()); got != want {
			t.Fatalf("got the next attempt in %v, want it in %v", got, want)
		}
		s.wait(want)
	}
}
