package recent

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/wal"
	"github.com/ringctl/ringctl/engine/internal/storage/wal/waltest"
)

func TestWriteErrorFollowsTheDisk(t *testing.T) {
	dir, disk, now := t.TempDir(), waltest.New(), time.Unix(1_700_000_000, 0)
	cfg := Config{Dir: dir, Now: func() time.Time { return now }, WAL: wal.Options{FS: disk}}
	s, err := Open(cfg, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	g := newGen(1)
	for _, capacity := range []int64{-1, 1, -1, 1} {
		disk.SetCapacity(capacity)
		pushErr := s.Push(t.Context(), "a", g.otlp(9))
		if got, full := s.WriteError(), capacity == 1; errors.Is(got, wal.ErrFull) != full || (pushErr != nil) != full {
			t.Errorf("after a push with the result %v: got %v, want a full disk: %t", pushErr, got, full)
		}
	}

	now = now.Add(outcomeLife)
	probe := filepath.Join(dir, probeName)
	if err := s.WriteError(); err != nil {
		t.Errorf("without pushes, in a writable folder: got %v, want nil", err)
	}
	if _, err := os.Stat(probe); err == nil {
		t.Errorf("got the file %s, want it removed", probe)
	}

	now = now.Add(outcomeLife)
	if err := os.MkdirAll(filepath.Join(probe, "obstacle"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := s.WriteError(); err == nil || strings.Contains(err.Error(), dir) {
		t.Errorf("without pushes, if nothing can be written: got %v, want an error without the path", err)
	}
}
