package remotecache

import (
	"cmp"
	"log/slog"
	"sync"
	"time"
)

// breaker skips a cache that keeps failing, so that reads do not wait for its timeout.
type breaker struct {
	limit           int
	pause, remember time.Duration
	log             *slog.Logger

	mu       sync.Mutex
	failures int       // in a row; the cache is skipped from limit on
	last     time.Time // of the last failure or trial
}

func newBreaker(cfg *ClientConfig, log *slog.Logger) *breaker {
	return &breaker{
		limit:    cmp.Or(max(cfg.BreakerFailures, 0), 10),
		pause:    cmp.Or(cfg.BreakerTimeout, 10*time.Second),
		remember: cmp.Or(cfg.BreakerInterval, 10*time.Second),
		log:      log,
	}
}

// allows reports whether to send a request. A failing cache gets one after each pause.
func (b *breaker) allows() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.failures < b.limit {
		return true
	}
	if time.Since(b.last) < b.pause {
		return false
	}
	b.last = time.Now()
	return true
}

// record notes the result of a request.
func (b *breaker) record(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	skipped := b.failures >= b.limit
	if err == nil {
		if b.failures = 0; skipped {
			b.log.Info("cache works again")
		}
		return
	}
	if !skipped && time.Since(b.last) > b.remember {
		b.failures = 0
	}
	b.last = time.Now()
	if b.failures++; b.failures == b.limit {
		b.log.Warn("cache keeps failing, continuing without it", "err", err, "retry_in", b.pause)
	}
}
