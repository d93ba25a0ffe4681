package register

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// startSingle starts a process that is no part of the cluster, on the disk with a name.
func (c *cluster) startSingle(id string) *process {
	p := &process{c: c, id: id}
	dir := filepath.Join(c.dir, id)
	c.must(os.MkdirAll(dir, 0o700))
	p.Register = Open(Config{
		Bucket: bucketOf{c.Bucket, p}, File: filepath.Join(dir, "records"), View: func() View { return View{} },
		Listed: 6 * time.Minute, Retention: func() time.Duration { return time.Hour },
	}, slog.New(slog.DiscardHandler))
	s := p.KeepSingle(id, dir)
	s.Add(p, dir)
	ctx, stop := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { _ = s.Run(ctx) })
	wg.Go(func() { _ = p.Run(ctx) })
	wg.Go(func() { _ = s.UploadForOthers(ctx, p) })
	p.end = func() {
		stop()
		wg.Wait()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.processes[id] = p
	return p
}

func (p *process) Flush(context.Context) error {
	p.has.Store(false)
	return nil
}

func (c *cluster) pushToSingle(p *process) {
	p.has.Store(true)
	p.single.NoteArrival()
	c.must(p.single.Admit(c.t.Context(), ringapi.Spread{}))
}

// What another installation does to a query.
const (
	marks = gap.Elsewhere
	fails = gap.Unreachable
)

// expectGaps checks what the disks of other installations do to a query about all times.
func (c *cluster) expectGaps(p *process, want ...gap.Code) (maxListAge time.Duration) {
	c.t.Helper()
	gaps, maxListAge := p.Elsewhere(c.t.Context(), time.Time{}, time.Now())
	if !slices.EqualFunc(gaps, want, func(g gap.Gap, code gap.Code) bool { return g.Code == code }) {
		c.t.Errorf("got %#v at %s, want the codes %d", gaps, p.id, want)
	}
	return maxListAge
}

// keepSending pushes to a single process in each second of some time.
func (c *cluster) keepSending(p *process, d time.Duration) {
	for range d / time.Second {
		c.pushToSingle(p)
		time.Sleep(time.Second)
	}
}

func TestOnlyTheQueriesOfTheLaterOfTwoProcessesFail(t *testing.T) {
	withNewCluster(t, func(c *cluster) {
		c.stop("a", "b", "c")
		first := c.startSingle("first")
		c.keepSending(first, time.Minute)
		second := c.startSingle("second")
		c.pushToSingle(second)
		c.expectGaps(second, fails)
		c.expectGaps(first, marks)

		c.stop("first")
		first = c.startSingle("first")
		c.pushToSingle(first)
		c.pushToSingle(second)
		c.expectGaps(first, marks) // a restart does not change who was there first
		c.expectGaps(second, fails)
	})
}

func TestAQueryOfASuccessorWaitsForTheLastUpload(t *testing.T) {
	withNewCluster(t, func(c *cluster) {
		c.stop("a", "b", "c")
		old := c.startSingle("old")
		c.keepSending(old, time.Second)
		next := c.startSingle("next")
		time.AfterFunc(uploadWait/2, func() { old.has.Store(false) })
		if c.expectGaps(next) == 0 {
			t.Error("got no limit for the age of the list of blocks, which lacks the last upload")
		}
	})
}

func TestAProcessUploadsWhenItsSendersHaveMovedOn(t *testing.T) {
	withNewCluster(t, func(c *cluster) {
		c.stop("a", "b", "c")
		old := c.startSingle("old")
		c.pushToSingle(old)
		time.Sleep(time.Minute)
		if !old.has.Load() {
			t.Error("it has uploaded its spans although it was alone")
		}
		next := c.startSingle("next")
		c.keepSending(next, 2*renewPeriod)
		c.expectGaps(next)
		if !next.has.Load() {
			t.Error("the successor has uploaded its spans although it gets more")
		}
	})
}

func TestAKilledProcessOnlyMarksResultsAndIsReported(t *testing.T) {
	withNewCluster(t, func(c *cluster) {
		c.stop("a", "b", "c")
		c.keepSending(c.startSingle("old"), time.Second)
		c.kill("old")
		next := c.startSingle("next")
		time.Sleep(time.Second)
		if got := next.Abandoned(); len(got) != 0 {
			t.Errorf("got %v at once, although the process may still run", got)
		}
		time.Sleep(2*renewPeriod + awayPoll)
		if got := next.Abandoned(); len(got) != 1 {
			t.Errorf("got %v without a query, want the disk of the killed process", got)
		}
		c.expectGaps(next, marks)
	})
}

func TestASingleProcessMarksTheResultsOfAClusterButFailsNone(t *testing.T) {
	withNewCluster(t, func(c *cluster) {
		q := c.querier("q")
		time.Sleep(time.Second)
		laptop := c.startSingle("laptop")
		c.expectGaps(laptop) // the open disks have no spans
		c.push("a", 2)
		time.Sleep(2 * freshFor)
		c.expectGaps(laptop, fails)
		c.expectGaps(q)
		c.pushToSingle(laptop)
		c.expectGaps(q, marks)
		c.expect(q, "")

		laptop.has.Store(false)
		c.stop("laptop")
		time.Sleep(freshFor)
		if c.expectGaps(q) == 0 {
			t.Error("got no limit for the age of the list of blocks, which lacks the last upload")
		}
	})
}

func TestAnOlderCopyOfASingleDiskMarksResultsUntilTheRetentionEnds(t *testing.T) {
	withNewCluster(t, func(c *cluster) {
		c.stop("a", "b", "c")
		dir := filepath.Join(c.dir, "single")
		snapshot := filepath.Join(c.dir, "snapshot")
		p := c.startSingle("single")
		c.must(os.CopyFS(snapshot, os.DirFS(dir)))
		c.pushToSingle(p)
		c.stop("single")
		c.must(os.RemoveAll(dir))
		c.must(os.Rename(snapshot, dir))
		p = c.startSingle("single")
		time.Sleep(2 * renewPeriod)
		c.expectGaps(p, marks)
		time.Sleep(time.Hour + 3*ringapi.HolderStep)
		c.expectGaps(p)
	})
}

func TestASingleProcessTakesSpansWithoutTheBucket(t *testing.T) {
	withNewCluster(t, func(c *cluster) {
		c.bucketIsDown.Store(true)
		c.pushToSingle(c.startSingle("first"))
		c.bucketIsDown.Store(false)
		time.Sleep(2 * time.Second)
		c.expectGaps(c.startSingle("second"), fails)
	})
}
