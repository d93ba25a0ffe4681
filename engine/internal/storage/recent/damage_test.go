package recent

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/wal"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// diskStore is a store on a real disk, whose log is not compressed.
type diskStore struct {
	*Store
	t   *testing.T
	dir string
	now time.Time
}

func openOnDisk(t *testing.T, dir string) *diskStore {
	t.Helper()
	f := &diskStore{t: t, dir: dir, now: time.Now()}
	f.restart()
	t.Cleanup(func() { f.check(f.Close()) })
	return f
}

func (f *diskStore) check(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *diskStore) restart() {
	f.t.Helper()
	if f.Store != nil {
		f.check(f.Close())
	}
	var err error
	f.Store, err = Open(Config{Dir: f.dir, WAL: wal.Options{Raw: true}, Now: func() time.Time { return f.now },
		Upload: func(context.Context, string, string, *block.Meta) error { return nil }}, slog.New(slog.DiscardHandler), nil)
	f.check(err)
}

func numberedTrace(n int) trace.ID { return trace.ID([]byte("trace number 00" + string(rune('a'+n)))) }

// timeOfTrace spreads traces over years, as an import does.
func timeOfTrace(n int) int64 { return time.Date(2020+n%4, 1, 1, n, 0, 0, 0, time.UTC).UnixNano() }

func (f *diskStore) push(tenantID string, n int) {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	at := uint64(timeOfTrace(n))
	b.AddSpan(&trace.Span{TraceID: numberedTrace(n), SpanID: trace.SpanID{1}, Name: []byte("a"), Start: at, End: at + 5})
	f.check(f.Push(f.t.Context(), tenantID, b.Append(nil)))
}

// files returns the paths of the files that are not empty, relative to the folder.
func (f *diskStore) files() (paths []string) {
	f.check(fs.WalkDir(os.DirFS(f.dir), ".", func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && len(f.read(path)) > 0 {
			paths = append(paths, path)
		}
		return err
	}))
	return paths
}

func (f *diskStore) read(path string) []byte {
	b, err := os.ReadFile(filepath.Join(f.dir, path))
	f.check(err)
	return b
}

// TestFlippedBitIsRightRefusedOrMarked flips bits in every file of a store that has a block and a log.
func TestFlippedBitIsRightRefusedOrMarked(t *testing.T) {
	testsize.NotShort(t)
	const traces = 6
	sound := openOnDisk(t, t.TempDir())
	var want [traces][]byte
	for n := range traces {
		sound.push("t", n)
		if n == 2 {
			sound.check(sound.CutAll(t.Context()))
			sound.cutAndSeal(t.Context())
		}
	}
	for n := range traces {
		var err error
		want[n], err = sound.FindTrace(t.Context(), "t", numberedTrace(n), nil)
		sound.check(err)
	}
	sound.check(sound.Close())
	rng, losses := rand.New(rand.NewPCG(2, 3)), 0
	for _, path := range sound.files() {
		for range testsize.Pick(5, 25) {
			dir, damaged := t.TempDir(), sound.read(path)
			at := rng.IntN(len(damaged))
			damaged[at] ^= 1 << rng.IntN(8)
			sound.check(os.CopyFS(dir, os.DirFS(sound.dir)))
			sound.check(os.WriteFile(filepath.Join(dir, path), damaged, 0o600))
			f := openOnDisk(t, dir)
			f.restart() // the mark outlasts the damaged files
			for n := range traces {
				got, err := f.FindTrace(t.Context(), "t", numberedTrace(n), nil)
				isMarked := f.Loss() != nil && f.Loss().Bytes > 0 && f.Loss().Touches(timeOfTrace(n), timeOfTrace(n)+5)
				if err == nil && !isMarked && !bytes.Equal(got, want[n]) {
					t.Errorf("byte %d of %s: trace %d is %q with the loss %v, want %q", at, path, n, got, f.Loss(), want[n])
				}
			}
			if f.CompleteSince().Before(sound.CompleteSince()) {
				t.Errorf("byte %d of %s: complete since %v, before %v", at, path, f.CompleteSince(), sound.CompleteSince())
			}
			if f.Loss() != nil {
				losses++
				f.check(f.AcceptLoss())
				f.restart()
			}
			if f.Loss() != nil {
				t.Errorf("byte %d of %s: got %v after a restart, want it to stay accepted", at, path, f.Loss())
			}
			f.check(f.Close())
		}
	}
	if losses == 0 {
		t.Error("no flipped bit has caused a loss")
	}
}

