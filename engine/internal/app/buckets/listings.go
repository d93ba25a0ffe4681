package buckets

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"path"
	"strings"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/support/backoff"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// trustListings is the time after a block that was listed at once in which further blocks are not checked.
const trustListings = 10 * time.Minute

// listedBlocks is a bucket in which the upload of a block ends only when listings show the block.
//
// Queriers find blocks in listings. A replica drops its copy some polls after the upload, so on a store that lists new
// objects late, no query would see the spans in between. Requests cost money, so the check is made for the first block
// and then rarely. Once a block was listed late, it is made for every block.
type listedBlocks struct {
	bucket.Bucket
	log *slog.Logger

	mu      sync.Mutex
	checked time.Time
	isLate  bool
}

// Put implements bucket.Bucket.
func (l *listedBlocks) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	if err := l.Bucket.Put(ctx, name, r, size); err != nil {
		return err
	}
	// The meta completes a block. It has another name in a bucket that is shared with Tempo.
	if !strings.HasPrefix(path.Base(name), "meta.") || l.isTrusted() {
		return nil
	}
	pauses := backoff.Policy{First: 250 * time.Millisecond, Max: 2 * time.Second}
	for try := 0; ; try++ {
		isListed, err := bucket.Lists(ctx, l.Bucket, name)
		if err == nil && !isListed {
			_, err = l.Stat(ctx, name) // it may have been deleted
		}
		if err == nil {
			l.note(isListed, name)
			if isListed {
				return nil
			}
			err = clock.Sleep(ctx, pauses.Delay(try))
		}
		if err != nil {
			return fmt.Errorf("wait until the bucket lists %s: %w", name, err)
		}
	}
}

func (l *listedBlocks) isTrusted() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.isLate && time.Since(l.checked) < trustListings
}

func (l *listedBlocks) note(isListed bool, name string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.checked = time.Now()
	if !isListed && !l.isLate {
		l.isLate = true
		l.log.Error("the store lists new objects late, so each upload waits until its block is listed; "+
			"tempod needs a store with consistent listings", "object", name)
	}
}
