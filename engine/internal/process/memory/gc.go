package memory

import (
	"runtime"
	"runtime/debug"
)

const (
	// minGCPercent saves memory at little CPU cost: heads and merges reuse their buffers, so there is little garbage, and the
	// peak falls by a fifth.
	minGCPercent = 50
	// minGarbage is the least that a process allocates between collections. With a small heap, each query would otherwise
	// cause one and take twice as long.
	minGarbage = 32 << 20
	// minLive is about the heap of a process that has just started.
	minLive = 8 << 20
)

// gcPercent returns the value of GOGC for a heap with some live bytes.
func gcPercent(live uint64) int { return max(minGCPercent, int(100*minGarbage/max(live, minLive))) }

// TuneGC changes GOGC from its current value, now and after each collection. Near the memory limit the runtime still collects
// more often.
func TuneGC(current int) {
	percent := gcPercent(readMemory().live)
	if percent != current { // a change stops the world
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new(*byte), TuneGC, percent)
}
