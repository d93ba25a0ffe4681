package occupancy_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/occupancy"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// world is a bucket with processes. Those whose names start with the same letter are one cluster.
type world struct {
	t      *testing.T
	dir    string
	bucket bucket.Bucket
	writes atomic.Int64
	split  atomic.Bool // no process knows another
}

func inWorld(t *testing.T, test func(w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, dir: t.TempDir()}
		var err error
		w.bucket, err = local.Open(filepath.Join(w.dir, "bucket"))
		if err != nil {
			t.Fatal(err)
		}
		test(w)
	})
}

// process is an Occupancy, and also its view of the bucket and of its cluster.
type process struct {
	bucket.Bucket
	occupancy *occupancy.Occupancy
	w         *world
	name      string
	cut       atomic.Bool // from the bucket
	works     atomic.Bool
	flushes   atomic.Int32
	stop      func()
}

var errCut = errors.New("the bucket is unreachable")

func (p *process) reach(request func() error) error {
	if p.cut.Load() {
		return errCut
	}
	return request()
}

func (p *process) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	p.w.writes.Add(1)
	return p.reach(func() error { return p.Bucket.Put(ctx, name, r, size) })
}

func (p *process) Delete(ctx context.Context, name string) error {
	p.w.writes.Add(1)
	return p.reach(func() error { return p.Bucket.Delete(ctx, name) })
}

func (p *process) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	return p.reach(func() error { return p.Bucket.List(ctx, prefix, f) })
}

func (p *process) Has(_ context.Context, s occupancy.Sign) bool { return !p.LacksWorker(s.Instance) }
func (p *process) LacksWorker(id string) bool                   { return p.w.split.Load() || id[0] != p.name[0] }
func (p *process) Speaks() bool                                 { return true }

func (p *process) kill() {
	p.cut.Store(true)
	p.stop()
}

func (w *world) start(name string, isCut bool) *process {
	p := &process{Bucket: w.bucket, w: w, name: name}
	p.cut.Store(isCut)
	p.occupancy = occupancy.New(occupancy.Config{
		Bucket: p, Poll: 2 * time.Second, Self: occupancy.Sign{Instance: name, Ring: "ingester"}, Cluster: p,
		File: filepath.Join(w.dir, name), Yielded: func(context.Context) { p.flushes.Add(1) },
		Log: slog.New(slog.DiscardHandler),
	})
	work := p.occupancy.While(func(ctx context.Context) error {
		p.works.Store(true)
		<-ctx.Done()
		p.works.Store(false)
		return nil
	})
	ctx, cancel := context.WithCancel(w.t.Context())
	var services sync.WaitGroup
	for _, run := range []func(context.Context) error{p.occupancy.Run, work} {
		services.Go(func() {
			if err := run(ctx); err != nil {
				w.t.Error(err)
			}
		})
	}
	p.stop = func() {
		cancel()
		services.Wait()
	}
	w.t.Cleanup(p.stop)
	return p
}

// after lets time pass, and compares the names of the processes that work.
func (w *world) after(d time.Duration, want string, all ...*process) {
	w.t.Helper()
	if err := clock.Sleep(w.t.Context(), d); err != nil {
		w.t.Fatal(err)
	}
	synctest.Wait()
	var working []string
	for _, p := range all {
		if p.works.Load() != (p.occupancy.Err() == nil) {
			w.t.Errorf("%s works: %t, with the error %v", p.name, p.works.Load(), p.occupancy.Err())
		}
		if p.works.Load() {
			working = append(working, p.name)
		}
	}
	if got := strings.Join(working, " "); got != want {
		w.t.Fatalf("got the working processes %q, want %q", got, want)
	}
}

func TestASecondInstallationWaitsUntilTheFirstHasStopped(t *testing.T) {
	inWorld(t, func(w *world) {
		a1, a2 := w.start("a1", false), w.start("a2", false)
		w.after(time.Second, "a1 a2", a1, a2)
		b := w.start("b", false)
		w.after(time.Minute, "a1 a2", a1, a2, b)
		a1.stop()
		w.after(time.Minute, "a2", a2, b)
		a1 = w.start("a1", false)
		w.after(0, "a1 a2", a1, a2, b)
		a2.stop()
		w.after(time.Minute, "a1", a1, b)
		if b.flushes.Load() > 0 {
			t.Error("the second installation has served")
		}
		a1.stop()
		w.after(3*time.Second, "b", b)
	})
}

func TestASuccessorDoesNotWaitForTheDead(t *testing.T) {
	inWorld(t, func(w *world) {
		a := w.start("a", false)
		w.after(0, "a", a)
		a.kill()
		w.split.Store(true)
		a = w.start("a", false)
		w.after(0, "a", a)
		a.kill()
		b := w.start("b", false)
		w.after(7*time.Second, "b", b)
		b.stop()
		w.after(0, "c", w.start("c", false))
	})
}

func TestOneOfTwoThatStartTogetherServes(t *testing.T) {
	inWorld(t, func(w *world) {
		a, b := w.start("a", false), w.start("b", false)
		w.after(10*time.Second, "")
		if a.works.Load() == b.works.Load() {
			t.Errorf("got the errors %v and %v, want one", a.occupancy.Err(), b.occupancy.Err())
		}
	})
}

func TestAProcessServesWithoutTheBucketAndYieldsWhenItIsBack(t *testing.T) {
	inWorld(t, func(w *world) {
		a := w.start("a", false)
		w.after(0, "a", a)
		b := w.start("b", true)
		w.after(0, "a b", a, b)
		b.cut.Store(false)
		w.after(10*time.Second, "a", a, b)
		if got := b.flushes.Load(); got != 1 {
			t.Errorf("got %d uploads, want 1", got)
		}
		b.cut.Store(true)
		w.after(time.Minute, "a", a, b)
	})
}

func TestAnInstallationThatWasTakenForDeadKeepsTheBucket(t *testing.T) {
	inWorld(t, func(w *world) {
		a := w.start("a", false)
		w.after(0, "a", a)
		a.cut.Store(true)
		b := w.start("b", false)
		w.after(10*time.Second, "a b", a, b)
		a.cut.Store(false)
		w.after(time.Minute, "a", a, b)
	})
}

func TestAnIdleClusterWritesNothingEvenIfItIsSplit(t *testing.T) {
	inWorld(t, func(w *world) {
		a1, a2 := w.start("a1", false), w.start("a2", false)
		w.after(time.Minute, "a1 a2", a1, a2)
		before := w.writes.Load()
		w.split.Store(true)
		w.after(10*time.Minute, "a1 a2", a1, a2)
		if got := w.writes.Load() - before; got != 0 {
			t.Errorf("got %d writes, want none", got)
		}
	})
}

func TestAWorkerWithoutSignsCountsOnceItRenewsItsClaim(t *testing.T) {
	inWorld(t, func(w *world) {
		worker := retention.NewWorkers(w.bucket, "old", "")
		renew := func() {
			if err := worker.Update(w.t.Context(), time.Now(), retention.Settings{}); err != nil {
				t.Fatal(err)
			}
		}
		renew()
		b := w.start("b", false)
		w.after(time.Minute, "b", b)
		renew()
		w.after(6*time.Second, "", b)
		if err := worker.Leave(w.t.Context()); err != nil {
			t.Fatal(err)
		}
		w.after(2*time.Second, "b", b)
	})
}
