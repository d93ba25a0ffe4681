package memory

import (
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	// idlePeriod is the time between two checks.
	idlePeriod = 30 * time.Second
	// idleAllocations is the most that gossip and scrapes allocate in this time.
	idleAllocations = 32 << 20
	// minRelease is the least garbage and free memory that is worth a collection.
	minRelease = 64 << 20
)

// memoryUse describes the heap, in bytes.
type memoryUse struct {
	allocated uint64 // since the start
	objects   uint64 // live ones and garbage
	live      uint64 // at the last collection
	free      uint64 // kept by the runtime
	scanned   uint64 // by a collection: objects with pointers, stacks and globals
	cycles    uint64 // the number of collections
	limit     uint64 // the soft limit
}

// shouldRelease reports whether a process that has been idle since before keeps much memory that it does not need.
func shouldRelease(before, now memoryUse) bool {
	garbage := now.objects - min(now.objects, now.live)
	return now.allocated-before.allocated < idleAllocations && garbage+now.free >= minRelease
}

func readMemory() memoryUse {
	s := []metrics.Sample{
		{Name: "/gc/heap/allocs:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}, {Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/heap/free:bytes"}, {Name: "/gc/scan/total:bytes"},
		{Name: "/gc/cycles/total:gc-cycles"}, {Name: "/gc/gomemlimit:bytes"},
	}
	metrics.Read(s)
	value := func(i int) uint64 {
		if s[i].Value.Kind() != metrics.KindUint64 {
			return 0
		}
		return s[i].Value.Uint64()
	}
	return memoryUse{value(0), value(1), value(2), value(3), value(4), value(5), value(6)}
}

// idleWatch holds the heap at the start of a period.
type idleWatch struct {
	since time.Time
	heap  memoryUse
}

// release returns memory to the system after an idle period. The runtime by itself keeps half as much as is live.
func (w *idleWatch) release(now time.Time) {
	if now.Sub(w.since) < idlePeriod {
		return
	}
	if shouldRelease(w.heap, readMemory()) {
		debug.FreeOSMemory()
	}
	w.since, w.heap = now, readMemory()
}
