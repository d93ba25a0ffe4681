package buckets

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
)

// lateStore lists an object only from a time on, and counts its listings.
type lateStore struct {
	bucket.Bucket
	listedFrom time.Time
	listings   int
}

func (s *lateStore) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	s.listings++
	if time.Now().Before(s.listedFrom) {
		return nil
	}
	return s.Bucket.List(ctx, prefix, f)
}

func TestAnUploadEndsWhenItsBlockIsListed(t *testing.T) {
	for _, lag := range []time.Duration{0, 30 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			folder, err := local.Open(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			store := &lateStore{Bucket: folder}
			b := &listedBlocks{Bucket: store, log: slog.New(slog.DiscardHandler)}
			for i := range 5 {
				store.listedFrom = time.Now().Add(lag)
				if err := b.Put(t.Context(), fmt.Sprintf("shop/%d/meta.json", i), strings.NewReader("{}"), 2); err != nil {
					t.Fatal(err)
				}
				if early := time.Until(store.listedFrom); early > 0 {
					t.Errorf("the upload of block %d has ended %v before the block is listed", i, early)
				}
			}
			if lag == 0 && store.listings != 1 {
				t.Errorf("got %d listings of a consistent store, want 1", store.listings)
			}
		})
	}
}
