package local_test

import (
	"errors"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
)

func TestANamedPipeIsNoObject(t *testing.T) {
	dir := t.TempDir()
	b, err := local.Open(dir)
	if err := errors.Join(err, syscall.Mkfifo(filepath.Join(dir, "pipe"), 0o600)); err != nil {
		t.Fatal(err)
	}
	if _, err := b.ReadAt(t.Context(), "pipe", make([]byte, 1), 0); !errors.Is(err, bucket.ErrNotFound) {
		t.Errorf("got %v, want %v", err, bucket.ErrNotFound)
	}
}
