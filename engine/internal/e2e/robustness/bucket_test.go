package robustness

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// The conditions of object storage.
const (
	bucketUp     = "up"
	bucketDown   = "down"   // refuses connections
	bucketHangs  = "hangs"  // responds when it is up again
	bucketSlow   = "slow"   // takes seconds, so that crashes interrupt uploads and merges
	bucketCrawls = "crawls" // takes two and a half seconds for each request
	bucketFlaky  = "flaky"  // loses every fourth request, or its response
	bucketPicky  = "picky"  // fails the uploads of blocks, but takes all other objects
)

// store holds the objects of one bucket. As a [bucket.Bucket] it is instant and never fails, for the test's own use.
type store struct {
	mu      sync.Mutex
	objects map[string]object
	written func(name string) // is called after each Put; may be nil

	limitsWrites bool // to one in a second for each object

	condition string // is guarded by the mutex of the network
}

type object struct {
	data     []byte
	modified time.Time
}

func newStore() *store { return &store{objects: map[string]object{}, condition: bucketUp} }

func (s *store) find(ctx context.Context, name string) (object, error) {
	if err := cmp.Or(ctx.Err(), bucket.CheckName(name)); err != nil {
		return object{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	o, ok := s.objects[name]
	if !ok {
		return o, fmt.Errorf("read %s: %w", name, bucket.ErrNotFound)
	}
	return o, nil
}

func (s *store) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	if err := cmp.Or(ctx.Err(), bucket.CheckName(name)); err != nil {
		return err
	}
	data, err := io.ReadAll(bucket.ExactReader(ctx, r, size))
	if err != nil {
		return fmt.Errorf("put %s: %w", name, err)
	}
	s.mu.Lock()
	if s.limitsWrites && time.Since(s.objects[name].modified) < time.Second {
		s.mu.Unlock()
		return fmt.Errorf("put %s: 429 Too Many Requests", name)
	}
	s.objects[name] = object{data, time.Now()}
	s.mu.Unlock()
	if s.written != nil {
		s.written(name)
	}
	return nil
}

func (s *store) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	o, err := s.find(ctx, name)
	if err != nil {
		return nil, err
	}
	return io.NopCloser(bytes.NewReader(o.data)), nil
}

func (s *store) ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error) {
	o, err := s.find(ctx, name)
	if err != nil || len(p) == 0 {
		return 0, err
	}
	return bytes.NewReader(o.data).ReadAt(p, off)
}

func (s *store) Stat(ctx context.Context, name string) (bucket.Object, error) {
	o, err := s.find(ctx, name)
	return bucket.Object{Name: name, Size: int64(len(o.data)), Modified: o.modified}, err
}

func (s *store) Delete(ctx context.Context, name string) error {
	if err := cmp.Or(ctx.Err(), bucket.CheckName(name)); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.objects, name)
	return nil
}

func (s *store) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	found := map[string]bucket.Object{}
	s.mu.Lock()
	for name, o := range s.objects {
		if strings.HasPrefix(name, prefix) {
			found[name] = bucket.Object{Name: name, Size: int64(len(o.data)), Modified: o.modified}
		}
	}
	s.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(found)) {
		if err := f(found[name]); err != nil {
			return err
		}
	}
	return nil
}

// remoteBucket is a store as a process sees it: with latency, and with the faults of the store and of the process.
type remoteBucket struct {
	store *store
	host  *host
}

// call sends one request, and applies it when it has arrived.
func (b remoteBucket) call(ctx context.Context, apply func() error) error {
	if err := b.travel(ctx); err != nil {
		return err
	}
	result := apply()
	if err := b.travel(ctx); err != nil {
		return err
	}
	return result
}

// travel carries a request or its response.
func (b remoteBucket) travel(ctx context.Context) error {
	b.host.mu.Lock()
	delay := 10 * time.Millisecond
	switch b.store.condition {
	case bucketSlow:
		delay = rand.N(time.Second)
	case bucketCrawls:
		delay = 1250 * time.Millisecond
	}
	b.host.mu.Unlock()
	if err := clock.Sleep(ctx, delay); err != nil {
		return err
	}
	b.host.mu.Lock()
	defer b.host.mu.Unlock()
	for ctx.Err() == nil && !b.host.dead && (b.host.frozen || b.store.condition == bucketHangs) {
		b.host.await(ctx.Done(), time.Time{})
	}
	switch lost := b.store.condition == bucketFlaky && rand.N(8) == 0; {
	case ctx.Err() != nil:
		return ctx.Err()
	case b.host.dead || b.store.condition == bucketDown:
		return socketError("dial", syscall.ECONNREFUSED)
	case lost:
		return socketError("read", syscall.ECONNRESET)
	}
	return nil
}

func (b remoteBucket) Put(ctx context.Context, name string, r io.Reader, size int64) error {
	b.host.mu.Lock()
	isRefused := b.store.condition == bucketPicky && strings.HasSuffix(name, ".parquet")
	b.host.mu.Unlock()
	if isRefused {
		return b.call(ctx, func() error { return socketError("write", syscall.ECONNRESET) })
	}
	return b.call(ctx, func() error { return b.store.Put(ctx, name, r, size) })
}

func (b remoteBucket) Delete(ctx context.Context, name string) error {
	return b.call(ctx, func() error { return b.store.Delete(ctx, name) })
}

func (b remoteBucket) Get(ctx context.Context, name string) (body io.ReadCloser, err error) {
	err = b.call(ctx, func() (err error) {
		body, err = b.store.Get(ctx, name)
		return err
	})
	return body, err
}

func (b remoteBucket) ReadAt(ctx context.Context, name string, p []byte, off int64) (n int, err error) {
	err = b.call(ctx, func() (err error) {
		n, err = b.store.ReadAt(ctx, name, p, off)
		return err
	})
	return n, err
}

func (b remoteBucket) Stat(ctx context.Context, name string) (o bucket.Object, err error) {
	err = b.call(ctx, func() (err error) {
		o, err = b.store.Stat(ctx, name)
		return err
	})
	return o, err
}

func (b remoteBucket) List(ctx context.Context, prefix string, f func(bucket.Object) error) error {
	var found []bucket.Object
	err := b.call(ctx, func() error {
		return b.store.List(ctx, prefix, func(o bucket.Object) error {
			found = append(found, o)
			return nil
		})
	})
	for i := 0; err == nil && i < len(found); i++ {
		err = f(found[i])
	}
	return err
}
