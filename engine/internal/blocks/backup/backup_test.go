package backup

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/catalog"
	"github.com/ringctl/ringctl/engine/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/compactor"
	"github.com/ringctl/ringctl/internal/testsize"
)

var rewrite = flag.Bool("rewrite", false, "write the golden files")

var epoch = time.Date(2026, 1, 2, 15, 0, 0, 0, time.UTC)

// world is a bucket of one tenant and its copy. Span n is alone in its first block, and starts n minutes after epoch.
type world struct {
	t        *testing.T
	src, dst *catalogtest.Bucket
	blocks   []*block.Meta // that queries read
	spans    int
}

func newWorld(t *testing.T, blocks int) *world {
	w := &world{t: t, src: new(catalogtest.Bucket), dst: new(catalogtest.Bucket)}
	for range blocks {
		w.add()
	}
	return w
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) add() {
	w.spans++
	at := epoch.Add(time.Duration(w.spans) * time.Minute)
	spans := []catalogtest.Span{{Trace: 1, Number: w.spans}}
	w.blocks = append(w.blocks, catalogtest.UploadBlock(w.t, w.src, "a", at, at, spans))
}

// merge replaces two neighbours and removes them at once. The output names its inputs, and with ancestors theirs too.
func (w *world) merge(at int, ancestors bool) {
	job, dir := compactor.Job{Tenant: "a", Inputs: slices.Clone(w.blocks[at : at+2])}, w.t.TempDir()
	for _, in := range job.Inputs {
		job.Replaces = append(job.Replaces, in.ID)
		if ancestors {
			job.Replaces = append(job.Replaces, in.Replaces...)
		}
	}
	m, err := compactor.Merge(w.t.Context(), w.src, "a", job, dir)
	w.must(err)
	w.must(compactor.Publish(w.t.Context(), w.src, filepath.Join(dir, "a", m.ID), m, time.Now()))
	w.expire(at)
	w.expire(at)
	w.blocks = slices.Insert(w.blocks, at, m)
}

func (w *world) expire(at int) {
	w.must(block.Delete(w.t.Context(), w.src, "a", w.blocks[at].ID))
	w.blocks = slices.Delete(w.blocks, at, at+1)
}

func (w *world) put(b bucket.Bucket, name, content string) {
	w.must(b.Put(w.t.Context(), name, strings.NewReader(content), int64(len(content))))
}

func (w *world) try(src bucket.Bucket, o Options) (Result, error) {
	o.Began, o.Scratch = time.Now(), w.t.TempDir()
	return Run(w.t.Context(), src, w.dst, o)
}

// backUp compares the counts of a run, and the number of its problems.
func (w *world) backUp(o Options, want string) {
	w.t.Helper()
	r, err := w.try(w.src, o)
	w.must(err)
	got := fmt.Sprintf("copied %d removed %d expired %d missing %d", r.Copied, r.Removed, r.Expired, len(r.Missing))
	if got != want {
		w.t.Fatalf("got %s %q, want %s", got, r.Missing, want)
	}
}

// Open implements catalogtest.Opener.
func (w *world) Open(ctx context.Context, tenantID string, id block.ID) (*block.Block, error) {
	return block.Open(ctx, w.dst, tenantID, id, block.OpenOptions{})
}

// restored returns the spans that a tempod on the copy finds, with duplicates.
func (w *world) restored() []int {
	w.t.Helper()
	held, err := catalog.NewScanner(w.dst).Scan(w.t.Context(), "")
	w.must(err)
	spans, err := catalogtest.Read(w.t.Context(), w, "a", held["a"].Visible(), []int{1})
	w.must(err)
	return spans
}

func (w *world) wantSpans(want ...int) {
	w.t.Helper()
	if got := w.restored(); !slices.Equal(got, want) {
		w.t.Fatalf("got the spans %v, want %v", got, want)
	}
}

// changing is a source that changes before each request.
type changing struct {
	bucket.Bucket
	change func()
}

func (c changing) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	c.change()
	return c.Bucket.Get(ctx, name)
}

func (c changing) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	c.change()
	return c.Bucket.List(ctx, prefix, f)
}

