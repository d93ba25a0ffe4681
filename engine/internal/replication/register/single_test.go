package register

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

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
	p.end = func() {
		stop()
		wg.Wait()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.processes[id] = p
	return p
}

func (c *cluster) pushToSingle(p *process) {
	p.has.Store(true)
	p.single.NoteArrival()
	c.must(p.single.Admit(c.t.Context(), ringapi.Spread{}))
}

// expectMarks checks the number of disks for which a process marks a result about all times.
func (c *cluster) expectMarks(p *process, want int) (maxListAge time.Duration) {
	c.t.Helper()
	gaps, maxListAge := p.Elsewhere(c.t.Context(), time.Time{}, time.Now())
	if len(gaps) != want {
		c.t.Errorf("got %v at %s, want %d marks", gaps, p.id, want)
	}
	return maxListAge
}

func TestASingleProcessMarksTheResultsOfAClusterButFailsNone(t *testing.T) {
	withNewCluster(t, func(c *cluster) {
		q := c.querier("q")
		laptop := c.startSingle("laptop")
		c.expectMarks(laptop, 0) // the open disks have no spans
		c.push("a", 2)
		time.Sleep(2 * freshFor)
		c.expectMarks(laptop, 1)
		c.expectMarks(q, 0)
		c.pushToSingle(laptop)
		c.expectMarks(q, 1)
		c.expect(q, "")

		laptop.has.Store(false)
		c.stop("laptop")
		time.Sleep(freshFor)
		if c.expectMarks(q, 0) == 0 {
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
		time.Sleep(time.Second)
		c.expectMarks(p, 1)
		time.Sleep(time.Hour + 3*ringapi.HolderStep)
		c.expectMarks(p, 0)
	})
}

func TestASingleProcessTakesSpansWithoutTheBucket(t *testing.T) {
	withNewCluster(t, func(c *cluster) {
		c.bucketIsDown.Store(true)
		c.pushToSingle(c.startSingle("first"))
		c.bucketIsDown.Store(false)
		time.Sleep(2 * time.Second)
		c.expectMarks(c.startSingle("second"), 1)
	})
}