func TestLossLeavesOutTimesThatAreInBlocks(t *testing.T) {
	f := openOnDisk(t, t.TempDir())
	f.push("t", 0)
	f.check(f.Flush(t.Context()))
	f.push("t", 3)
	segment := f.files()[slices.IndexFunc(f.files(), func(path string) bool { return filepath.Ext(path) == ".wal" })]
	f.check(os.Truncate(filepath.Join(f.dir, segment), int64(len(f.read(segment))-1)))
	f.restart()
	if l := f.Loss(); l == nil || l.Touches(timeOfTrace(0), timeOfTrace(0)) || !l.Touches(timeOfTrace(3), timeOfTrace(3)) {
		t.Errorf("got the loss %v, want one of 2023 and not of 2020", l)
	}
}

// TestHoldsEveryTraceInItsFiles follows a trace through a store in which another tenant keeps the log from shrinking.
func TestHoldsEveryTraceInItsFiles(t *testing.T) {
	f, id := openOnDisk(t, t.TempDir()), numberedTrace(0)
	expect := func(step string, want bool) {
		t.Helper()
		held, err := f.Holds(t.Context(), "t", []trace.ID{id})
		inFile := slices.ContainsFunc(f.files(), func(path string) bool { return bytes.Contains(f.read(path), id[:]) })
		if err != nil || (len(held) > 0) != want || inFile != want {
			t.Fatalf("%s: held %v (%v), in a file: %t; want %t for both", step, held, err, inFile, want)
		}
	}
	expire := func() {
		for range 2 {
			f.now = f.now.Add(time.Hour)
			for _, t := range f.allTenants() {
				f.removeUploaded(t)
			}
		}
	}
	f.push("other", 1)
	expect("another trace", false)
	f.push("t", 0)
	expect("in the head", true)
	f.check(f.cut(t.Context(), f.tenants["t"], false))
	f.check(f.sealAll(f.tenants["t"]))
	f.check(f.uploadAll(t.Context(), f.tenants["t"]))
	expect("in a block", true)
	expire()
	expect("hidden from queries, and still in the log", true)
	f.check(f.Flush(t.Context()))
	expire()
	expect("dropped", false)

	f.push("other", 1)
	segments, err := filepath.Glob(filepath.Join(f.dir, "wal", "*.wal"))
	f.check(err)
	last, err := os.OpenFile(segments[len(segments)-1], os.O_APPEND|os.O_WRONLY, 0)
	f.check(err)
	_, err = last.Write(id[:])
	f.check(errors.Join(err, last.Close()))
	f.restart()
	f.restart()
	f.check(f.RemoveSetAside(nil))
	expect("in a torn tail", true)
	f.check(f.RemoveSetAside([]string{"t"}))
	expect("without the tail", false)
}

func TestStoreWithoutALogLeavesOnlyForeignFiles(t *testing.T) {
	f := &diskStore{t: t, dir: t.TempDir()}
	id, err := block.NewID()
	f.check(err)
	notes := filepath.Join(f.dir, "blocks", "t", "notes")
	f.check(errors.Join(os.MkdirAll(filepath.Dir(notes), 0o700), os.WriteFile(notes, []byte("text"), 0o600)))
	cfg := Config{Dir: f.dir, BlockID: func(string) block.ID { return id }}
	f.Store, err = Open(cfg, slog.New(slog.DiscardHandler), nil)
	f.check(err)
	f.push("t", 0)
	f.check(errors.Join(f.Flush(t.Context()), f.Close()))
	if left, err := os.ReadDir(filepath.Dir(notes)); err != nil || len(left) != 1 || left[0].Name() != "notes" {
		t.Errorf("got %v, %v; want only the notes", left, err)
	}
}
