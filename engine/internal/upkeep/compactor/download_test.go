package compactor

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/support/pause"
)

// Files that are incomplete because the worker stops must not look like a damaged block.
func TestADownloadWaitsForQueriesAndReportsItsEnd(t *testing.T) {
	b := new(catalogtest.Bucket)
	m := catalogtest.UploadOTLP(t, b, "t", time.Unix(0, querytest.Epoch), querytest.Random(1, 1)[0])
	synctest.Test(t, func(t *testing.T) {
		busy := pause.NewContext(t.Context(), func() bool { return true }, time.Minute)
		ctx, cancel := context.WithTimeout(busy, time.Second)
		defer cancel()
		if err := download(ctx, b, "t", []*block.Meta{m}, t.TempDir()); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want %v", err, context.DeadlineExceeded)
		}
	})
}
