package bucket

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/support/clock"
)

// ErrNotResponding is wrapped by errors of reads that a store did not answer in time.
var ErrNotResponding = errors.New("object storage does not respond")

const (
	// A read may wait without any sign of life from the store for patienceFactor times
	// the recent response time, but at least minPatience and at most maxPatience.
	minPatience    = 700 * time.Millisecond
	maxPatience    = 5 * time.Second
	patienceFactor = 8
	// probeInterval is the time between two attempts to reach a store that does not respond.
	probeInterval = time.Second
	// probeTimeout bounds one attempt. Stores that respond within it can be read again.
	probeTimeout = maxPatience
)

// Responsive is a bucket for reads that cannot wait, such as those of queries. When
// the store stops responding, all waiting reads fail after a short time, and later
// ones at once until the store responds again. Other operations are unaffected.
//
// Deprecated: One slow request fails all reads. tempod retries and hedges them instead.
//
// Deprecated: tempod schedules its reads itself and does not use this type, which stays for programs that do.
type Responsive struct {
	Bucket
	log    *slog.Logger
	ctx    context.Context // ends the probes
	cancel context.CancelFunc
	probes sync.WaitGroup

	mu       sync.Mutex
	down     bool
	waiting  map[*pendingRead]struct{}
	progress time.Time     // when the store last sent anything
	response time.Duration // the slowest recent response, slowly forgotten
}

// NewResponsive wraps a bucket. Call Close after the last read.
func NewResponsive(b Bucket, log *slog.Logger) *Responsive {
	r := &Responsive{Bucket: b, log: log, waiting: map[*pendingRead]struct{}{}}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	return r
}

// Close stops the attempts to reach the store.
func (b *Responsive) Close() error {
	b.cancel()
	b.probes.Wait()
	return nil
}

// pendingRead is a read in progress.
type pendingRead struct {
	b        *Responsive
	name     string
	cancel   context.CancelCauseFunc
	timer    *time.Timer
	began    time.Time
	progress time.Time // zero before the first byte
}

type pendingKey struct{}

// ReportProgress reports that the store has sent something for the read that ctx belongs to.
func ReportProgress(ctx context.Context) {
	if p, ok := ctx.Value(pendingKey{}).(*pendingRead); ok {
		p.reportProgress()
	}
}

// ProgressReader returns a reader that calls [ReportProgress] for each part of a body.
func ProgressReader(ctx context.Context, body io.Reader) io.Reader { return progressReader{ctx, body} }

type progressReader struct {
	ctx  context.Context
	body io.Reader
}

func (r progressReader) Read(p []byte) (int, error) {
	n, err := r.body.Read(p)
	if n > 0 {
		ReportProgress(r.ctx)
	}
	return n, err
}

// begin registers a read. It fails while the store does not respond.
func (b *Responsive) begin(ctx context.Context, name string) (context.Context, *pendingRead, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.down {
		return nil, nil, fmt.Errorf("read %q: %w", name, ErrNotResponding)
	}
	p := &pendingRead{b: b, name: name, began: time.Now()}
	ctx, p.cancel = context.WithCancelCause(context.WithValue(ctx, pendingKey{}, p))
	p.timer = time.AfterFunc(b.patience(), p.check)
	b.waiting[p] = struct{}{}
	return ctx, p, nil
}

// end unregisters a read and returns its error.
func (p *pendingRead) end(ctx context.Context, err error) error {
	p.b.mu.Lock()
	defer p.b.mu.Unlock()
	p.timer.Stop()
	delete(p.b.waiting, p)
	if err != nil && errors.Is(context.Cause(ctx), ErrNotResponding) {
		err = fmt.Errorf("read %q: %w", p.name, ErrNotResponding)
	}
	p.cancel(nil)
	return err
}

func (p *pendingRead) reportProgress() {
	p.b.mu.Lock()
	defer p.b.mu.Unlock()
	now := time.Now()
	if p.progress.IsZero() {
		p.b.observe(now.Sub(p.began))
	}
	p.progress, p.b.progress = now, now
}

// observe records the time until the store responded.
func (b *Responsive) observe(d time.Duration) {
	b.response = max(d, b.response*19/20)
}

func (b *Responsive) patience() time.Duration {
	return min(max(patienceFactor*b.response, minPatience), maxPatience)
}

// check cancels the read if it has waited too long. If the store has sent nothing for
// any read, it does not respond, and all reads are cancelled.
func (p *pendingRead) check() {
	b := p.b
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, ok := b.waiting[p]; !ok {
		return
	}
	now, own := time.Now(), p.began
	if p.progress.After(own) {
		own = p.progress
	}
	last := own
	if b.progress.After(last) {
		last = b.progress
	}
	switch {
	case now.Sub(last) >= b.patience():
		b.stop(p.name)
	case now.Sub(own) >= maxPatience:
		p.cancel(ErrNotResponding)
	default:
		p.timer.Reset(min(b.patience()-now.Sub(last), maxPatience-now.Sub(own)))
	}
}

// stop fails all reads until the store responds to a request for the object.
func (b *Responsive) stop(name string) {
	if b.down || b.ctx.Err() != nil {
		return
	}
	b.down = true
	for p := range b.waiting {
		p.cancel(ErrNotResponding)
	}
	b.log.Warn("object storage does not respond; queries return recent data only", "reads", len(b.waiting))
	b.probes.Go(func() { b.probe(name) })
}

// probe returns when the store responds. The first response may have waited for the end of the outage, so the second one tells
// how fast the store is.
func (b *Responsive) probe(name string) {
	began := time.Now()
	for {
		if _, ok := b.ping(name); ok {
			if response, ok := b.ping(name); ok {
				b.mu.Lock()
				b.response, b.down = response, false
				b.mu.Unlock()
				b.log.Info("object storage responds again", "after", time.Since(began).Round(time.Millisecond))
				return
			}
		}
		if clock.Sleep(b.ctx, probeInterval) != nil {
			return
		}
	}
}

// ping measures the time of a small request.
func (b *Responsive) ping(name string) (time.Duration, bool) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(b.ctx, probeTimeout)
	defer cancel()
	_, err := b.Stat(ctx, name)
	return time.Since(began), err == nil || errors.Is(err, ErrNotFound)
}

// ReadAt implements Bucket.
func (b *Responsive) ReadAt(ctx context.Context, name string, p []byte, off int64) (int, error) {
	ctx, read, err := b.begin(ctx, name)
	if err != nil {
		return 0, err
	}
	n, err := b.Bucket.ReadAt(ctx, name, p, off)
	if err == nil || errors.Is(err, io.EOF) {
		read.reportProgress()
	}
	return n, read.end(ctx, err)
}

// Get implements Bucket.
func (b *Responsive) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	ctx, read, err := b.begin(ctx, name)
	if err != nil {
		return nil, err
	}
	body, err := b.Bucket.Get(ctx, name)
	if err != nil {
		return nil, read.end(ctx, err)
	}
	read.reportProgress()
	return &responsiveBody{ReadCloser: body, ctx: ctx, read: read}, nil
}

// responsiveBody is the body of a pending read.
type responsiveBody struct {
	io.ReadCloser
	ctx  context.Context
	read *pendingRead
}

func (b *responsiveBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if n > 0 {
		b.read.reportProgress()
	}
	if err != nil && errors.Is(context.Cause(b.ctx), ErrNotResponding) {
		err = fmt.Errorf("read %q: %w", b.read.name, ErrNotResponding)
	}
	return n, err
}

func (b *responsiveBody) Close() error {
	return b.read.end(b.ctx, b.ReadCloser.Close())
}
