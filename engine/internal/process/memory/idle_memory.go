package memory

import (
	"context"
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
	}
	metrics.Read(s)
	value := func(i int) uint64 {
		if s[i].Value.Kind() != metrics.KindUint64 {
			return 0
		}
		return s[i].Value.Uint64()
	}
	return memoryUse{value(0), value(1), value(2), value(3), value(4)}
}

// ReleaseIdle returns memory to the system when the process is idle. The runtime by itself keeps half as much as is live.
func ReleaseIdle(ctx context.Context) error {
	tick := time.NewTicker(idlePeriod)
	defer tick.Stop()
	before := readMemory()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		now := readMemory()
		if shouldRelease(before, now) {
			debug.FreeOSMemory()
			now = readMemory()
		}
		before = now
	}
}
