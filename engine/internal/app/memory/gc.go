package memory

import (
	"runtime"
	"runtime/debug"
)

// The garbage between two collections pays for one. A collection takes time for memory with pointers, and most of a
// large heap has none: it is columns and fetched bytes. Garbage in proportion to all of it would only raise the peak.
const (
	// garbagePerScan is the garbage for each byte that a collection scans.
	garbagePerScan = 4
	// The garbage stays within these percentages of the live heap.
	minGCPercent, maxGCPercent = 10, 50
	// minGarbage is the least that a process allocates between collections. With a small heap, each query would otherwise
	// cause one and take twice as long.
	minGarbage = 32 << 20
	// minLive is about the heap of a process that has just started.
	minLive = 8 << 20
)

// gcPercent returns the value of GOGC for a heap.
func gcPercent(m memoryUse) int {
	live := max(m.live, minLive)
	byScan := min(max(100*garbagePerScan*m.scanned/live, minGCPercent), maxGCPercent)
	return int(max(byScan, 100*minGarbage/live))
}

// TuneGC changes GOGC from its current value, now and after each collection. Near the memory limit the runtime still collects
// more often.
func TuneGC(current int) {
	percent := gcPercent(readMemory())
	if percent != current { // a change stops the world
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new(*byte), TuneGC, percent)
}
