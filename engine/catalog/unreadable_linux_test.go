package catalog_test

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/ringctl/ringctl/engine/bucket/local"
	"github.com/ringctl/ringctl/engine/catalog"
	"github.com/ringctl/ringctl/engine/catalog/catalogtest"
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
			t.Errorf("%s: got %+v, want %v sound and damaged blocks", id, h, want)
		}
	}
}
