package tracemarks

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// TestFlippedBitIsNoticedOrHarmless flips a bit in each byte of a deletion, its progress, a pin and its spans.
func TestFlippedBitIsNoticedOrHarmless(t *testing.T) {
	b, err := local.Open(t.TempDir())
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	check(err)
	deleted, pinned, spans := trace.ID{1}, trace.ID{2}, []byte("the spans of the pinned trace")
	s := NewStore(b, slog.New(slog.DiscardHandler))
	d, err := s.Delete(t.Context(), "t", []trace.ID{deleted}, Origin{Reason: "ticket 7"})
	check(err)
	check(s.Pin(t.Context(), "t", pinned, spans, Origin{Reason: "incident"}))
	check(s.SaveProgress(t.Context(), "t", &Marks{}, Progress{Deletions: []string{d.ID}, Clean: []block.ID{"b"}}))
	read := func() (string, error) {
		s := NewStore(b, slog.New(slog.DiscardHandler))
		pins, err := s.Pins(t.Context(), "t")
		if err != nil {
			return "", err
		}
		m, err := s.Polled(t.Context(), "t")
		check(err)
		copied, err := s.PinnedSpans(t.Context(), "t", pinned)
		// One bit makes c of b, the name of the clean block.
		return fmt.Sprint(*pins[0], *m.Deletions[0], m.DeletedIn("c"), bytes.HasPrefix(copied, spans)), err
	}
	want, err := read()
	check(err)
	paths, err := filepath.Glob(filepath.Join(b.Root(), prefix, "t", "*"))
	if err != nil || len(paths) != 4 {
		t.Fatalf("got the objects %q, %v; want 4", paths, err)
	}
	for _, path := range paths {
		sound, err := os.ReadFile(path)
		check(err)
		for at := range sound {
			damaged := bytes.Clone(sound)
			damaged[at] ^= 1
			check(os.WriteFile(path, damaged, 0o600))
			if got, err := read(); err == nil && got != want {
				t.Errorf("byte %d of %s: got %s, want an error or %s", at, filepath.Base(path), got, want)
			}
		}
		check(os.WriteFile(path, sound, 0o600))
	}
}
