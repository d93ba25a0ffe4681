package memory

import (
	"math"
	"runtime"
	"runtime/debug"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// Least is the least that a share gets, so that one large export or result still fits. Higher floors would together
// fill a small container.
const Least = 16 << 20

// Shares holds the most that each user of memory gets by default, in bytes.
//
// The shares of ingest and queries, ReadAhead, and the least that the caches keep fit the limit together. The caches
// grow beyond that only into memory that others leave, see [Accountant].
type Shares struct {
	// Ingest.
	Recent, RecentOfTenant int64 // spans that are not in a block; a tenant uses the ingester or the live-store
	Exports                int64 // in progress in the distributor
	Records                int64 // that Kafka has not confirmed
	Generator              int64 // each of its queue, its series and its pending spans

	// Queries.
	Queries, Query int64 // results and working memory, of all and of one
	LargeValues    int64 // that can only be decoded whole; a larger one waits until it is alone
	// Threads evaluate one job. Each has buffers that no limit counts, and a container with little memory and no limit
	// of CPU sees all cores of its host.
	Threads int

	// Caches.
	Cache, Metadata int64 // the contents of blocks, and open blocks
	ReadAhead       int64
	// Dictionaries compress pushes. The limit holds for those that are sent, and again for those that are received.
	// Only many busy tenants fill it, and the accountant then finds the dictionaries in the live heap.
	Dictionaries int64
}

// Divide returns the shares of a limit. cache is the size that the operator has set for Cache, or 0.
func Divide(limit, cache int64, cores int) Shares {
	const threadBytes = 128 << 20
	part := func(oneIn int64) int64 { return max(limit/oneIn, Least) }
	eighth := min(part(8), 4<<30)
	if cache == 0 {
		cache = eighth
	}
	useful := min(cache/2, 48<<20*int64(cores), 256<<20) // bytes that no core is ready to evaluate only wait in memory
	return Shares{
		Recent: part(5), RecentOfTenant: part(6),
		Exports: min(part(16), 256<<20), Records: part(32), Generator: part(16),
		Queries: part(4), Query: part(5), LargeValues: eighth,
		Threads: int(min(int64(cores), max(limit/threadBytes, 2))),
		Cache:   cache, Metadata: max(cache/2, min(eighth, 128<<20)),
		ReadAhead: max(useful, min(eighth/2, 32<<20), Least),

		Dictionaries: min(limit/32, 256<<20),
	}
}

// leastCached returns the memory that the caches keep under pressure. With less, queries would fetch everything twice.
func leastCached(limit int64) int64 { return max(limit/16, Least) }

// DivideProcess is [Divide] for this process.
func DivideProcess(cache int64) Shares {
	return Divide(usable(debug.SetMemoryLimit(-1), memlimit.FromSystem), cache, runtime.GOMAXPROCS(0))
}

// usable returns the soft limit (math.MaxInt64 for none), or the memory of the machine, or a guess.
func usable(softLimit int64, machine memlimit.Provider) int64 {
	if softLimit < math.MaxInt64 {
		return softLimit
	}
	memory, err := machine()
	if err != nil {
		return 2 << 30
	}
	return int64(min(memory, math.MaxInt64))
}
