package memory

import (
	"math"
	"runtime"
	"runtime/debug"
	"testing"
)

func TestMemoryIsScarceNearTheLimit(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	held := make([]byte, 80<<20)
	runtime.GC()
	for limit, want := range map[int64]bool{math.MaxInt64: false, 200 << 20: false, 100 << 20: true} {
		if debug.SetMemoryLimit(limit); readScarce() != want {
			t.Errorf("80 MiB with a limit of %d MiB: got %t, want %t", limit>>20, !want, want)
		}
	}
	runtime.KeepAlive(held)
}
