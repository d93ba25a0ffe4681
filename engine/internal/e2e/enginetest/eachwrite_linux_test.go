package enginetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backendworker"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// plenty of pages or inodes.
const plenty = 10_000

// leaveFree resizes a disk of smallDisk, so that it has exactly that many free pages and inodes.
func leaveFree(t *testing.T, dir string, pages, inodes uint64) {
	t.Helper()
	var s syscall.Statfs_t
	err := syscall.Statfs(dir, &s)
	options := fmt.Sprintf("nr_blocks=%d,nr_inodes=%d", s.Blocks-s.Bfree+pages, s.Files-s.Ffree+inodes)
	if err = errors.Join(err, syscall.Mount("tmpfs", dir, "tmpfs", syscall.MS_REMOUNT, options)); err != nil {
		t.Fatalf("resize the disk to %s: %v", options, err)
	}
}

// storageStack holds the writers of a single process, but without a reserve, so that every write can fail.
type storageStack struct {
	t        *testing.T
	dir      string
	ahead    time.Duration // of the worker's clock
	warnings bytes.Buffer
	bucket   bucket.Bucket
	store    *recent.Store
	marks    *tracemarks.Store
	worker   *backendworker.Worker

	acknowledged []trace.ID
	deleted      bool // the first and the last trace
}

func (s *storageStack) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatalf("%s: %v", s.dir, err)
	}
}

// Owns implements backendworker.Owner.
func (*storageStack) Owns(uint32) bool { return true }

// restart opens everything anew. Closing a store writes nothing, so it stands for a crash.
func (s *storageStack) restart() {
	if s.store != nil {
		s.must(s.store.Close())
	}
	log := slog.New(slog.NewTextHandler(&s.warnings, &slog.HandlerOptions{Level: slog.LevelWarn}))
	scratch := filepath.Join(s.dir, "compaction")
	var err error
	s.bucket, err = local.Open(filepath.Join(s.dir, "blocks"))
	s.must(errors.Join(err, os.MkdirAll(scratch, 0o700)))
	s.marks = tracemarks.NewStore(s.bucket, log)
	upload := func(ctx context.Context, tenantID, dir string, m *block.Meta) error {
		marks, err := s.marks.Current(ctx, tenantID)
		if err != nil {
			return err
		}
		return compactor.UploadWithout(ctx, s.bucket, dir, m, marks.Deleted())
	}
	s.store, err = recent.Open(recent.Config{Dir: filepath.Join(s.dir, "ingester"), Upload: upload}, log, nil)
	s.must(err)
	s.worker, err = backendworker.New(backendworker.Config{
		Dir: scratch, Poll: time.Second, Compaction: compactor.Config{Settle: time.Nanosecond, Delay: time.Second},
		Marks: s.marks, Open: s.open, BucketDisk: diskspace.New(diskspace.Config{Dir: s.dir, Measure: roomy}),
		Now: func() time.Time { return time.Now().Add(s.ahead) },
	}, s.bucket, s, log, nil)
	s.must(err)
}

// roomy hides the state of the disk, like a quota.
func roomy() (size, free diskspace.Amount) {
	return diskspace.Amount{Bytes: 1 << 40}, diskspace.Amount{Bytes: 1 << 40}
}

func (s *storageStack) open(ctx context.Context, tenantID string, id block.ID) (columnar.Source, error) {
	return block.Open(ctx, s.bucket, tenantID, id, block.OpenOptions{})
}

// push sends two traces of one span. They take more than a page of the log.
func (s *storageStack) push() error {
	var b trace.Builder
	var ids []trace.ID
	for range 2 {
		id := trace.ID{15: byte(1 + len(s.acknowledged) + len(ids))}
		name := make([]byte, 3000)
		_, _ = rand.NewChaCha8([32]byte{id[15]}).Read(name)
		b.AddSpan(&trace.Span{TraceID: id, SpanID: trace.SpanID{1}, Name: fmt.Appendf(nil, "%x", name),
			Start: uint64(sweepTime.UnixNano()), End: uint64(sweepTime.UnixNano())})
		ids = append(ids, id)
	}
	err := s.store.Push(s.t.Context(), "t", b.Append(nil))
	if err == nil {
		s.acknowledged = append(s.acknowledged, ids...)
	}
	return err
}

var sweepTime = time.Date(2026, 1, 1, 0, 30, 0, 0, time.UTC)

func (s *storageStack) flush() error { return s.store.Flush(s.t.Context()) }

func (s *storageStack) maintain() error {
	s.ahead += time.Minute
	return s.worker.Maintain(s.t.Context())
}

