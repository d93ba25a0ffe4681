package wal_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/storage/wal"
)

// TestDamageToTheLastGroupIsNoTornTail changes a log on a real disk, whose last record was acknowledged.
func TestDamageToTheLastGroupIsNoTornTail(t *testing.T) {
	dir, want := t.TempDir(), []string{"first", "last"}
	l, err := wal.Open(dir, wal.Options{})
	must(t, err)
	for _, rec := range want {
		must(t, l.Append(t.Context(), []byte(rec)))
	}
	must(t, l.Close())
	segments, err := filepath.Glob(filepath.Join(dir, "*.wal"))
	must(t, err)
	replayWith := func(path string, change func([]byte) []byte) (got []string, info wal.ReplayInfo, isLoss bool) {
		sound, err := os.ReadFile(path)
		must(t, err)
		must(t, os.WriteFile(path, change(bytes.Clone(sound)), 0o600))
		l, err := wal.Open(dir, wal.Options{})
		must(t, err)
		got, info, err = replay(l)
		must(t, errors.Join(l.Close(), os.WriteFile(path, sound, 0o600)))
		damage, ok := errors.AsType[*wal.DamageError](err)
		return got, info, ok && slices.ContainsFunc(damage.Damage, wal.Damage.HasRecords)
	}
	for _, path := range append(segments, filepath.Join(dir, "synced")) {
		file, err := os.Stat(path)
		must(t, err)
		for at := range file.Size() {
			for name, change := range map[string]func([]byte) []byte{
				"flipped": func(b []byte) []byte { b[at] ^= 1 << (at % 8); return b },
				"cut off": func(b []byte) []byte { return b[:at] },
			} {
				if got, info, isLoss := replayWith(path, change); isLoss == slices.Equal(got, want) || info.Torn != nil {
					t.Fatalf("%s %s at %d: got %q, %s; want either %q or a loss", file.Name(), name, at, got, info, want)
				}
			}
		}
	}
	got, info, isLoss := replayWith(segments[0], func(b []byte) []byte { return append(b, "unfinished"...) })
	if isLoss || info.Torn == nil || !slices.Equal(got, want) {
		t.Errorf("after a crash: got %q, %s; want %q and a torn tail", got, info, want)
	}
}
