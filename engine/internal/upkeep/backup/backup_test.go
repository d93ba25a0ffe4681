package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/testing/tempotest"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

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

func TestEachSpanIsCopiedOnceDuringMerges(t *testing.T) {
	for seed := range uint64(testsize.Of(15)) {
		rng, w := rand.New(rand.NewPCG(seed, 1)), newWorld(t, 9)
		var mu sync.Mutex
		for range 2 {
			changes := 4
			r, err := Run(t.Context(), changing{w.src, func() {
				mu.Lock()
				defer mu.Unlock()
				if order := rng.Perm(len(w.blocks)); changes > 0 && rng.IntN(5) == 0 {
					changes--
					w.merge(order[0], order[1])
				}
			}}, w.dst, w.options(Options{}))
			if err != nil || len(r.Missing)+len(r.Lost) > 0 {
				t.Fatalf("seed %d: got %+v, %v; want a complete backup", seed, r, err)
			}
			w.prune()
			w.want(1, 2, 3, 4, 5, 6, 7, 8, 9)
		}
	}
}

func TestLostDataStaysUntilItExpires(t *testing.T) {
	w := newWorld(t, 4)
	w.pin(2)
	w.backUp(Options{}, "copied 4 lost 0 missing 0")
	w.lose(1)
	w.merge(0, 1)
	w.merge(0, 1) // it covers the time of span 2, and does not name the blocks of 1 and 3
	_, err := bucket.DeletePrefix(t.Context(), w.src, marksPrefix)
	w.must(err)
	w.backUp(Options{}, "copied 1 lost 3 missing 0")
	if r := w.backUp(Options{}, "copied 0 lost 0 missing 0"); len(r.Notes) != 2 {
		t.Errorf("got the notes %q, want one for the block and one for the pin", r.Notes)
	}
	dry, err := w.copy().Prune(t.Context(), Rule{}, w.now, true)
	if got := w.prune(); err != nil || got.Blocks != 3 || got.Freed != dry.Freed || got.Left != w.copy().usage() {
		t.Errorf("got %+v after the dry run %+v, %v; want three blocks in both", got, dry, err)
	}
	w.want(-2, 1, 2, 3, 4)
	w.age(11 * time.Hour)
	w.backUp(Options{}, "copied 0 lost 0 missing 0")
	w.want(-2)
	w.backUp(Options{ForgetLost: true}, "copied 0 lost 0 missing 0")
	if w.prune(); len(w.dst.Names()) != 2 {
		t.Errorf("got %q, want a mark and a manifest", w.dst.Names())
	}
}

func TestARetentionThatWasWrong(t *testing.T) {
	w := newWorld(t, 1)
	first := w.backUp(Options{}, "copied 1 lost 0 missing 0")
	w.retention = time.Hour
	w.age(2 * time.Hour)
	w.backUp(Options{}, "copied 0 lost 0 missing 0")
	_, err := w.copy().Prune(t.Context(), Rule{Within: 3 * time.Hour}, w.now, false)
	w.must(err)
	to := w.newBucket()
	r, err := w.copy().Restore(t.Context(), first.ID, to, w.options(Options{DryRun: true}))
	for _, want := range []string{"multitenancy_enabled", "the retention of 1h would remove 1 block"} {
		if err != nil || !strings.Contains(fmt.Sprint(r.Notes), want) || len(to.Names()) > 0 {
			t.Errorf("got %q, %v and the objects %q; want %q and none", r.Notes, err, to.Names(), want)
		}
	}
	w.retention = 10 * time.Hour
	w.backUp(Options{}, "copied 0 lost 1 missing 0")
	w.prune()
	w.want(1)
}

func TestANewSourceDoesNotShortenTheRetentionOfTheOld(t *testing.T) {
	w := newWorld(t, 1)
	w.backUp(Options{}, "copied 1 lost 0 missing 0")
	w.newDisk()
	w.retention = time.Hour
	w.age(2 * time.Hour)
	w.add(1)
	w.refuse(w.src, w.dst, Options{}, ErrOtherSource)
	w.backUp(Options{NewSource: true}, "copied 1 lost 0 missing 0")
	w.backUp(Options{}, "copied 0 lost 0 missing 0")
	w.prune()
	w.want(1, 2)
}