func (s *storageStack) merge() error {
	err := s.maintain()
	s.worker.MergeOne(s.t.Context())
	return err
}

// delete marks a trace in the bucket and the last one, which is still in the log.
func (s *storageStack) delete() error {
	ids := []trace.ID{s.acknowledged[0], s.acknowledged[len(s.acknowledged)-1]}
	_, err := s.marks.Delete(s.t.Context(), "t", ids, tracemarks.Origin{Time: time.Now()})
	s.deleted = err == nil
	return err
}

func (s *storageStack) rewrite() error {
	return errors.Join(s.marks.Refresh(s.t.Context(), ""), s.maintain(), s.worker.ApplyMarks(s.t.Context()))
}

// check finds each acknowledged trace that was not deleted, and returns the number of spans in visible blocks.
func (s *storageStack) check() (spans int64) {
	ctx := s.t.Context()
	reader, err := catalog.Open(s.bucket, catalog.Config{}, slog.New(slog.DiscardHandler), nil)
	s.must(errors.Join(err, reader.Refresh(ctx)))
	sources := s.store.Sources("t", nil)
	for _, m := range reader.Blocks("t") {
		b, err := s.open(ctx, "t", m.ID)
		s.must(err)
		sources, spans = append(sources, b), spans+m.Spans
	}
	want := s.acknowledged
	if s.deleted {
		want = want[1 : len(want)-1]
	}
	for _, id := range want {
		if otlp, gaps, err := search.LookUp(ctx, sources, id); len(otlp) == 0 || len(gaps) > 0 || err != nil {
			s.t.Fatalf("%s: trace %s: got %d bytes, %v, %v; want its span", s.dir, id, len(otlp), gaps, err)
		}
	}
	if loss := s.store.Loss(); loss != nil {
		s.t.Fatalf("%s: got the loss %v, want none", s.dir, loss)
	}
	return spans
}

// TestDiskRunsOutAtEachWrite gives each step in the life of a span no free page, then one, two and so on until it
// succeeds, and the same for inodes. After each failure the process crashes, starts on the full disk, and must still
// have every acknowledged span. With room again it must store each of them once.
//
// It does not run in parallel: a process that another test starts would share the lock of the log for a moment.
func TestDiskRunsOutAtEachWrite(t *testing.T) {
	testsize.OnlyLong(t)
	type step struct {
		name string
		run  func(*storageStack) error
	}
	push, flush := step{"push", (*storageStack).push}, step{"flush", (*storageStack).flush}
	maintain := step{"maintain", (*storageStack).maintain}
	steps := []step{push, flush, maintain, push, flush, {"merge", (*storageStack).merge}, push,
		{"delete", (*storageStack).delete}, flush, {"rewrite", (*storageStack).rewrite}, maintain}
	disk := smallDisk(t, 32<<20)
	if err := os.WriteFile(filepath.Join(disk, "other"), []byte("a size of 0 means no limit"), 0o600); err != nil {
		t.Fatal(err)
	}
	// try runs all steps, one of them with little room, and reports whether that one has failed.
	try := func(at int, pages, inodes uint64) (failed bool) {
		name := fmt.Sprintf("step-%d-%s-pages-%d-inodes-%d", at, steps[at].name, pages, inodes)
		s := &storageStack{t: t, dir: filepath.Join(disk, name)}
		s.restart()
		for i, step := range steps {
			if i == at {
				leaveFree(t, disk, pages, inodes)
				s.warnings.Reset()
				err := step.run(s)
				if err != nil && !diskspace.IsFull(err) {
					t.Fatalf("%s: got %v, want an error for a full disk", name, err)
				}
				failed = err != nil || s.warnings.Len() > 0
				leaveFree(t, disk, 0, 0)
				s.restart()
				s.check()
				leaveFree(t, disk, plenty, plenty)
			}
			if i != at || failed {
				s.must(step.run(s))
			}
		}
		if got, want := s.check(), int64(len(s.acknowledged)-2); got != want {
			t.Fatalf("%s: got %d spans in the bucket, want %d\n%s", name, got, want, &s.warnings)
		}
		s.must(errors.Join(s.store.Close(), os.RemoveAll(s.dir)))
		return failed
	}
	var failures []string
	for at, step := range steps {
		for pages := uint64(0); try(at, pages, plenty); pages++ {
			failures = append(failures, step.name)
		}
		for inodes := uint64(0); try(at, plenty, inodes); inodes++ {
			failures = append(failures, step.name)
		}
		if !slices.Contains(failures, step.name) {
			t.Errorf("%s has not failed on a full disk, so it was not tested", step.name)
		}
	}
	t.Logf("%d writes have failed", len(failures))
}