// TestEachSpanIsCopiedOnceDuringMerges merges and uploads between the requests of a backup, and interrupts some runs.
func TestEachSpanIsCopiedOnceDuringMerges(t *testing.T) {
	for seed := range uint64(testsize.Of(15)) {
		rng, w := rand.New(rand.NewPCG(seed, 1)), newWorld(t, 5)
		var mu sync.Mutex
		var promised int // by the last run that has finished
		for round := range 4 {
			before, changes, writes := w.spans, 4, rng.IntN(30)
			w.dst.Before = func(op, _ string) error {
				mu.Lock()
				defer mu.Unlock()
				if op == "put" || op == "delete" {
					writes--
				}
				if round%2 == 1 && writes < 0 {
					return errors.New("interrupted")
				}
				return nil
			}
			r, err := w.try(changing{w.src, func() {
				mu.Lock()
				defer mu.Unlock()
				if changes > 0 && rng.IntN(5) == 0 {
					changes--
					w.add()
					w.merge(rng.IntN(len(w.blocks)-1), true)
				}
			}}, Options{Prune: seed%2 == 0})
			w.dst.Before = nil
			if err == nil && len(r.Missing) == 0 {
				promised = before
			} else if round%2 == 0 {
				t.Fatalf("seed %d, round %d: got %+v, %v; want a complete backup", seed, round, r, err)
			}
			got := w.restored()
			if len(got) < promised || got[promised-1] != promised || len(slices.Compact(slices.Clone(got))) < len(got) {
				t.Fatalf("seed %d, round %d: got the spans %v, want 1 to %d once each", seed, round, got, promised)
			}
		}
	}
}

func TestOnlyMergedBlocksLeaveTheCopyUnlessItIsPruned(t *testing.T) {
	w := newWorld(t, 5)
	w.put(w.src, "~marks/a/deletion-1", "of span 1")
	w.backUp(Options{}, "copied 5 removed 0 expired 0 missing 0")
	w.backUp(Options{}, "copied 0 removed 0 expired 0 missing 0")
	w.expire(0)
	w.must(w.src.Delete(t.Context(), "~marks/a/deletion-1"))
	w.merge(0, false)
	w.merge(0, false) // nothing names the blocks of the spans 2 and 3 any more
	w.backUp(Options{}, "copied 1 removed 3 expired 1 missing 0")
	w.wantSpans(1, 2, 3, 4, 5)
	if !slices.Contains(w.dst.Names(), "~marks/a/deletion-1") {
		t.Errorf("got %q, want the deletion to stay with the expired block", w.dst.Names())
	}
	w.backUp(Options{Prune: true}, "copied 0 removed 1 expired 0 missing 0")
	w.wantSpans(2, 3, 4, 5)
	if got := w.dst.Names(); len(got) != 2*4+1 {
		t.Errorf("got %q, want two blocks with their records, and %s", got, lastRunName)
	}
}

