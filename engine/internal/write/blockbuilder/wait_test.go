package blockbuilder

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

const crowd = 101 // tenants

// writeTwice lets tenants write a span each, and another 40 s later.
func (c *cluster) writeTwice(tenants int, began time.Time) {
	for i := range 2 * tenants {
		c.write(0, fmt.Sprint("t", i%tenants), began.Add(time.Duration(i/tenants)*40*time.Second), 1)
	}
}

func (c *cluster) wantBlocks(want int) {
	c.t.Helper()
	blocks, err := filepath.Glob(filepath.Join(c.bucket, "*", "*", block.MetaName))
	if spans := c.stored(); err != nil || len(blocks) != want || spans != 2*want {
		c.t.Errorf("got %d blocks with %d spans and the error %v, want %d with two each", len(blocks), spans, err, want)
	}
}

// builderAt returns what operators see of the builder of partition 0 at a time.
func (c *cluster) builderAt(now time.Time) ringapi.LogConsumer {
	builder := func(int32) []ringapi.LogConsumer { return []ringapi.LogConsumer{{Group: spanlog.BuilderGroup}} }
	l, err := c.spans.Describe(c.t.Context(), builder, "", now)
	if err != nil {
		c.t.Fatal(err)
	}
	return l.Partitions[0].Consumers[0]
}

// watchedLog reports the committed offsets.
type watchedLog struct {
	Log
	commits chan int64
}

func (l watchedLog) Commit(
	ctx context.Context, partition int32, p spanlog.Progress, offset int64, now time.Time,
) (spanlog.Progress, error) {
	p, err := l.Log.Commit(ctx, partition, p, offset, now)
	l.commits <- offset
	return p, err
}

// runWatched runs a builder until the test ends, and returns the offsets that it commits.
func (c *cluster) runWatched() <-chan int64 {
	b := c.builder(func(int32) bool { return true })
	commits, ended := make(chan int64, 100), make(chan error)
	b.spans = watchedLog{b.spans, commits}
	go func() { ended <- b.Run(c.t.Context()) }()
	c.t.Cleanup(func() { <-ended })
	return commits
}

func TestCrowdedSectionIsBuiltOnceItIsDue(t *testing.T) {
	testsize.OnlyLong(t)
	c := newCluster(t)
	c.writeTwice(crowd, time.Now().Add(-c.config.CrowdedDuration+3*time.Second))
	c.buildAll(c.builder(func(int32) bool { return true }), func() {})
	c.wantBlocks(crowd)
}

func TestLongSectionIsNoLagAndIsBuiltWhenItIsFull(t *testing.T) {
	for tenants, duration := range map[int]time.Duration{crowd: 30 * time.Second, 1: 10 * time.Minute} {
		t.Run(fmt.Sprint(tenants, " tenants"), func(t *testing.T) {
			c := newCluster(t)
			c.config.SectionDuration = duration
			c.writeTwice(tenants, time.Now().Add(-6*time.Minute))
			commits := c.runWatched()
			if offset := <-commits; offset != 0 {
				t.Fatalf("got the offset %d while the section is open, want 0", offset)
			}
			c.wantBlocks(0)
			if got := c.builderAt(time.Now()); got.Lag != int64(2*tenants) || got.Behind > 30 {
				t.Errorf("got %+v, want %d records that are not late", got, 2*tenants)
			}
			if got := c.builderAt(time.Now().Add(5 * time.Minute)); got.Behind != 300 {
				t.Errorf("got %+v after five minutes without a report, want it that far behind", got)
			}

			const filler = 512 << 10
			for range spanlog.SectionBytes / filler {
				c.raw(0, "t0", time.Now(), make([]byte, filler))
			}
			if offset := <-commits; offset == 0 && <-commits == 0 { // a slow machine may see one more report
				t.Fatal("got further reports of a wait, want the blocks of the full section")
			}
			c.wantBlocks(tenants)
		})
	}
}

func TestReportsKeepEarlierBoundaries(t *testing.T) {
	c := newCluster(t)
	built := c.progress()
	for i, offset := range []int64{1, 1, 2, 2, 2, 2} {
		var err error
		built, err = c.spans.Commit(t.Context(), 0, built, offset, time.Unix(int64(10+i), 0))
		if err != nil {
			t.Fatal(err)
		}
	}
	if got, want := fmt.Sprint(built.Boundaries), "[{0 0} {1 10} {2 12} {2 15}]"; got != want {
		t.Errorf("got the offsets and times %s, want %s", got, want)
	}
}
