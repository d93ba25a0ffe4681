package recent

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// TestABlockOutOfReachIsNotDamaged moves a tenant and then a file behind a link. No block may be skipped or set aside.
func TestABlockOutOfReachIsNotDamaged(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("links need a privilege")
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	link := func(path string) (moved string) {
		moved = filepath.Join(t.TempDir(), "moved")
		must(errors.Join(os.Rename(path, moved), os.Symlink(moved, path)))
		return moved
	}
	cfg, log := Config{Dir: t.TempDir()}, slog.New(slog.DiscardHandler)
	wantBlock := func(when string) {
		t.Helper()
		s, err := Open(cfg, log, nil)
		must(err)
		if s.tenants["a"] == nil || len(s.tenants["a"].blocks) != 1 || s.damaged {
			t.Errorf("%s: got the tenants %q and damage %t, want one sound block", when, s.Tenants(), s.damaged)
		}
		must(s.Close())
	}
	s, err := Open(cfg, log, nil)
	must(err)
	must(errors.Join(s.Push(t.Context(), "a", newGen(1).otlp(5)), s.Flush(t.Context()), s.Close()))
	file := filepath.Join(s.blocksDir(), "a", s.tenants["a"].blocks[0].meta.ID, block.DataName)

	link(filepath.Join(s.blocksDir(), "a"))
	wantBlock("the tenant is a link")
	moved := link(file)
	if _, err := Open(cfg, log, nil); !isOutOfReach(err) {
		t.Fatalf("the file is a link: got %v, want a refusal", err)
	}
	must(os.Rename(moved, file))
	wantBlock("the file is back")
}