func TestTheCopyHasTheStateAndNothingDerived(t *testing.T) {
	w := newWorld(t, 0)
	kept := []string{"overrides/a/overrides.json", "~marks/a/pin-1", "~marks/a/spans-1", "~retention/a"}
	for _, name := range append([]string{"~cluster/1", "~index/a.json.gz", "~marks/a/progress-blocks"}, kept...) {
		w.put(w.src, name, "new")
	}
	for _, name := range []string{"~index/a.json.gz", "~marks/a/pin-2", kept[0], "notes.txt"} {
		w.put(w.dst, name, "old")
	}
	limits := w.src.Clone()
	w.put(w.src, kept[0], "from before the limits got a bucket of their own")
	w.backUp(Options{Limits: limits}, "copied 0 removed 0 expired 0 missing 0")
	got, want := map[string]string{}, map[string]string{"notes.txt": "old"}
	for _, name := range w.dst.Names() {
		content, err := bucket.ReadAll(t.Context(), w.dst, name, 1000)
		w.must(err)
		got[name] = string(content)
	}
	for _, name := range kept {
		want[name] = "new"
	}
	if delete(got, lastRunName); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// flipInPage damages the first page of a block, which opening the block does not read.
func flipInPage(b *catalogtest.Bucket, m *block.Meta) error {
	return b.Damage(block.Path("a", m.ID)+block.DataName, func(data []byte) []byte {
		data[10] ^= 1
		return data
	})
}

func TestDamageInTheCopyIsRepairedOrReported(t *testing.T) {
	w := newWorld(t, 3)
	w.backUp(Options{}, "copied 3 removed 0 expired 0 missing 0")
	w.must(w.dst.Delete(t.Context(), block.Path("a", w.blocks[2].ID)+block.ResourcesName))
	w.backUp(Options{}, "copied 1 removed 0 expired 0 missing 0")
	w.must(flipInPage(w.dst, w.blocks[1]))
	w.backUp(Options{Verify: true}, "copied 1 removed 0 expired 0 missing 0")
	w.wantSpans(1, 2, 3)
	w.must(flipInPage(w.dst, w.blocks[0]))
	w.expire(0)
	w.backUp(Options{Verify: true}, "copied 0 removed 0 expired 1 missing 1")

	w.add()
	w.dst.After = func(op, name string) error {
		if op == "put" && strings.HasSuffix(name, block.DataName) {
			return flipInPage(w.dst, w.blocks[2])
		}
		return nil
	}
	if _, err := w.try(w.src, Options{}); !errors.Is(err, errDiffers) {
		t.Errorf("a destination that changes what it stores: got %v, want %v", err, errDiffers)
	}
}

func TestADamagedMergeLeavesItsInputsInTheCopy(t *testing.T) {
	w := newWorld(t, 2)
	w.backUp(Options{}, "copied 2 removed 0 expired 0 missing 0")
	w.merge(0, true)
	w.must(flipInPage(w.src, w.blocks[0]))
	w.backUp(Options{Prune: true}, "copied 1 removed 0 expired 0 missing 1")
	w.must(flipInPage(w.src, w.blocks[0]))
	w.backUp(Options{}, "copied 1 removed 2 expired 0 missing 0")
	w.must(w.src.Delete(t.Context(), block.Path("a", w.blocks[0].ID)+block.DataName))
	w.backUp(Options{Prune: true}, "copied 0 removed 0 expired 0 missing 1")
	w.wantSpans(1, 2)
}

func TestABucketInUseIsNoDestination(t *testing.T) {
	w := newWorld(t, 1)
	copied := w.dst
	w.dst = w.src
	before := w.src.Names()
	for want, o := range map[error]Options{ErrInUse: {Prune: true}, ErrSameBucket: {Overwrite: true}} {
		if _, err := w.try(w.src, o); !errors.Is(err, want) || !slices.Equal(w.src.Names(), before) {
			t.Errorf("%+v: got %v and %q, want %v and no change", o, err, w.src.Names(), want)
		}
	}
	w.dst = copied
	catalogtest.UploadBlock(t, w.dst, "a", epoch, epoch, []catalogtest.Span{{Trace: 1, Number: 9}})
	w.backUp(Options{Overwrite: true}, "copied 1 removed 0 expired 0 missing 0")
	w.wantSpans(1)
}

func TestAnEmptySourceLeavesTheCopyAlone(t *testing.T) {
	w := newWorld(t, 1)
	w.put(w.src, "~marks/a/pin-1", "pin")
	w.backUp(Options{}, "copied 1 removed 0 expired 0 missing 0")
	before := w.dst.Names()
	_, err := w.try(new(catalogtest.Bucket), Options{})
	if !errors.Is(err, ErrEmptySource) || !slices.Equal(w.dst.Names(), before) {
		t.Errorf("got %v and %q, want %v and %q", err, w.dst.Names(), ErrEmptySource, before)
	}
}

func TestGoldenRecords(t *testing.T) {
	sum := objectSum{Name: block.DataName}
	fmt.Fprint(&sum, "spans")
	for name, value := range map[string]any{
		"record-v1.json": record{version, []objectSum{sum}},
		"last-v1.json":   lastRun{version, epoch, true, []string{"recent spans that only ingester-1 has"}},
	} {
		w, path := newWorld(t, 0), filepath.Join("testdata", name)
		w.must(writeJSON(t.Context(), w.dst, name, value))
		got, err := bucket.ReadAll(t.Context(), w.dst, name, maxRecord)
		w.must(err)
		if *rewrite {
			w.must(os.WriteFile(path, got, 0o600))
		}
		if want, err := os.ReadFile(path); err != nil || string(got) != string(want) {
			t.Errorf("%s: got %s, want %s (%v)", name, got, want, err)
		}
	}
}
