package backendworker

import (
	"bytes"
	"context"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// TestRun runs a worker and a catalog for a day: the blocks become one, readers
// notice, the inputs are deleted, and nothing is left behind.
func TestRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := new(catalogtest.Bucket)
		for i := range 4 {
			catalogtest.UploadBlock(t, b, "t", time.Now(), time.Now(), []catalogtest.Span{{Trace: 1, Number: 1 + i}, {Trace: 2 + i, Number: 10 + i}})
		}
		dir, reg := t.TempDir(), prometheus.NewRegistry()
		reader, err := catalog.Open(b, catalog.Config{}, quiet, reg)
		if err != nil {
			t.Fatal(err)
		}
		if reader.Ready() == nil {
			t.Fatal("ready before anything was read")
		}
		if err := os.MkdirAll(dir+"/merge-123", 0o755); err != nil {
			t.Fatal(err)
		}
		w, err := New(Config{Dir: dir}, b, ownsAll{}, quiet, reg)
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(context.Background())
		var wg sync.WaitGroup
		for _, run := range []func(context.Context) error{reader.Run, w.Run} {
			wg.Go(func() {
				if err := run(ctx); err != nil {
					t.Error(err)
				}
			})
		}
		time.Sleep(time.Minute) // of the bubble
		if err := reader.Ready(); err != nil || len(reader.Blocks("t")) != 4 {
			t.Fatalf("%d blocks, %v", len(reader.Blocks("t")), err)
		}
		time.Sleep(24 * time.Hour)
		stop()
		wg.Wait()
		got, err := catalogtest.Read(context.Background(), reader, "t", reader.Blocks("t"), []int{1, 2, 3, 4, 5})
		if err != nil || !slices.Equal(got, []int{1, 2, 3, 4, 10, 11, 12, 13}) || len(b.Names()) != 5 {
			t.Fatalf("%v %v, objects %v", got, err, b.Names())
		}
		left, err := os.ReadDir(dir)
		if err != nil || len(left) != 0 {
			t.Fatalf("left in the scratch folder: %v %v", left, err)
		}
		if n := testutil.ToFloat64(w.m.blocks.WithLabelValues("0")); n != 4 {
			t.Fatalf("%v blocks counted", n)
		}
	})
}

// TestMergeDoneByOtherWorker checks that a worker discards a merge that another
// worker completed in the meantime.
func TestMergeDoneByOtherWorker(t *testing.T) {
	s := newSimulation(t, 3)
	s.reader = s.catalog()
	s.wait(10 * time.Minute)
	var log strings.Builder
	first, second := s.worker(), s.worker()
	first.log = slog.New(slog.NewTextHandler(&log, nil))
	for _, w := range []*Worker{first, second} {
		if err := w.Maintain(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	s.b.Before = func(op, _ string) error {
		if op == "list" { // the first worker has merged, and is about to upload
			s.b.Before = nil
			if !second.MergeOne(t.Context()) {
				t.Error("the second worker had nothing to do")
			}
		}
		return nil
	}
	if !first.MergeOne(t.Context()) || !strings.Contains(log.String(), "discarded a merge") {
		t.Fatalf("log: %s", &log)
	}
	if n := len(s.objects()); n != 3*3+3 {
		t.Fatalf("%d objects", n)
	}
	s.check("after both")
	if first.MergeOne(t.Context()) || second.MergeOne(t.Context()) {
		t.Fatal("there is more to merge")
	}
}

// half owns every other position of the ring.
type half struct{ odd bool }

func (h half) Owns(hash uint32) bool { return (hash%2 == 1) == h.odd }

// TestWorkersDivideJobs checks that two workers divide the tenants: each tenant has
// one index writer, and each job runs once.
func TestWorkersDivideJobs(t *testing.T) {
	s := newSimulation(t, 0)
	var tenants []string
	for i := range 6 {
		tenants = append(tenants, "tenant-"+string(rune('a'+i)))
		for k := range 2 {
			catalogtest.UploadBlock(t, s.b, tenants[i], launch.Add(-time.Second), launch, []catalogtest.Span{{Trace: 1 + k, Number: 1 + k}})
		}
	}
	s.now = s.now.Add(10 * time.Minute)
	indexes, merges := 0, 0
	for _, odd := range []bool{false, true} {
		w, err := New(Config{Dir: t.TempDir(), Now: s.b.Now, Compaction: compactor.Config{}}, s.b, half{odd}, quiet, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := w.Maintain(t.Context()); err != nil {
			t.Fatal(err)
		}
		if len(w.owned) == 0 {
			t.Fatal("a worker builds no index at all")
		}
		indexes += len(w.owned)
		for w.MergeOne(t.Context()) {
			merges++
		}
	}
	if indexes != len(tenants) || merges != len(tenants) {
		t.Fatalf("%d indexes and %d merges for %d tenants", indexes, merges, len(tenants))
	}
}

// TestDamagedBlocksInIndex checks that a catalog that polls indexes keeps listing a damaged block, and notices its repair.
func TestDamagedBlocksInIndex(t *testing.T) {
	s := newSimulation(t, 2)
	w := s.worker()
	c := s.catalog()
	ids := func() (n int, errs int) {
		if err := w.Maintain(t.Context()); err != nil {
			t.Fatal(err)
		}
		if err := c.Refresh(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, m := range c.Blocks("t") {
			n++
			if _, err := c.OpenSource(t.Context(), "t", m.ID); err != nil {
				errs++
			}
		}
		return n, errs
	}
	if n, errs := ids(); n != 2 || errs != 0 {
		t.Fatalf("%d blocks, %d damaged", n, errs)
	}
	name := block.Path("t", c.Blocks("t")[0].ID) + block.MetaName
	var original []byte
	if err := s.b.Damage(name, func(b []byte) []byte { original = slices.Clone(b); return b[:10] }); err != nil {
		t.Fatal(err)
	}
	s.now = s.now.Add(time.Minute)
	if n, _ := ids(); n != 2 {
		t.Errorf("%d blocks with one damaged", n)
	}
	if err := s.b.Put(t.Context(), name, bytes.NewReader(original), int64(len(original))); err != nil {
		t.Fatal(err)
	}
	s.now = s.now.Add(time.Minute)
	if n, errs := ids(); n != 2 || errs != 0 {
		t.Errorf("%d blocks, %d damaged after the repair", n, errs)
	}
}
