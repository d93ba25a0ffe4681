package backendworker

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

type ownsNothing struct{}

func (ownsNothing) Owns(uint32) bool { return false }

// team is the workers that help the first one. Their addresses are their indexes.
type team struct {
	workers []*Worker
	// call stands for the network. It may be nil.
	call func(ctx context.Context, help func(context.Context) error) error
}

func (t *team) Others() (addrs []string) {
	for n := 1; n < len(t.workers); n++ {
		addrs = append(addrs, strconv.Itoa(n))
	}
	return addrs
}

func (t *team) Offer(ctx context.Context, addr, tenantID string, inputs []block.ID) error {
	n, _ := strconv.Atoi(addr)
	help := func(ctx context.Context) error { return t.workers[n].Help(ctx, tenantID, inputs) }
	if t.call == nil {
		return help(ctx)
	}
	return t.call(ctx, help)
}

// jobs adds up the jobs of all workers that have ended with a status.
func (t *team) jobs(status string) (n float64) {
	for _, w := range t.workers {
		n += testutil.ToFloat64(w.m.jobs.WithLabelValues(status))
	}
	return n
}

// newTeam returns workers of which the first owns all jobs. Each merge takes a minute, and none is small.
func (s *simulation) newTeam(size int) *team {
	s.reader = s.catalog()
	s.wait(10 * time.Minute)
	t := new(team)
	for n := range size {
		s.dir = s.t.TempDir()
		w := s.worker()
		w.isSmall = func(*compactor.Job) bool { return false }
		w.cfg.Compaction.MinMerged, w.cfg.Compaction.Delay = 3, time.Hour
		w.cfg.Compaction.MaxSpans = 18 // so merged blocks stay as they are
		if n > 0 {
			w.owner = ownsNothing{}
		}
		if err := w.Maintain(s.t.Context()); err != nil {
			s.t.Fatal(err)
		}
		t.workers = append(t.workers, w)
	}
	t.workers[0].cfg.Team = t
	s.b.Before = func(op, name string) error {
		if op == "put" && path.Base(name) == block.DataName {
			return clock.Sleep(context.Background(), time.Minute)
		}
		return nil
	}
	return t
}

// mergeAll runs a team until no new block is left, and returns the minutes that this took.
func (s *simulation) mergeAll(t *team) (minutes int) {
	ctx, stop := context.WithCancel(s.t.Context())
	var wg sync.WaitGroup
	defer wg.Wait()
	defer stop()
	for _, w := range t.workers {
		wg.Go(func() { w.mergeLoop(ctx) })
	}
	wg.Go(func() { t.workers[0].shareLoop(ctx) })
	began := time.Now()
	for t.workers[0].outstanding("t", s.now) > 0 {
		if err := clock.Sleep(ctx, time.Second); err != nil || time.Since(began) > time.Hour {
			s.t.Fatalf("got %v blocks that are due after an hour, want none", t.workers[0].outstanding("t", s.now))
		}
	}
	return int(time.Since(began).Round(time.Minute).Minutes())
}

func TestIdleWorkersShareTheMergesOfOneWindow(t *testing.T) {
	testsize.OnlyLong(t)
	for workers, want := range map[int]int{1: 6, 2: 3, 3: 2} {
		synctest.Test(t, func(t *testing.T) {
			s := newSimulation(t, 18)
			all := s.newTeam(workers)
			if got := s.mergeAll(all); got != want || all.jobs("done") != 6 || all.jobs("obsolete") != 0 {
				t.Errorf("%d workers: got %v jobs and %v discarded ones in %d minutes, want 6 and 0 in %d",
					workers, all.jobs("done"), all.jobs("obsolete"), got, want)
			}
			s.check("after the merges")
		})
	}
}

func TestEverySpanStaysOnceWhateverHappensToOffers(t *testing.T) {
	testsize.OnlyLong(t)
	errBroken := errors.New("the connection broke")
	for seed := range uint64(testsize.Pick(4, 30)) {
		synctest.Test(t, func(t *testing.T) {
			s, random := newSimulation(t, 18), rand.New(rand.NewPCG(seed, 1))
			all := s.newTeam(3)
			var mu sync.Mutex
			var unnoticed sync.WaitGroup
			all.call = func(ctx context.Context, help func(context.Context) error) error {
				mu.Lock()
				fault, after := random.IntN(5), time.Duration(random.IntN(70))*time.Second
				mu.Unlock()
				switch fault {
				case 0: // the request is lost
				case 1: // the response is lost
					_ = help(ctx)
				case 2: // both sides notice that the call has broken
					call, cancel := context.WithTimeout(ctx, after)
					defer cancel()
					_ = help(call)
				case 3: // only the owner notices, so it may repeat a job that goes on
					unnoticed.Go(func() { _ = help(ctx) })
					_ = clock.Sleep(ctx, after)
				default:
					return help(ctx)
				}
				return errBroken
			}
			s.mergeAll(all)
			unnoticed.Wait()
			s.check(fmt.Sprint("seed ", seed))
		})
	}
}

func TestAWorkerRunsOnlyOffersThatItWouldPlanItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSimulation(t, 4)
		all := s.newTeam(2)
		owner, helper := all.workers[0], all.workers[1]
		due := idsOf(owner.jobs("t", s.now)[0].Inputs)
		if err := helper.Help(t.Context(), "t", due); !errors.Is(err, ErrOccupied) {
			t.Errorf("without an idle merge loop: got %v, want %v", err, ErrOccupied)
		}
		ctx, stop := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		defer wg.Wait()
		defer stop()
		wg.Go(func() { helper.mergeLoop(ctx) })
		for _, tc := range []struct {
			name, tenant string
			inputs       []block.ID
			want         error
		}{
			{"an unknown tenant", "../t", due, errObsolete},
			{"no blocks", "t", nil, errObsolete},
			{"a part of a job", "t", due[:2], errObsolete},
			{"a job that is due", "t", due, nil},
			{"the same job again", "t", due, errObsolete},
		} {
			if err := helper.Help(ctx, tc.tenant, tc.inputs); !errors.Is(err, tc.want) {
				t.Errorf("%s: got %v, want %v", tc.name, err, tc.want)
			}
		}
		if got := len(catalog.Visible(helper.tenantBlocks("t").Metas())); got != 2 {
			t.Errorf("got %d blocks, want the output of one job and the fourth block", got)
		}
		s.check("after the offers")
	})
}