func TestARestoredSourceDoesNotShortenTheRetentionOfTheOld(t *testing.T) {
	w := newWorld(t, 1)
	w.backUp(Options{}, "copied 1 lost 0 missing 0")
	w.newDisk()
	w.retention = time.Hour
	w.age(2 * time.Hour)
	_, err := w.copy().Restore(t.Context(), "", w.src, w.options(Options{Merge: true}))
	w.must(err)
	w.backUp(Options{}, "copied 0 lost 1 missing 0")
	w.prune()
	w.want(1)
}

func TestAMergeAddsTheSpansOfReplicasOnce(t *testing.T) {
	w := newWorld(t, 0)
	w.upload(w.add(3)...)
	w.upload(1)
	w.backUp(Options{}, "copied 3 lost 0 missing 0")
	w.lose(0)
	w.lose(0)
	_, err := w.copy().Restore(t.Context(), "", w.src, w.options(Options{Merge: true}))
	w.must(err)
	w.wantIn(w.src, 1, 2, 3)
}

// Tempo names no inputs in its blocks, so only their spans tell a merge from a loss.
func TestBlocksOfTempoAreComparedByTheirSpans(t *testing.T) {
	const first, second = "11111111-0000-4000-8000-000000000001", "11111111-0000-4000-8000-000000000002"
	for _, format := range tempotest.Formats {
		w := newWorld(t, 0)
		w.retention = 0
		tempotest.Upload(t, w.src, format, "a", first)
		w.backUp(Options{}, "copied 1 lost 0 missing 0")
		tempotest.Upload(t, w.src, format, "a", second)
		w.must(block.Delete(t.Context(), w.src, "a", first))
		w.backUp(Options{}, "copied 1 lost 0 missing 0")
		w.must(block.Delete(t.Context(), w.src, "a", second))
		w.backUp(Options{}, "copied 0 lost 1 missing 0")
		w.prune()
		if got := w.visible(w.restored("")); len(got) != 1 || got[0].ID != second || got[0].Format != format {
			t.Errorf("%s: got %v, want only the second block", format, got)
		}
	}
}

