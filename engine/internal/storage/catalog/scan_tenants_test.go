package catalog

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
)

// Readers list the tenants of a worker that is down. One that cannot be listed keeps its blocks, and stops no other.
func TestTenantsWithoutAnIndexAreListedConcurrently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const tenants = 4 * metaReaders
		b, now := new(catalogtest.Bucket), time.Now()
		upload := func(i, number int) *block.Meta {
			return catalogtest.UploadBlock(t, b, fmt.Sprint("t", i), now, now, []catalogtest.Span{{Trace: 1, Number: number}})
		}
		for i := range tenants {
			if m := upload(i, 1); i >= tenants/2 &&
				PutIndex(t.Context(), b, Index{Tenant: m.Tenant, Built: now, Blocks: []*block.Meta{m}}) != nil {
				t.Fatal("cannot write an index")
			}
		}
		c, err := Open(b, Config{}, slog.New(slog.DiscardHandler), nil)
		if err != nil || c.Refresh(t.Context()) != nil {
			t.Fatal(err, c.Ready())
		}
		upload(0, 2)
		upload(1, 2)
		denied := errors.New("denied")
		b.Before = func(_, name string) error {
			if <-time.After(time.Second); strings.HasPrefix(name, "t0/") {
				return denied
			}
			return nil
		}
		err = c.Refresh(t.Context())
		got := fmt.Sprint(time.Since(now), errors.Is(err, denied), len(c.Blocks("t0")), len(c.Blocks("t1")))
		if want := "4s true 1 2"; got != want {
			t.Errorf("got the time, the failure and the blocks of two tenants %q, want %q", got, want)
		}
		b.Before = func(string, string) error { <-time.After(time.Second); return nil }
		began := time.Now()
		if _, err := c.scanner.ScanRecent(t.Context(), began); err != nil || time.Since(began) > 9*time.Second {
			t.Errorf("listing the recent blocks took %s with the error %v, want at most 9s", time.Since(began), err)
		}
	})
}
