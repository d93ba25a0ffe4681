package catalog_test

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
)

// TestUnreadableFoldersConcernOnlyTheirTenant locks a folder of the file system, one of a tenant and one of a block.
func TestUnreadableFoldersConcernOnlyTheirTenant(t *testing.T) {
	b, err := local.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	upload := func(tenantID string) string {
		return catalogtest.UploadBlock(t, b, tenantID, time.Now(), time.Now(), []catalogtest.Span{{Trace: 1, Number: 1}}).ID
	}
	upload("sound")
	upload("locked")
	upload("partly")
	for _, name := range []string{"lost+found", "locked", "partly/" + upload("partly")} {
		dir := filepath.Join(b.Root(), name)
		if err := errors.Join(os.MkdirAll(dir, 0o700), os.Chmod(dir, 0)); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = os.Chmod(dir, 0o700) })
	}
	var got map[string]*catalog.TenantBlocks
	done := make(chan error)
	go func() { // its thread obeys permissions also for root, and ends with it
		runtime.LockOSThread()
		err := unix.Capset(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &new([2]unix.CapUserData)[0])
		if err == nil {
			got, err = catalog.NewScanner(b).Scan(t.Context(), "")
		}
		done <- err
	}()
	if err := <-done; err != nil || len(got) != 3 {
		t.Fatalf("got %v, %v; want three tenants", got, err)
	}
	for id, want := range map[string][2]int{"sound": {1, 0}, "locked": {0, 1}, "partly": {1, 1}} {
		if h := got[id]; [2]int{len(h.Blocks), len(h.Damaged)} != want || h.ReadError != nil {
			t.Errorf("%s: got %+v, want %v sound and unreadable blocks", id, h, want)
		}
		if n := got[id].LogDamaged(slog.New(slog.DiscardHandler), map[string]bool{}); n != 0 {
			t.Errorf("%s: got %d blocks that are called damaged, want none", id, n)
		}
	}
}

// TestLinksAreOutOfReach replaces a tenant, a block or a file by a link after the index was read, and puts it back.
func TestLinksAreOutOfReach(t *testing.T) {
	for depth := range 3 {
		b, err := local.Open(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		m := catalogtest.UploadBlock(t, b, "a", time.Now(), time.Now(), []catalogtest.Span{{Trace: 1, Number: 1}})
		path := filepath.Join([]string{b.Root(), "a", m.ID, block.DataName}[:2+depth]...)
		elsewhere, s := filepath.Join(t.TempDir(), "moved"), catalog.NewScanner(b)
		err = errors.Join(catalog.PutIndex(t.Context(), b, catalog.Index{Tenant: "a", Built: time.Now(),
			Blocks: []*block.Meta{m}}),
			s.LoadIndexes(t.Context()), os.Rename(path, elsewhere), os.Symlink(elsewhere, path))
		if err != nil {
			t.Fatal(err)
		}
		got, err := s.Scan(t.Context(), "")
		if h := got["a"]; h == nil || len(h.Damaged) != 1 || !h.Damaged[0].Denied() || len(h.Visible()) != 1 {
			t.Errorf("%s is a link: got %+v, %v; want one block that is out of reach", path, h, err)
		}
		if err := errors.Join(os.Remove(path), os.Rename(elsewhere, path)); err != nil {
			t.Fatal(err)
		}
		got, err = s.Scan(t.Context(), "")
		if h := got["a"]; h == nil || len(h.Blocks) != 1 || len(h.Damaged) != 0 {
			t.Errorf("%s is back: got %+v, %v; want one sound block", path, h, err)
		}
	}
}