func TestARestoreHasTheStateAndNothingDerived(t *testing.T) {
	w := newWorld(t, 0)
	limits, want := w.newBucket(), []string{"overrides/a/overrides.json", retention.ObjectName}
	for _, name := range []string{"~index/a.json.gz", "~marks/a/progress-blocks", "overrides/b/overrides.json", want[1]} {
		w.must(put(t.Context(), w.src, name, []byte("{}")))
	}
	w.must(errors.Join(put(t.Context(), limits, want[0], []byte("{}")), put(t.Context(), w.dst, "notes.txt", nil)))
	w.backUp(Options{Limits: limits}, "copied 0 lost 0 missing 0")
	w.prune()
	got := slices.DeleteFunc(w.restored("").Names(), func(n string) bool { return strings.HasPrefix(n, restoredPrefix) })
	if !slices.Equal(got, want) || !w.copy().has("notes.txt") {
		t.Errorf("got %q from the copy %q, want %q, and notes.txt in the copy", got, w.dst.Names(), want)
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
	w, ctx := newWorld(t, 3), t.Context()
	w.backUp(Options{}, "copied 3 lost 0 missing 0")
	w.must(w.dst.Delete(ctx, block.Path("a", w.blocks[2].ID)+block.ResourcesName))
	if _, err := w.copy().Prune(ctx, Rule{}, w.now, false); err == nil {
		t.Error("got no error, want pruning to refuse while the latest backup lacks an object")
	}
	w.backUp(Options{}, "copied 1 lost 0 missing 0")
	w.must(flipInPage(w.dst, w.blocks[1]))
	if got, err := w.copy().Check(ctx, w.copy().IDs()); len(got) != 2 {
		t.Errorf("got %q and %v, want the damage in both backups", got, err)
	}
	w.wantIn(w.restored(""), 1, 3)
	r := w.backUp(Options{Verify: true}, "copied 1 lost 0 missing 0")
	w.want(1, 2, 3)
	w.must(w.dst.Damage(runPrefix+r.ID+manifestSuffix, func(b []byte) []byte { return b[:50] }))
	w.backUp(Options{}, "copied 0 lost 0 missing 1")
	w.must(flipInPage(w.dst, w.blocks[0]))
	w.lose(0)
	w.backUp(Options{Verify: true}, "copied 0 lost 1 missing 1")

	w.add(1)
	w.dst.After = func(op, name string) error {
		if op == "put" && strings.HasSuffix(name, block.DataName) {
			return flipInPage(w.dst, w.blocks[2])
		}
		return nil
	}
	if _, err := w.try(Options{}); !errors.Is(err, errDiffers) {
		t.Errorf("a destination that changes what it stores: got %v, want %v", err, errDiffers)
	}
}

func TestADamagedMergeLeavesItsInputsInTheBackup(t *testing.T) {
	w := newWorld(t, 2)
	w.backUp(Options{}, "copied 2 lost 0 missing 0")
	w.merge(0, 1)
	w.must(flipInPage(w.src, w.blocks[0]))
	w.backUp(Options{}, "copied 1 lost 2 missing 1")
	w.prune()
	w.want(1, 2)
	w.must(flipInPage(w.src, w.blocks[0]))
	w.backUp(Options{}, "copied 1 lost 0 missing 0")
	w.must(w.src.Delete(t.Context(), block.Path("a", w.blocks[0].ID)+block.DataName))
	w.backUp(Options{}, "copied 0 lost 1 missing 1")
	w.prune()
	w.want(1, 2)
}

func TestPruningKeepsTheInputsOfAMergeThatHasGoneBad(t *testing.T) {
	w := newWorld(t, 2)
	first := w.backUp(Options{}, "copied 2 lost 0 missing 0")
	w.merge(0, 1)
	w.backUp(Options{}, "copied 1 lost 0 missing 0")
	w.must(flipInPage(w.dst, w.blocks[0]))
	if _, err := w.copy().Prune(t.Context(), Rule{}, w.now, false); !errors.Is(err, errDiffers) {
		t.Errorf("got %v, want %v", err, errDiffers)
	}
	w.wantIn(w.restored(first.ID), 1, 2)
}

func TestATempodOnTheCopyChangesNoBackup(t *testing.T) {
	w, ctx := newWorld(t, 2), t.Context()
	w.pin(1)
	w.backUp(Options{}, "copied 2 lost 0 missing 0")
	view := NewView(w.dst, quiet)
	w.refuse(view, w.dst, Options{NewSource: true}, ErrSameBucket)
	w.must(block.Delete(ctx, view, "a", w.blocks[0].ID))
	w.must(tracemarks.NewStore(view, quiet).Unpin(ctx, "a", catalogtest.TraceID(1)))
	catalogtest.UploadBlock(t, view, "a", epoch, epoch, []catalogtest.Span{{Trace: 1, Number: 9}})
	claimed := retention.Settings{Shared: retention.Setting{Period: time.Hour}}
	w.must(retention.NewWorkers(view, "trial", "trial", "").Update(ctx, w.now, claimed))
	w.prune()
	w.wantIn(NewView(w.dst, quiet), 2, 9)
	w.wantIn(w.restored(""), -1, 1, 2)
	w.refuse(w.src, w.dst, Options{Overwrite: true}, ErrInUse)
	w.age(time.Hour)
	w.refuse(w.src, w.dst, Options{}, ErrWrittenTo)
	w.backUp(Options{Overwrite: true}, "copied 0 lost 0 missing 0")
	w.want(-1, 1, 2)
}

func TestTheMirrorOfAnEarlierReleaseBecomesTheFirstBackup(t *testing.T) {
	w, ctx := newWorld(t, 3), t.Context()
	w.pin(1)
	w.dst = w.src.Clone()
	_, err := bucket.DeletePrefix(ctx, w.dst, bucket.ClusterIDPrefix)
	w.must(errors.Join(err, writeJSON(ctx, w.dst, lastRunName, lastRun{version, epoch, true, nil})))
	for _, k := range w.copy().blocks() {
		w.must(writeJSON(ctx, w.dst, recordName(k), record{version, w.copy().sizesOf(k)}))
	}
	w.want(-1, 1, 2, 3)
	w.refuse(newWorld(t, 0).src, w.dst, Options{}, ErrOtherSource)
	w.must(w.marks().Unpin(ctx, "a", catalogtest.TraceID(1)))
	w.merge(0, 1)
	w.merge(0, 1)
	w.backUp(Options{}, "copied 1 lost 0 missing 0")
	w.wantIn(w.restored(mirrorID), -1, 1, 2, 3)
	w.prune()
	w.want(1, 2, 3)
}

func TestTheSourceKnowsItsLastGoodBackup(t *testing.T) {
	w := newWorld(t, 0)
	for i, want := range []int64{0, 101, 101, 103} {
		w.must(Note(t.Context(), w.src, time.Unix(100+int64(i), 0), i%2 == 1))
		if got, err := LastGood(t.Context(), w.src); got.Unix() != want || len(w.src.Names()) != 2 {
			t.Errorf("run %d: got %d, %v in %q; want %d in one note", i, got.Unix(), err, w.src.Names(), want)
		}
	}
}

// BenchmarkNothingNew repeats the backup of 1,000 blocks, and fails if that reads any of their data.
func BenchmarkNothingNew(b *testing.B) {
	w := newWorld(b, 1000)
	w.retention = 0
	w.must(catalog.PutIndex(b.Context(), w.src, catalog.Index{Tenant: "a", Built: w.now, Blocks: w.visible(w.src)}))
	r := w.backUp(Options{}, "copied 1000 lost 0 missing 0")
	manifest, _ := w.copy().find(runPrefix + r.ID + manifestSuffix)
	var calls atomic.Int64
	w.src.Before = func(op, name string) error {
		if calls.Add(1); strings.HasSuffix(name, ".parquet") {
			b.Errorf("got %s of %s, want no access to data", op, name)
		}
		return nil
	}
	w.dst.Before = w.src.Before
	for b.Loop() {
		w.backUp(Options{}, "copied 0 lost 0 missing 0")
	}
	b.ReportMetric(float64(calls.Load())/float64(b.N), "calls/op")
	b.ReportMetric(float64(manifest.Size), "manifest-bytes")
}

func TestGoldenRecords(t *testing.T) {
	sum := objectSum{Name: block.DataName}
	fmt.Fprint(&sum, "spans")
	for name, value := range map[string]any{
		"record-v1.json": record{version, []objectSum{sum}},
		"manifest-v1.json": Manifest{
			Version: version, ID: "000002-a3f9", Began: epoch, Missing: []string{"recent spans"},
			Source: Source{[]string{"6957de70aabbccddeeff0011"}, "s3://traces"},
			Blocks: []*entry{{blockKey: blockKey{"a", "1"}, Start: epoch, End: epoch, Latest: epoch, Spans: 1,
				Format: "vParquet4", Objects: []objectSum{sum}, Damaged: true, Lost: new(time.Hour)}},
			State:     []file{{sumOf("~marks/a/pin-1", []byte("{}")), statePrefix + "000001-07c2/~marks/a/pin-1", true}},
			Retention: map[string]time.Duration{"a": time.Hour}, Deletions: []string{"~marks/a/deletion-1"},
			Released: []blockKey{{"a", "0"}},
		},
		"worker-v1.json": retention.Claim{Version: 1, Instance: "worker-0",
			Settings: retention.Settings{Shared: retention.Setting{Period: time.Hour, Source: retention.ConfigFile}}},
		"last-v1.json": lastRun{version, epoch, true, []string{"recent spans that only ingester-1 has"}},
	} {
		w, path := newWorld(t, 0), filepath.Join("testdata", name)
		w.must(writeJSON(t.Context(), w.dst, name, value))
		got, err := bucket.ReadAll(t.Context(), w.dst, name, maxObject)
		w.must(err)
		if *rewrite {
			w.must(os.WriteFile(path, got, 0o600))
		}
		if want, err := os.ReadFile(path); err != nil || string(got) != string(want) {
			t.Errorf("%s: got %s, want %s (%v)", name, got, want, err)
		}
	}
}
