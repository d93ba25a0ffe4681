package recent

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestManyTenantsDoNotFillTheStore pushes ten times the capacity, of which no tenant has enough for a head to be due.
func TestManyTenantsDoNotFillTheStore(t *testing.T) {
	testsize.OnlyLong(t)
	const capacity = 256 << 10
	s, err := Open(Config{Dir: t.TempDir(), NodeBytes: capacity, TenantBytes: capacity, PushWait: time.Nanosecond},
		slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	for n, sent, spans := 0, 0, newGen(1); sent < 10*capacity; n++ {
		otlp := spans.otlp(20)
		if err := s.Push(t.Context(), fmt.Sprint("t", n%40), otlp); err != nil {
			t.Fatalf("after %d bytes: got %v, want room", sent, err)
		}
		sent += len(otlp)
		s.cutAndSeal(t.Context())
	}
}

// A store that follows a log is cut when the next section begins. If it made its reader wait, that would never happen.
func TestSectionLargerThanTheStore(t *testing.T) {
	const capacity = 64 << 10
	id, err := block.NewID()
	if err != nil {
		t.Fatal(err)
	}
	s, err := Open(Config{Dir: t.TempDir(), NodeBytes: capacity, TenantBytes: capacity, PushWait: time.Nanosecond,
		BlockID: func(string) block.ID { return id }}, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	spans := newGen(1)
	for n := 0; s.bytes.Load() < 4*capacity; n++ {
		if err := s.Push(t.Context(), fmt.Sprint("t", n%2), spans.otlp(20)); err != nil {
			t.Fatalf("with %d bytes of the section: got %v, want room", s.bytes.Load(), err)
		}
	}
	if err := s.CutAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	var full *ExhaustedError
	if err := s.Push(t.Context(), "t0", spans.otlp(20)); !errors.As(err, &full) {
		t.Errorf("before the section is in blocks: got %v, want the next one to wait", err)
	}
	s.cutAndSeal(t.Context())
	if err := s.Push(t.Context(), "t0", spans.otlp(20)); err != nil {
		t.Errorf("after the section is in blocks: got %v, want room", err)
	}
}

// TestReplayWithLessMemory restarts with a log that is many times the capacity, and crashes between the parts of a cut.
func TestReplayWithLessMemory(t *testing.T) {
	testsize.OnlyLong(t)
	for seed := range uint64(4) {
		w := newWorld(t, seed)
		w.upload = func() error { return errors.New("the bucket is down") }
		for n := range 120 {
			w.push([]string{"a", "b"}[w.rng.IntN(2)])
			if n == 40 && seed%2 == 1 { // a cut that is a block already
				w.s.cutAndSeal(t.Context())
			}
		}
		w.capacity = w.s.bytes.Load() / 8
		w.crash()
		parts := w.s.tenants["a"].blocks
		if held := w.s.bytes.Load(); held != 0 || len(parts) < 3 {
			t.Fatalf("seed %d: got %d bytes in memory and %d blocks, want none and several", seed, held, len(parts))
		}
		w.check()
		w.crash()
		w.check()
		w.upload = func() error { return nil }
		if err := w.s.Flush(context.Background()); err != nil {
			t.Fatal(err)
		}
		w.check()
	}
}

func TestUnfinishedPartsAndForeignEntries(t *testing.T) {
	w := newWorld(t, 1)
	w.push("a")
	if err := w.s.CutAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	// The state after a crash in a replay: a part is sealed, and the block of its cut is not.
	cut := *w.s.tenants["a"].cuts[0]
	cut.id, cut.partOf = "00000000-0000-7000-8000-000000000001", cut.id
	if _, err := w.s.seal("a", &cut); err != nil {
		t.Fatal(err)
	}
	notes, found := filepath.Join(w.dir, "blocks/a/notes.tmp"), filepath.Join(w.dir, "blocks/a/lost+found")
	if err := errors.Join(os.WriteFile(notes, nil, 0o600), os.Mkdir(found, 0o700)); err != nil {
		t.Fatal(err)
	}
	w.crash()
	w.check()
	for _, path := range []string{notes, found} {
		if _, err := os.Stat(path); err != nil || w.s.damaged {
			t.Errorf("got %v and damage %t, want the entry to be left alone", err, w.s.damaged)
		}
	}
}

func TestTheStoreShrinksWhileMemoryIsScarce(t *testing.T) {
	const capacity = 4 * smallCut
	scarce, spans := false, newGen(1)
	s := small(t, Config{NodeBytes: capacity, PushWait: time.Nanosecond, Scarce: func() bool { return scarce }})
	push := func() error { return s.Push(t.Context(), "a", spans.otlp(200)) }
	for s.bytes.Load() < capacity/3 {
		if err := push(); err != nil {
			t.Fatal(err)
		}
	}
	if s.cutAndSeal(t.Context()); s.bytes.Load() < capacity/3 {
		t.Fatalf("got %d bytes with enough memory, want that the head stays", s.bytes.Load())
	}
	scarce = true
	if err := push(); !errors.As(err, new(*ExhaustedError)) || !strings.Contains(err.Error(), "memory limit") {
		t.Errorf("got %v, want a refusal with its reason and a time to retry", err)
	}
	s.cutAndSeal(t.Context())
	if idle := len(s.largeWriter.idle); s.bytes.Load() != 0 || idle != 0 {
		t.Errorf("got %d bytes and %d idle writers, want a block and no writer", s.bytes.Load(), idle)
	}
	if err := push(); err != nil {
		t.Errorf("got %v, want room again although memory is still scarce", err)
	}
}

func TestHeadsThatQueriesHoldCountWhileMemoryIsScarce(t *testing.T) {
	testsize.OnlyLong(t)
	const capacity = 8 * smallCut
	scarce, spans, now := false, newGen(1), time.Now()
	s := small(t, Config{
		NodeBytes: capacity, PushWait: time.Nanosecond,
		Scarce: func() bool { return scarce }, Now: func() time.Time { return now },
	})
	// holdHeads starts three queries, each with a head of a quarter of the capacity, which then gets its block.
	holdHeads := func() (queries [][]columnar.Source) {
		for range 3 {
			for s.bytes.Load() < capacity/4 {
				if err := s.Push(t.Context(), "a", spans.otlp(200)); err != nil {
					t.Fatal(err)
				}
			}
			queries = append(queries, s.Sources("a", nil))
			if err := errors.Join(s.CutAll(t.Context()), s.sealAll(s.tenants["a"])); err != nil {
				t.Fatal(err)
			}
		}
		return queries
	}
	check := func(after time.Duration, refused bool, when string) {
		t.Helper()
		scarce, now = true, now.Add(after)
		runtime.GC() // as the accountant does while memory is scarce
		if err := s.Push(t.Context(), "a", spans.otlp(1)); errors.As(err, new(*ExhaustedError)) != refused {
			t.Errorf("%s: got %v, want a refusal: %t", when, err, refused)
		}
		scarce = false
	}
	queries := holdHeads()
	check(time.Second, true, "during the queries")
	runtime.KeepAlive(queries)
	check(time.Second, false, "after the queries")
	queries = holdHeads()
	check(2*maxLent, false, "during queries without an end")
	runtime.KeepAlive(queries)
}
