package distributor

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// inflightLimit bounds the bytes of exports that are processed at once.
type inflightLimit struct {
	max  int64 // 0 is unlimited
	used atomic.Int64
}

func (l *inflightLimit) acquire(n int64) bool {
	if l.used.Add(n) > l.max && l.max > 0 {
		l.used.Add(-n)
		return false
	}
	return true
}

func (l *inflightLimit) release(n int64) { l.used.Add(-n) }

// InflightBytes returns the size of the exports that are being processed.
func (d *Distributor) InflightBytes() int64 { return d.inflight.used.Load() }

// errOverBurst marks an export that is larger than the tenant's burst: no later
// attempt can succeed.
var errOverBurst = errors.New("export is larger than the tenant's burst_size_bytes")

// rateLimiter has a token bucket of bytes for each tenant that sent lately.
type rateLimiter struct {
	mu      sync.Mutex
	buckets map[string]*bucket
	pruned  time.Time
}

type bucket struct {
	tokens float64
	last   time.Time
	full   time.Time // when the bucket is full again
}

const (
	pruneInterval = time.Minute          // between two removals of full buckets
	maxRefill     = 24 * time.Hour * 365 // for buckets that hardly refill
)

// allow takes size bytes from the tenant's bucket, or returns why it cannot. With
// the global strategy the distributors share the tenant's rate. A rate of 0
// refuses everything, a negative one is unlimited.
func (r *rateLimiter) allow(now time.Time, tenantID string, l tenant.Limits, size, distributors int) error {
	rate, burst := float64(l.Ingestion.RateLimitBytes), float64(l.Ingestion.BurstSizeBytes)
	if rate < 0 {
		return nil
	}
	if rate == 0 { // the burst must not apply, because each distributor would grant it again at every start
		return fmt.Errorf("RATE_LIMITED: tenant %s may send no spans, because ingestion.rate_limit_bytes is 0", tenantID)
	}
	if l.Ingestion.RateStrategy == tenant.RateGlobal {
		rate /= float64(distributors)
	}
	if float64(size) > burst {
		return fmt.Errorf("RATE_LIMITED: %w: %d bytes, burst %d of tenant %s; lower the sender's batch size or raise "+
			"ingestion.burst_size_bytes", errOverBurst, size, int(burst), tenantID)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.prune(now)
	b := r.buckets[tenantID]
	if b == nil {
		b = &bucket{tokens: burst, last: now, full: now}
		r.buckets[tenantID] = b
	}
	if passed := now.Sub(b.last); passed > 0 {
		b.tokens = min(burst, b.tokens+passed.Seconds()*rate)
		b.last = now
	}
	if b.tokens < float64(size) {
		return fmt.Errorf("RATE_LIMITED: tenant %s sends more than %d bytes a second (burst %d) to this distributor; "+
			"ingestion.rate_limit_bytes is %d, and ingestion.burst_size_bytes is %[3]d",
			tenantID, int(rate), int(burst), l.Ingestion.RateLimitBytes)
	}
	b.tokens -= float64(size)
	b.full = now.Add(time.Duration(min((burst-b.tokens)/rate, maxRefill.Seconds()) * float64(time.Second)))
	return nil
}

// prune removes full buckets: a new one is the same.
func (r *rateLimiter) prune(now time.Time) {
	if r.buckets == nil {
		r.buckets = map[string]*bucket{}
	}
	if now.Sub(r.pruned) < pruneInterval {
		return
	}
	r.pruned = now
	maps.DeleteFunc(r.buckets, func(_ string, b *bucket) bool { return !now.Before(b.full) })
}

// delayJitter spreads delayed senders, so that they do not return at the same time.
const delayJitter = 0.1

// delay makes a push last about as long as the tenant's artificial_delay, which
// slows down senders that wait for responses. Waiting exports occupy memory, so
// there is no delay while more than half of MaxInflight is in use. The spans are
// stored: the end of ctx ends only the delay.
func (d *Distributor) delay(ctx context.Context, least time.Duration, received time.Time) {
	if least <= 0 || d.inflight.used.Load() > d.inflight.max/2 && d.inflight.max > 0 {
		return
	}
	least += time.Duration((2*rand.Float64() - 1) * delayJitter * float64(least))
	left := least - d.deps.Now().Sub(received)
	if left <= 0 {
		return
	}
	d.metrics.delay.Observe(left.Seconds())
	t := time.NewTimer(left)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	case <-d.skipDelays:
	}
}
