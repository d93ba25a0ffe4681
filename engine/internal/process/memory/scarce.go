package memory

import "runtime/metrics"

// IsScarce reports whether the live heap was above three quarters of the soft limit at the last collection.
//
// Ingest, queries and caches each limit their memory by estimates, so together they can exceed the limit. This check
// uses the measured heap. The remaining quarter absorbs the work that has already started.
func IsScarce() bool {
	s := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/gomemlimit:bytes"}}
	metrics.Read(s)
	return s[0].Value.Uint64() > s[1].Value.Uint64()/4*3
}
