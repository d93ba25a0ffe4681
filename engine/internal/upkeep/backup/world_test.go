package backup

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

var (
	rewrite = flag.Bool("rewrite", false, "write the golden files")
	epoch   = time.Date(2026, 1, 2, 15, 0, 0, 0, time.UTC)
	quiet   = slog.New(slog.DiscardHandler)
)

// world is a bucket of one tenant and its copy. Span n is the only one of trace n.
type world struct {
	t         testing.TB
	src, dst  *catalogtest.Bucket
	now       time.Time
	retention time.Duration
	blocks    []*block.Meta // that queries read
	times     []time.Time   // of span n at n-1
	history   []string
}

func newWorld(t testing.TB, blocks int) *world {
	w := &world{t: t, now: epoch, retention: 10 * time.Hour}
	w.dst = w.newBucket()
	w.newDisk()
	for range blocks {
		w.add(1)
	}
	return w
}

func (w *world) newBucket() *catalogtest.Bucket {
	return &catalogtest.Bucket{Now: func() time.Time { return w.now }}
}

func (w *world) newDisk() {
	w.src, w.blocks = w.newBucket(), nil
	_, err := bucket.EnsureClusterID(w.t.Context(), w.src, w.now)
	w.must(err)
}

func (w *world) fail(format string, args ...any) {
	w.t.Helper()
	w.t.Fatalf("%s\nafter: %s", fmt.Sprintf(format, args...), strings.Join(w.history, ", "))
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.fail("%v", err)
	}
}

// add uploads a block of new spans.
func (w *world) add(count int) (numbers []int) {
	w.now = w.now.Add(time.Minute)
	for range count {
		w.times = append(w.times, w.now)
		numbers = append(numbers, len(w.times))
	}
	w.upload(numbers...)
	return numbers
}

// upload writes spans of one time as a block. Doing so again is what another replica does.
func (w *world) upload(numbers ...int) {
	var spans []catalogtest.Span
	for _, n := range numbers {
		spans = append(spans, catalogtest.Span{Trace: n, Number: n})
	}
	at := w.times[numbers[0]-1]
	w.blocks = append(w.blocks, catalogtest.UploadBlock(w.t, w.src, "a", at, at.Add(time.Second), spans))
}

// merge replaces two blocks and removes them at once. The output names only these, so lineage gets lost.
func (w *world) merge(i, j int) {
	a, b, dir := w.blocks[i], w.blocks[j], w.t.TempDir()
	job := compactor.Job{Tenant: "a", Inputs: []*block.Meta{a, b}, Replaces: []block.ID{a.ID, b.ID}}
	m, err := compactor.Merge(w.t.Context(), w.src, "a", job, dir)
	w.must(err)
	w.publish(dir, m)
}

// mergeWithLineage is merge with an output that also names the blocks that its inputs have replaced.
func (w *world) mergeWithLineage(i, j int) {
	a, b, dir := w.blocks[i], w.blocks[j], w.t.TempDir()
	job := compactor.Job{Tenant: "a", Inputs: []*block.Meta{a, b}}
	job.Replaces = slices.Concat([]block.ID{a.ID, b.ID}, a.Replaces, b.Replaces)
	m, err := compactor.Merge(w.t.Context(), w.src, "a", job, dir)
	w.must(err)
	w.publish(dir, m)
}

// repeat uploads spans again, and settles the blocks that had them.
func (w *world) repeat(numbers ...int) {
	w.now = w.now.Add(time.Minute)
	var spans []catalogtest.Span
	for _, n := range numbers {
		spans = append(spans, catalogtest.Span{Trace: n, Number: n})
	}
	later := catalogtest.UploadBlock(w.t, w.src, "a", w.times[numbers[0]-1], w.now, spans)
	w.blocks = append(w.blocks, later)
	w.settle(later)
}

// settle lets the other blocks leave their spans to a later one, and removes their inputs at once.
func (w *world) settle(later *block.Meta) {
	for _, in := range slices.Clone(w.blocks) {
		if in == later || !in.MayShareSpans(later) {
			continue
		}
		known := *in
		known.Settled, known.SharesWith = true, []block.ID{later.ID}
		rules := compactor.Config{SettleWindow: time.Minute, MaxSpans: 1, MaxBytes: 1 << 30}
		for _, job := range compactor.PlanSettling(w.now.Add(3*time.Hour), []*block.Meta{&known, later}, rules) {
			if len(job.Inputs) == 1 && job.Inputs[0] == &known {
				dir := w.t.TempDir()
				m, err := compactor.Settle(w.t.Context(), w.src, w.src, job, dir)
				w.must(err)
				job.Inherit(m, w.blocks)
				w.publish(dir, m)
			}
		}
	}
}

