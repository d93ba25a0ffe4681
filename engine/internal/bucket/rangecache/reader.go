// Package rangecache reads ranges of immutable objects through caches, and ahead of their use.
//
// Blocks read through a [Fetcher]. That of object storage is a [Reader].
//
// A [Reader] tries memory, a [Disk], a [Remote] cache and the store, in this order. A read
// within a range that is already requested waits for that request. A [Plan] joins the ranges
// that a query will need, and requests them in parallel within a budget of bytes.
package rangecache

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/support/lru"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// Store is a bucket that allocates the memory of a read itself.
type Store interface {
	bucket.Bucket
	// ReadRange returns n bytes from an offset, or fewer if the object ends before.
	ReadRange(ctx context.Context, name string, off, n int64) ([]byte, error)
}

// Role is the kind of data in a range. It selects the remote cache.
type Role uint8

// The roles.
const (
	Page Role = iota
	Footer
	Bloom
	TraceIndex
)

// Range is the bytes [Start, End) of an object.
type Range struct {
	Name       string
	Start, End int64
	Role       Role
}

func (r Range) size() int64 { return r.End - r.Start }

// Config configures a Reader.
type Config struct {
	Pool        *lru.Pool // keeps the ranges after their use; nil: one of its own, of MemoryBytes
	MemoryBytes int64
	AheadBytes  int64 // of ranges that all plans hold
	Disk        *Disk // may be nil
	Remote      map[Role]Remote
}

// Reader is a bucket for objects that never change. It is safe for concurrent use.
type Reader struct {
	Store
	cfg   Config
	ahead atomic.Int64 // bytes that plans hold

	cached *lru.Cache[*extent, struct{}] // the listed extents that are loaded and were released

	mu      sync.Mutex
	extents rangeSet[*extent]
	damaged map[string]time.Time // folders that Forget was called for
}

// extent is a range that is in memory or requested.
type extent struct {
	Range
	cancel context.CancelFunc
	done   chan struct{} // closed when data and err are set
	data   []byte
	err    error

	// Guarded by Reader.mu.
	users  int
	listed bool // in Reader.extents
}

func (e *extent) bounds() Range { return e.Range }

func (e *extent) finished() bool {
	select {
	case <-e.done:
		return true
	default:
		return false
	}
}

// extentOverhead is the approximate memory of an extent without its data.
const extentOverhead = 512

// New returns a reader.
func New(store Store, cfg Config) *Reader {
	r := &Reader{Store: store, cfg: cfg, extents: rangeSet[*extent]{}, damaged: map[string]time.Time{}}
	r.cached = lru.NewCache[*extent, struct{}](cmp.Or(cfg.Pool, lru.NewPool(cfg.MemoryBytes)), lru.Ranges, r.evicted)
	return r
}

// Read returns the bytes of a range, or fewer if the object ends before. They are read-only.
func (r *Reader) Read(ctx context.Context, want Range) ([]byte, error) {
	e := r.acquire(ctx, want)
	defer r.release(e)
	select {
	case <-e.done:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if e.err != nil {
		return nil, e.err
	}
	n := int64(len(e.data))
	from, to := min(want.Start-e.Start, n), min(want.End-e.Start, n)
	return e.data[from:to:to], nil
}

// Prefetch requests a range, and keeps it in memory until release is called.
func (r *Reader) Prefetch(ctx context.Context, want Range) (release func()) {
	e := r.acquire(ctx, want)
	return func() { r.release(e) }
}

// AheadBytes returns [Config.AheadBytes].
func (r *Reader) AheadBytes() int64 { return r.cfg.AheadBytes }

// Has reports whether a read of the range would send no request of its own.
func (r *Reader) Has(want Range) bool {
	r.mu.Lock()
	e, ok := r.extents.find(want)
	if ok {
		r.cached.Has(e)
	}
	r.mu.Unlock()
	return ok || r.cfg.Disk.has(want)
}

// ReadAt implements bucket.Bucket. Lookups in trace indexes use it.
func (r *Reader) ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error) {
	data, err := r.Read(ctx, Range{Name: name, Start: off, End: off + int64(len(p)), Role: TraceIndex})
	if err == nil && len(data) < len(p) {
		err = io.EOF
	}
	return copy(p, data), err
}

// Get implements bucket.Bucket for the small objects that describe a block.
func (r *Reader) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	data, err := r.loadObject(ctx, name)
	if err != nil {
		return nil, err
	}
	return bucket.Buffered(bytes.Clone(data)), nil // the caches may still be writing data
}

// Forget removes the objects of a folder from the caches. Call it when their bytes turn out to be
// damaged, so that a repair of the bucket takes effect. The folder ends with a slash.
func (r *Reader) Forget(folder string) {
	r.cfg.Disk.forget(folder)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.distrust(folder)
	for name, extents := range r.extents {
		if strings.HasPrefix(name, folder) {
			delete(r.extents, name)
			for _, e := range extents {
				r.unlisted(e)
			}
		}
	}
}

// acquire returns an extent that contains a range, and requests it if there is none. The request
// belongs to all users of the extent: it ends when the last one calls release.
func (r *Reader) acquire(ctx context.Context, want Range) *extent {
	r.mu.Lock()
	defer r.mu.Unlock()
	e, ok := r.extents.find(want)
	if !ok || e.users == 0 { // otherwise it is in use, and neither a hit nor a miss
		r.cached.Get(e)
	}
	if ok {
		e.users++
		return e
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	e = &extent{Range: want, cancel: cancel, done: make(chan struct{}), users: 1, listed: true}
	for _, contained := range r.extents.add(e) {
		r.unlisted(contained)
	}
	go func() {
		defer close(e.done)
		defer panics.Recover(&e.err)
		e.data, e.err = r.loadRange(ctx, want)
	}()
	return e
}

func (r *Reader) release(e *extent) {
	if r.leave(e) && !r.cached.Put(e, struct{}{}, e.size()+extentOverhead) {
		r.evicted(e)
	}
}

// leave removes a user from an extent, and reports whether the extent is left to the cache.
func (r *Reader) leave(e *extent) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	loaded := e.finished() && e.err == nil && int64(len(e.data)) == e.size()
	if e.users--; !loaded && (e.users == 0 || e.finished()) {
		r.drop(e)
	}
	if e.users == 0 && e.cancel != nil {
		e.cancel()
		e.cancel = nil // it refers to the context of a query
	}
	return e.users == 0 && e.listed
}

// evicted drops an extent, unless it is in use: its last user then returns it to the cache.
func (r *Reader) evicted(e *extent) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if e.users == 0 {
		r.drop(e)
	}
}

// drop hides an extent from later reads. Its users keep it.
func (r *Reader) drop(e *extent) {
	if e.listed {
		r.extents.remove(e)
		r.unlisted(e)
	}
}

func (r *Reader) unlisted(e *extent) {
	e.listed = false
	r.cached.Remove(e)
}
