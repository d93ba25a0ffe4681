package assembly

import (
	"cmp"
	"math"
	"runtime"
	"runtime/debug"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/ringctl/ringctl/engine/internal/process/config"
)

// readMemory holds the shares of the memory for reading blocks, in bytes. The configuration has the other shares.
type readMemory struct {
	cache      int64 // decoded and fetched parts of blocks
	openBlocks int64 // their metadata
	readAhead  int64
	room       int64 // values that can only be decoded whole
	// threads evaluate one job. Each has buffers that no limit counts, and a container with little memory and no limit
	// of CPU sees all cores of its host.
	threads int
}

// processMemory returns the soft limit (math.MaxInt64 for none), or the memory of the machine, or a guess.
func processMemory(softLimit int64, machine memlimit.Provider) int64 {
	if softLimit < math.MaxInt64 {
		return softLimit
	}
	memory, err := machine()
	if err != nil {
		return 2 << 30
	}
	return int64(min(memory, math.MaxInt64))
}

// divideReadMemory divides the memory of a process. The shares shrink with it down to 16 MiB, because higher
// floors would together fill a small container.
func divideReadMemory(c *config.StorageConfig, memory int64, cores int) readMemory {
	const least, threadBytes = 16 << 20, 128 << 20
	eighth := min(max(memory/8, least), 4<<30)
	cache := cmp.Or(c.Trace.CacheBytes, eighth)
	useful := min(cache/2, 48<<20*int64(cores), 256<<20) // bytes that no core is ready to evaluate only wait in memory
	return readMemory{
		cache:      cache,
		openBlocks: max(cache/2, min(eighth, 128<<20)),
		readAhead:  cmp.Or(c.Trace.ReadAheadBytes, max(useful, min(eighth/2, 32<<20), least)),
		room:       2 * eighth,
		threads:    int(min(int64(cores), max(memory/threadBytes, 2))),
	}
}

// readMemoryOf returns the shares of this process.
func readMemoryOf(cfg *config.Config) readMemory {
	memory := processMemory(debug.SetMemoryLimit(-1), memlimit.FromSystem)
	return divideReadMemory(&cfg.Storage, memory, runtime.GOMAXPROCS(0))
}