func (w *world) mergeInto(to bucket.Bucket, id string) {
	w.t.Helper()
	r, err := w.copy().Restore(w.t.Context(), id, to, w.options(Options{Merge: true}))
	if w.must(err); len(r.Missing) > 0 {
		w.fail("got %q as missing, want a complete merge", r.Missing)
	}
}

func (w *world) publish(dir string, m *block.Meta) {
	w.must(compactor.Publish(w.t.Context(), w.src, filepath.Join(dir, "a", m.ID), m, w.now))
	w.removeIf(func(o *block.Meta) bool { return slices.Contains(m.Replaces, o.ID) })
	w.blocks = append(w.blocks, m)
}

func (w *world) removeIf(gone func(*block.Meta) bool) {
	w.blocks = slices.DeleteFunc(w.blocks, func(m *block.Meta) bool {
		return gone(m) && block.Delete(w.t.Context(), w.src, "a", m.ID) == nil
	})
}

func (w *world) lose(at int) {
	lost := w.blocks[at]
	w.removeIf(func(m *block.Meta) bool { return m == lost })
}

func (w *world) age(by time.Duration) {
	w.now = w.now.Add(by)
	w.removeIf(func(m *block.Meta) bool { return w.now.Sub(m.KeptSince()) > w.retention })
}

func (w *world) marks() *tracemarks.Store { return tracemarks.NewStore(w.src, quiet) }

func (w *world) pin(n int) {
	w.must(w.marks().Pin(w.t.Context(), "a", catalogtest.TraceID(n), []byte(fmt.Sprint("trace ", n)), tracemarks.Origin{}))
}

func (w *world) delete(n int) {
	_, err := w.marks().Delete(w.t.Context(), "a", []trace.ID{catalogtest.TraceID(n)}, tracemarks.Origin{Time: w.now})
	w.must(err)
}

func (w *world) options(o Options) Options {
	o.Began = w.now
	o.Rules = func(retention.Settings, string) compactor.Config { return compactor.Config{Retention: w.retention} }
	return o
}

func (w *world) try(o Options) (Result, error) { return Run(w.t.Context(), w.src, w.dst, w.options(o)) }

// backUp compares the counts of a run.
func (w *world) backUp(o Options, want string) Result {
	w.t.Helper()
	r, err := w.try(o)
	w.must(err)
	if got := fmt.Sprintf("copied %d lost %d missing %d", r.Copied, len(r.Lost), len(r.Missing)); got != want {
		w.fail("got %s (%+v), want %s", got, r, want)
	}
	return r
}

func (w *world) copy() *Copy {
	w.t.Helper()
	c, err := Open(w.t.Context(), w.dst)
	w.must(err)
	return c
}

func (w *world) prune() Pruned {
	w.t.Helper()
	p, err := w.copy().Prune(w.t.Context(), Rule{}, w.now, false)
	w.must(err)
	return p
}

func (w *world) restored(id string) *catalogtest.Bucket {
	w.t.Helper()
	to := w.newBucket()
	_, err := w.copy().Restore(w.t.Context(), id, to, w.options(Options{}))
	w.must(err)
	return to
}

type opener struct{ bucket.Bucket }

// Open implements catalogtest.Opener.
func (o opener) OpenSource(ctx context.Context, tenantID string, id block.ID) (columnar.Source, error) {
	return block.Open(ctx, o.Bucket, tenantID, id, block.OpenOptions{})
}

func (w *world) visible(b bucket.Bucket) []*block.Meta {
	held, err := catalog.NewScanner(b).Scan(w.t.Context(), "")
	w.must(err)
	return cmp.Or(held["a"], new(catalog.TenantBlocks)).Visible()
}

// found returns what a tempod finds in a bucket: n for each copy of span n, and -n for its pin.
func (w *world) found(b bucket.Bucket) (all []int) {
	w.t.Helper()
	store := tracemarks.NewStore(b, quiet)
	marks, err := store.Polled(w.t.Context(), "a")
	w.must(err)
	var traces []int
	for n := len(w.times); n > 0; n-- {
		if !marks.IsDeleted(catalogtest.TraceID(n)) {
			traces = append(traces, n)
		}
		pinned, err := store.PinnedSpans(w.t.Context(), "a", catalogtest.TraceID(n))
		if w.must(err); string(pinned) == fmt.Sprint("trace ", n) {
			all = append(all, -n)
		}
	}
	spans, err := catalogtest.Read(w.t.Context(), opener{b}, "a", w.visible(b), traces)
	w.must(err)
	return append(all, spans...)
}

func (w *world) wantIn(b bucket.Bucket, want ...int) {
	w.t.Helper()
	if got := w.found(b); !slices.Equal(got, want) {
		w.fail("got the pins and spans %v, want %v", got, want)
	}
}

// want compares the latest backup, both restored and as a tempod on the copy sees it.
func (w *world) want(want ...int) {
	w.t.Helper()
	w.wantIn(w.restored(""), want...)
	w.wantIn(NewView(w.dst, quiet), want...)
}
