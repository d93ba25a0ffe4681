package memory

import "runtime/metrics"

// IsScarce reports whether the live heap was above three quarters of the soft limit at the last collection.
//
// Each part of a process has a share of the limit, but counts estimates, and the sum of their errors depends on the
// spans. This is the real sum. The last quarter is for what is in progress until the parts have reacted.
func IsScarce() bool {
	s := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/gomemlimit:bytes"}}
	metrics.Read(s)
	return s[0].Value.Uint64() > s[1].Value.Uint64()/4*3
}
