// Package oncelog keeps a mistake that a sender repeats with every export from filling the log.
package oncelog

import (
	"sync"
	"time"
)

const (
	// period is the time after which a lasting mistake is logged again, so that the recent log has it too.
	period = time.Hour
	// maxKeys bounds the memory and the lines of one period, because senders choose parts of the keys.
	maxKeys = 256
)

// Filter remembers what was logged. The zero value is ready, and safe for concurrent use.
type Filter struct {
	mu     sync.Mutex
	since  time.Time
	logged map[string]bool
}

// Due reports whether the mistake with this key should be logged now.
func (f *Filter) Due(key string, now time.Time) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.logged == nil || now.Sub(f.since) >= period {
		f.since, f.logged = now, map[string]bool{}
	}
	if f.logged[key] || len(f.logged) >= maxKeys {
		return false
	}
	f.logged[key] = true
	return true
}
