package rangecache

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/support/lru"
	"github.com/ringctl/ringctl/internal/support/folderlock"
	"github.com/ringctl/ringctl/internal/support/metric"
)

const (
	// maxUnused is the time after which an unused range is removed, so that the bytes of deleted
	// blocks do not stay for long.
	maxUnused = 24 * time.Hour
	// sweepEvery is the interval of that check, and the precision of the times of use on disk.
	sweepEvery = 10 * time.Minute
	// maxQueued bounds the bytes that wait to be written. Further ranges are not cached.
	maxQueued = 64 << 20
	// diskBlock is the unit in which files take space.
	diskBlock = 4 << 10
)

// Disk caches ranges in a folder, across restarts. It evicts the least recently used ones. Its
// failures are logged and count as misses. It is safe for concurrent use; a nil Disk is empty.
type Disk struct {
	dir      string
	limit    int64
	log      *slog.Logger
	spare    func() int64 // see KeepWithin; may be nil
	lock     *folderlock.Lock
	requests *prometheus.CounterVec // result
	wake     chan struct{}          // signals Run that queue is not empty

	mu     sync.Mutex
	files  rangeSet[*diskFile]
	order  lru.Map[*diskFile, struct{}] // the entries of files; their size is at most limit
	queue  []*diskFile
	queued int64 // bytes of queue
	warned time.Time
}

// diskFile is a cached range, with a hashed name.
type diskFile struct {
	Range
	used time.Time
	data []byte // until the file is written
}

func (f *diskFile) bounds() Range { return f.Range }
func (f *diskFile) space() int64  { return (fileSize(f.size()) + diskBlock - 1) / diskBlock * diskBlock }

// OpenDisk opens a cache of at most limit bytes. It leaves other files in the folder alone. Call
// Run, and then Close.
func OpenDisk(dir string, limit int64, log *slog.Logger, reg prometheus.Registerer) (*Disk, error) {
	d := &Disk{dir: dir, limit: limit, log: log, files: rangeSet[*diskFile]{}, wake: make(chan struct{}, 1)}
	err := os.MkdirAll(dir, 0o700)
	if err == nil {
		d.lock, err = folderlock.Acquire(dir)
	}
	if err != nil {
		return nil, fmt.Errorf("open disk cache: %w", err)
	}
	if err := d.scan(); err != nil {
		return nil, fmt.Errorf("open disk cache: %w", errors.Join(err, d.Close()))
	}
	d.requests = metric.NewCounterVec(prometheus.CounterOpts{
		Name: "tempod_disk_cache_requests_total",
		Help: "Reads from the disk cache by result: hit, miss or damaged.",
	}, []string{"result"})
	reg.MustRegister(d.requests, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "tempod_disk_cache_bytes",
		Help: "Size of the disk cache.",
	}, func() float64 {
		d.mu.Lock()
		defer d.mu.Unlock()
		return float64(d.order.Size())
	}))
	return d, nil
}

// scan lists the files of an earlier process.
func (d *Disk) scan() error {
	entries, err := os.ReadDir(d.dir)
	if err != nil {
		return err
	}
	var found []*diskFile
	for _, entry := range entries {
		r, ok := parseFileName(entry.Name())
		if !ok || !entry.Type().IsRegular() {
			if entry.Name() != folderlock.Name {
				d.log.Warn("a file or directory is not a part of the disk cache and is skipped", "dir", d.dir, "name", entry.Name())
			}
			continue
		}
		if info, err := entry.Info(); err == nil && info.Size() == fileSize(r.size()) {
			found = append(found, &diskFile{Range: r, used: info.ModTime()})
		} else {
			d.unlink(r)
		}
	}
	slices.SortFunc(found, func(a, b *diskFile) int { return a.used.Compare(b.used) })
	for _, f := range found {
		if !d.add(f) {
			d.unlink(f.Range)
		}
	}
	return nil
}

// Run writes and expires ranges until ctx ends.
func (d *Disk) Run(ctx context.Context) error {
	tick := time.NewTicker(sweepEvery)
	defer tick.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-tick.C:
		case <-d.wake:
		}
		d.flush()
	}
	return nil
}

// Close releases the folder.
func (d *Disk) Close() error { return d.lock.Close() }

// KeepWithin makes the cache give way on a disk that fills. spare returns the bytes that it may still take, or as a
// negative number those that it should give back. Call it before Run.
func (d *Disk) KeepWithin(spare func() int64) { d.spare = spare }

