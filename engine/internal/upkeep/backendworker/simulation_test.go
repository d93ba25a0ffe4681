package backendworker

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

var (
	quiet  = slog.New(slog.DiscardHandler)
	launch = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
)

// ownsAll owns all jobs.
type ownsAll struct{}

func (ownsAll) Owns(uint32) bool { return true }

// simulation is a bucket with real blocks, a clock, and the spans that must be
// readable.
type simulation struct {
	t      *testing.T
	b      *catalogtest.Bucket
	now    time.Time
	dir    string
	traces []int
	spans  []int
	reader *catalog.Catalog // exists since the start
}

const poll = 30 * time.Second

// newSimulation uploads blocks of spans. Some traces are in several blocks.
func newSimulation(t *testing.T, blocks int) *simulation {
	s := &simulation{t: t, b: new(catalogtest.Bucket), now: launch, dir: t.TempDir()}
	s.b.Now = func() time.Time { return s.now }
	for i := range blocks {
		var list []catalogtest.Span
		for k := range 6 {
			n := 1 + 6*i + k
			list = append(list, catalogtest.Span{Trace: 1 + (i*3+k)%5, Number: n})
			s.spans = append(s.spans, n)
		}
		catalogtest.UploadBlock(t, s.b, "t", launch.Add(-10*time.Minute+time.Duration(i)*time.Second), launch.Add(-9*time.Minute), list)
	}
	for i := range 5 {
		s.traces = append(s.traces, 1+i)
	}
	return s
}

// clone returns a copy of the initial state.
func (s *simulation) clone(t *testing.T) *simulation {
	c := &simulation{t: t, b: s.b.Clone(), now: launch, dir: t.TempDir(), traces: s.traces, spans: s.spans}
	c.b.Now = func() time.Time { return c.now }
	c.reader = c.catalog()
	c.refresh()
	return c
}

func (s *simulation) catalog() *catalog.Catalog {
	c, err := catalog.Open(s.b, catalog.Config{Poll: poll, Now: func() time.Time { return s.now }}, quiet, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	return c
}

func (s *simulation) worker() *Worker {
	w, err := New(Config{Dir: s.dir, Poll: poll, Now: func() time.Time { return s.now },
		Compaction: compactor.Config{MaxInputs: 3, MinMerged: 2, Abandon: time.Hour, Delay: time.Minute}}, s.b, ownsAll{}, quiet, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	if err := w.clearScratch(); err != nil {
		s.t.Fatal(err)
	}
	return w
}

// withoutFaults runs f without faults in the bucket.
func (s *simulation) withoutFaults(f func()) {
	before, after := s.b.Before, s.b.After
	s.b.Before, s.b.After = nil, nil
	f()
	s.b.Before, s.b.After = before, after
}

// refresh polls like a reader.
func (s *simulation) refresh() {
	s.withoutFaults(func() {
		if err := s.reader.Refresh(context.Background()); err != nil {
			s.t.Fatal(err)
		}
	})
}

// check verifies that the existing reader and a new one both see every span exactly
// once. It opens all blocks again, so that none may be missing.
func (s *simulation) check(when string) {
	s.t.Helper()
	s.withoutFaults(func() {
		now := s.catalog()
		if err := now.Refresh(context.Background()); err != nil {
			s.t.Fatal(err)
		}
		for who, blocks := range map[string][]*block.Meta{"a new reader": now.Blocks("t"), "the old reader": s.reader.Blocks("t")} {
			got, err := catalogtest.Read(context.Background(), s.catalog(), "t", blocks, s.traces)
			if err != nil || !slices.Equal(got, s.spans) {
				s.t.Fatalf("%s: %s reads %d spans of %d: %v %v", when, who, len(got), len(s.spans), err, got)
			}
		}
	})
}

// round runs a maintenance cycle and its merges. Readers check the spans between
// all steps.
func (s *simulation) round(ctx context.Context, w *Worker, when string) error {
	err := w.Maintain(ctx)
	s.check(when + ", after upkeep")
	for err == nil && w.MergeOne(ctx) {
		s.check(when + ", after a merge")
		if len(w.failed) > 0 {
			err = errors.New("a merge failed")
		}
	}
	return err
}

// wait advances the clock and polls.
func (s *simulation) wait(d time.Duration) {
	s.now = s.now.Add(d)
	s.refresh()
}

var errDied = errors.New("the process died here")

// TestCrashes merges many blocks into one, while the process crashes at every third
// bucket operation, before or after it takes effect. At every moment every reader
// must see every span once, and a new process must finish the work.
func TestCrashes(t *testing.T) {
	origin := newSimulation(t, 5)
	for first, lost := range []bool{false, true} {
		total := 1 << 20
		for n := first; n < total; n += testsize.Pick(17, 3) {
			name := fmt.Sprintf("before operation %d", n)
			if lost {
				name = fmt.Sprintf("after operation %d", n)
			}
			count := origin.clone(t).crashAt(n, lost, name)
			if count <= n {
				total = count
			}
		}
	}
}

// crashAt lets a worker crash at its n-th operation and another one continue. It
// returns the number of operations of the first one.
func (s *simulation) crashAt(n int, lost bool, name string) int {
	ctx, die := context.WithCancel(context.Background())
	defer die()
	var mu sync.Mutex
	ops, dead := 0, false
	fault := func(at int) error {
		if dead = dead || at == n; dead {
			die()
			return errDied
		}
		return nil
	}
	s.b.Before = func(op, object string) error {
		mu.Lock()
		defer mu.Unlock()
		ops++
		if dead || !lost {
			return fault(ops - 1)
		}
		return nil
	}
	s.b.After = func(op, object string) error {
		mu.Lock()
		defer mu.Unlock()
		if lost {
			return fault(ops - 1)
		}
		return nil
	}
	w := s.worker()
	for i := 0; i < 6 && !dead; i++ {
		_ = s.round(ctx, w, name)
		s.wait(3 * time.Minute)
	}
	s.b.Before, s.b.After = nil, nil
	s.check(name)
	s.finish(name)
	return ops
}

// finish lets a new worker run until one block is left and nothing else.
func (s *simulation) finish(name string) {
	w := s.worker()
	for i := range 40 {
		if err := s.round(context.Background(), w, name); err != nil {
			s.t.Fatalf("%s: the next worker: %v", name, err)
		}
		s.wait(3 * time.Minute)
		s.check(fmt.Sprintf("%s, round %d", name, i))
		if len(s.reader.Blocks("t")) == 1 && len(s.objects()) == 3 {
			return
		}
	}
	s.t.Fatalf("%s: %d blocks and %d objects are left: %v", name, len(s.reader.Blocks("t")), len(s.objects()), s.objects())
}

// objects returns the objects in the bucket except indexes.
func (s *simulation) objects() []string {
	return slices.DeleteFunc(s.b.Names(), func(o string) bool { return strings.HasPrefix(o, catalog.IndexPrefix) })
}
