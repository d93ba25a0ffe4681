package shutdown

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// UploadLog remembers the latest uploads of the ingester, so that a drain can wait until all processes list them. The
// zero value is empty. It is safe for concurrent use.
type UploadLog struct {
	mu      sync.Mutex
	uploads []upload // oldest first, at most ringapi.MaxUploads
	failure string   // of the last flush
}

// upload is a block, or without an ID all blocks until that time.
type upload struct {
	tenant string
	id     block.ID
	at     time.Time
}

// Add notes that a block was uploaded just now. An empty ID stands for all blocks until now.
func (l *UploadLog) Add(tenantID string, id block.ID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.uploads = append(l.uploads, upload{tenantID, id, time.Now()})
	if len(l.uploads) > ringapi.MaxUploads {
		l.uploads = slices.Delete(l.uploads, 0, 1)
		l.uploads[0] = upload{at: l.uploads[0].at}
	}
}

func (l *UploadLog) setFailure(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failure = ""
	if err != nil {
		l.failure = err.Error()
	}
}

// Describe adds the uploads that some process may not list yet, because they are younger than listedAfter.
func (l *UploadLog) Describe(s *ringapi.IngesterStatus, listedAfter time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s.UploadError = l.failure
	for _, u := range l.uploads {
		if age := time.Since(u.at); age < listedAfter {
			s.Uploads = append(s.Uploads, ringapi.Upload{Tenant: u.tenant, Block: u.id, Age: age.Seconds()})
		}
	}
}

// Store has the recent data of the ingester.
type Store interface {
	NotUploadedBytes() int64
	Flush(context.Context) error
}

// FlushWhileReadOnly uploads all spans of a read-only ingester, also those that distributors with an old view still
// send. It runs until ctx ends.
func (l *UploadLog) FlushWhileReadOnly(ctx context.Context, instance *membership.Instance, store Store) error {
	for clock.Sleep(ctx, time.Second) == nil {
		if self, ok := instance.Ring().InstanceByID(instance.ID()); ok && self.ReadOnly && store.NotUploadedBytes() > 0 {
			l.setFailure(store.Flush(ctx))
		}
	}
	return nil
}

// DrainedOf returns a function that reports whether an ingester is drained, or was so when it left the ring.
func DrainedOf(instance *membership.Instance) func() bool {
	var drained atomic.Bool
	return func() bool {
		if self, ok := instance.Ring().InstanceByID(instance.ID()); ok {
			drained.Store(self.Drained())
		}
		return drained.Load()
	}
}