func (d *Disk) flush() {
	room := int64(math.MaxInt64)
	if d.spare != nil {
		room = d.spare()
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.evict()
	for room -= d.queued; room < 0 && d.order.Len() > 0; {
		f := d.order.Oldest()
		room += f.space()
		d.remove(f)
	}
	for ; len(d.queue) > 0; d.queue = d.queue[1:] {
		f := d.queue[0]
		if d.order.Has(f) {
			d.mu.Unlock()
			err := writeFile(d.path(f.Range), f.Range, f.data)
			d.mu.Lock()
			if err != nil {
				d.warn(err)
				d.remove(f)
			}
			if !d.order.Has(f) {
				d.unlink(f.Range)
			}
		}
		f.data = nil
		d.queued -= f.size()
	}
}

// write adds a range without waiting for the disk.
func (d *Disk) write(name string, start int64, data []byte) {
	if d == nil || len(data) == 0 {
		return
	}
	r := Range{Name: name, Start: start, End: start + int64(len(data))}
	f := &diskFile{Range: hashed(r), used: time.Now(), data: data}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.queued+f.size() > maxQueued || !d.add(f) {
		return
	}
	d.queue, d.queued = append(d.queue, f), d.queued+f.size()
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

func (d *Disk) has(want Range) bool {
	if d == nil {
		return false
	}
	f, _ := d.use(hashed(want))
	return f != nil
}

// readWhole returns the range that begins at the start of an object.
func (d *Disk) readWhole(name string) ([]byte, bool) {
	if d == nil {
		return nil, false
	}
	want := Range{Name: name}
	f, _ := d.use(hashed(want))
	if f == nil {
		d.requests.WithLabelValues("miss").Inc()
		return nil, false
	}
	want.End = f.End
	return d.read(want)
}

func (d *Disk) read(want Range) ([]byte, bool) {
	if d == nil {
		return nil, false
	}
	f, data := d.use(hashed(want))
	var err error
	switch {
	case f == nil:
		d.requests.WithLabelValues("miss").Inc()
		return nil, false
	case data != nil:
		data = slices.Clone(data[want.Start-f.Start : want.End-f.Start])
	default:
		data, err = readFile(d.path(f.Range), f.Range, want)
	}
	if err != nil {
		d.discard(f, err)
		return nil, false
	}
	d.requests.WithLabelValues("hit").Inc()
	return data, true
}

// use returns the file that contains a range, or nil, and its bytes if it is not written yet.
func (d *Disk) use(want Range) (*diskFile, []byte) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f, ok := d.files.find(want)
	if !ok {
		return nil, nil
	}
	d.order.Use(f)
	if now := time.Now(); now.Sub(f.used) > sweepEvery {
		f.used = now
		_ = os.Chtimes(d.path(f.Range), now, now) // only the order of eviction depends on it
	}
	return f, f.data
}

// discard removes a file that cannot be read, unless it was evicted during the read.
func (d *Disk) discard(f *diskFile, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.order.Has(f) {
		d.requests.WithLabelValues("damaged").Inc()
		d.warn(err)
		d.remove(f)
	}
}

func (d *Disk) forget(folder string) {
	if d == nil {
		return
	}
	prefix := hashName(folder)
	d.mu.Lock()
	defer d.mu.Unlock()
	for name, files := range d.files {
		if strings.HasPrefix(name, prefix) {
			for _, f := range slices.Clone(files) {
				d.remove(f)
			}
		}
	}
}

// The methods below require d.mu.

// add lists a file and makes room for it. It returns false if the file is not wanted.
func (d *Disk) add(f *diskFile) bool {
	if _, ok := d.files.find(f.Range); ok || f.space() > d.limit {
		return false
	}
	for _, contained := range d.files.add(f) {
		d.remove(contained)
	}
	d.order.Put(f, struct{}{}, f.space())
	d.evict()
	return true
}

func (d *Disk) evict() {
	for d.order.Len() > 0 {
		f := d.order.Oldest()
		if d.order.Size() <= d.limit && time.Since(f.used) < maxUnused {
			return
		}
		d.remove(f)
	}
}

func (d *Disk) remove(f *diskFile) {
	if !d.order.Has(f) {
		return
	}
	d.files.remove(f)
	d.order.Remove(f)
	d.unlink(f.Range)
}

func (d *Disk) unlink(r Range) {
	if err := os.Remove(d.path(r)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		d.warn(err)
	}
}

func (d *Disk) warn(err error) {
	if time.Since(d.warned) > time.Minute {
		d.warned = time.Now()
		d.log.Warn("disk cache failed, reading from object storage instead", "dir", d.dir, "err", err)
	}
}

func (d *Disk) path(r Range) string { return filepath.Join(d.dir, fileName(r)) }
