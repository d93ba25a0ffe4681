package backendworker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
)

// largeBucket seems to have 100,000 further objects, and counts the requests of listings.
type largeBucket struct {
	catalogtest.Bucket
	requests atomic.Int64
}

func (b *largeBucket) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	b.requests.Add(1)
	err := b.Bucket.List(ctx, prefix, f)
	if prefix == "" {
		b.requests.Add(100)
		for range 100_000 {
			err = errors.Join(err, f(bucket.Object{Name: "~~other"}))
		}
	}
	return err
}

// listers are a worker and a reader with the default intervals of tempod.
type listers struct {
	t      *testing.T
	now    time.Time
	b      largeBucket
	worker *Worker
	reader *catalog.Catalog
}

func newListers(t *testing.T) *listers {
	l := &listers{t: t, now: time.Now().Truncate(time.Minute)}
	l.b.Now = func() time.Time { return l.now }
	var errs [2]error
	l.worker, errs[0] = New(Config{Dir: t.TempDir(), Announced: true, Now: l.b.Now}, &l.b, ownsAll{}, quiet, nil)
	l.reader, errs[1] = catalog.Open(&l.b, catalog.Config{Announced: true, Now: l.b.Now}, quiet, nil)
	if err := errors.Join(errs[:]...); err != nil {
		t.Fatal(err)
	}
	return l
}

func (l *listers) upload(to bucket.Bucket, tenantID string) {
	catalogtest.UploadBlock(l.t, to, tenantID, l.now, l.now, []catalogtest.Span{{Trace: 1, Number: 1}})
}

func (l *listers) pass(d time.Duration) {
	for range d / (10 * time.Second) {
		l.now = l.now.Add(10 * time.Second)
		err := l.worker.Maintain(l.t.Context())
		l.worker.cost = catalog.ListCost{} // it is on the real clock
		if err == nil && l.now.Second()%30 == 0 {
			err = l.reader.Refresh(l.t.Context())
		}
		if err != nil {
			l.t.Fatal(err)
		}
	}
}

func (l *listers) wantBlocks(tenantID string, want int) {
	l.t.Helper()
	if got := len(l.reader.Blocks(tenantID)); got != want {
		l.t.Errorf("the reader knows %d blocks of %s, want %d", got, tenantID, want)
	}
}

func TestIdleBucketIsRarelyListed(t *testing.T) {
	l := newListers(t)
	for i := range 25 {
		l.upload(catalog.Announcing(&l.b), fmt.Sprint("t", i))
	}
	l.pass(time.Minute)
	l.b.requests.Store(0)
	if l.pass(20 * time.Minute); l.b.requests.Load() > 20*20 {
		t.Errorf("%d requests in 20 minutes, want at most 20 a minute", l.b.requests.Load())
	}
	if i := slices.IndexFunc(l.b.Names(), func(name string) bool { return strings.Contains(name, "~new") }); i >= 0 {
		t.Errorf("%s is left, want no announcement", l.b.Names()[i])
	}
	l.upload(catalog.Announcing(&l.b), "t3")
	l.upload(catalog.Announcing(&l.b), "new")
	l.pass(30 * time.Second)
	l.wantBlocks("t3", 2)
	l.wantBlocks("new", 1)
}

func TestUnannouncedBlocksAreFoundWhileReplicasKeepThem(t *testing.T) {
	l := newListers(t)
	for blocks := 1; blocks <= 3; blocks++ {
		l.upload(&l.b, "t")
		l.pass(3 * time.Minute)
		l.wantBlocks("t", blocks)
	}
}

func TestNewReaderFindsBlocksAfterTheIndex(t *testing.T) {
	l := newListers(t)
	l.upload(&l.b, "t")
	l.pass(10 * time.Second) // writes the index
	l.upload(&l.b, "t")
	if err := l.reader.Refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	l.wantBlocks("t", 2)
}
