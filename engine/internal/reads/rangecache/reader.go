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
	"context"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/internal/reads/lru"
	"github.com/ringctl/ringctl/engine/panics"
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
	// Bulk marks large data that few queries read, such as long text. It gets only a part of the memory, because one
	// scan of it would otherwise fill the cache, and displace what most queries use.
	Bulk bool
}

func (r Range) size() int64 { return r.End - r.Start }

// Config configures a Reader.
type Config struct {
	MemoryBytes int64 // of ranges that no plan holds
	AheadBytes  int64 // of ranges that all plans hold
	Disk        *Disk // may be nil
	Remote      map[Role]Remote
}

// Reader is a bucket for objects that never change. It is safe for concurrent use.
type Reader struct {
	Store
	cfg   Config
	ahead atomic.Int64 // bytes that plans hold

	mu      sync.Mutex
	extents rangeSet[*extent]
	idle    lru.Map[*extent, struct{}] // the listed extents without users; all are loaded
	bulk    lru.Map[*extent, struct{}] // the same for those with Range.Bulk
	passing lru.Map[*extent, struct{}] // the same for bulk of a scan that is larger than the room for it
	damaged map[string]time.Time       // folders that Forget was called for
}

// extent is a range that is in memory or requested.
type extent struct {
	Range
	cancel context.CancelFunc
	done   chan struct{} // closed when data and err are set
	data   []byte
	err    error

	// Guarded by Reader.mu.
	users    int
	listed   bool     // in Reader.extents
	passing  bool     // see Reader.passing
	expected []func() // see Reader.Expect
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

// bulkBytes returns the part of the memory for bulk: an eighth, or more of a small cache, so that it has room for
// the chunks that are being evaluated.
func (c *Config) bulkBytes() int64 { return max(c.MemoryBytes/8, c.passingBytes()) }

// passingBytes returns the part of bulkBytes for a scan that does not fit. The next scan would find nothing of it
// anyway: its end displaces its start. So it keeps only the chunks that threads may be about to evaluate.
func (c *Config) passingBytes() int64 { return min(c.MemoryBytes*3/4, 32<<20) }

// New returns a reader.
func New(store Store, cfg Config) *Reader {
	return &Reader{Store: store, cfg: cfg, extents: rangeSet[*extent]{}, damaged: map[string]time.Time{}}
}

// Read returns the bytes of a range, or fewer if the object ends before. They are read-only.
func (r *Reader) Read(ctx context.Context, want Range) ([]byte, error) {
	e := r.acquire(ctx, want)
	defer r.release(e)
	r.fulfil(e)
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
		r.queueOf(e).Use(e)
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
	if e, ok := r.extents.find(want); ok {
		r.queueOf(e).Remove(e)
		e.users++
		return e
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	e := &extent{Range: want, cancel: cancel, done: make(chan struct{}), users: 1, listed: true}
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
	r.mu.Lock()
	defer r.mu.Unlock()
	loaded := e.finished() && e.err == nil && int64(len(e.data)) == e.size()
	if e.users--; !loaded && (e.users == 0 || e.finished()) {
		r.drop(e)
	}
	if e.users > 0 {
		return
	}
	if e.cancel != nil {
		e.cancel()
		e.cancel = nil // it refers to the context of a query
	}
	if e.listed {
		r.queueOf(e).Put(e, struct{}{}, e.size()+extentOverhead)
	}
	r.evict(e.passing)
}

// evict keeps the extents without users within their limits. Bulk gives way to a scan only while that passes.
func (r *Reader) evict(scanning bool) {
	for r.passing.Size() > r.cfg.passingBytes() {
		r.drop(r.passing.Oldest())
	}
	for r.bulk.Size()+r.passing.Size() > r.cfg.bulkBytes() {
		if scanning || r.passing.Len() == 0 {
			r.drop(r.bulk.Oldest())
		} else {
			r.drop(r.passing.Oldest())
		}
	}
	for r.idle.Size()+r.bulk.Size()+r.passing.Size() > r.cfg.MemoryBytes {
		r.drop(r.idle.Oldest())
	}
}

func (r *Reader) queueOf(e *extent) *lru.Map[*extent, struct{}] {
	switch {
	case e.passing:
		return &r.passing
	case e.Bulk:
		return &r.bulk
	}
	return &r.idle
}

// pass marks an extent that the caller holds as one of a scan that does not fit.
func (r *Reader) pass(e *extent) {
	r.mu.Lock()
	defer r.mu.Unlock()
	e.passing = e.Bulk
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
	r.queueOf(e).Remove(e)
}
