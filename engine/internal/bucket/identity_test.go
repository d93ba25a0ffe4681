package bucket_test

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
)

func TestEveryPublishedIDIsListed(t *testing.T) {
	b, err := local.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if err := b.Put(t.Context(), bucket.ClusterIDPrefix+"README", strings.NewReader(""), 0); err != nil {
		t.Fatal(err)
	}
	published := make([]string, 8)
	var wg sync.WaitGroup
	for i := range published {
		wg.Go(func() {
			ids, err := bucket.EnsureClusterID(t.Context(), b, time.Unix(100, 0))
			if err != nil {
				t.Error(err)
				return
			}
			published[i] = ids[0]
		})
	}
	wg.Wait()
	listed, err := bucket.ClusterIDs(t.Context(), b)
	for _, id := range published {
		if err != nil || !slices.Contains(listed, id) || id == "README" {
			t.Errorf("got the list %v and %v, want the ID %s in it", listed, err, id)
		}
	}
	if later, err := bucket.EnsureClusterID(t.Context(), b, time.Unix(200, 0)); err != nil ||
		!slices.Equal(later, listed) {
		t.Errorf("a later start got %v and %v, want %v", later, err, listed)
	}
}
