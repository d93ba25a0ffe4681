package memory

import (
	"runtime/metrics"
	"sync/atomic"
	"time"
)

// IsScarce reports whether the live heap was above three quarters of the soft limit at the last collection.
//
// Ingest, queries and caches each limit their memory by estimates, so together they can exceed the limit. This check
// uses the measured heap. The remaining quarter absorbs the work that has already started.
//
// Each export calls it, and reading the heap takes a lock of the whole process. So a result is used for a millisecond.
func IsScarce() bool {
	now := time.Now().UnixMilli()
	if lastCheck.at.Load() != now {
		lastCheck.scarce.Store(readScarce())
		lastCheck.at.Store(now)
	}
	return lastCheck.scarce.Load()
}

var lastCheck struct {
	at     atomic.Int64 // Unix ms
	scarce atomic.Bool
}

func readScarce() bool {
	s := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/gomemlimit:bytes"}}
	metrics.Read(s)
	return s[0].Value.Uint64() > s[1].Value.Uint64()/4*3
}
