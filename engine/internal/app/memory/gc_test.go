package memory

import "testing"

func TestGCPercent(t *testing.T) {
	for heap, want := range map[memoryUse]int{
		{}:                                  400,
		{live: 16 << 20, scanned: 16 << 20}: 200,
		{live: 128 << 20, scanned: 1 << 20}: 25,
		{live: 1 << 30, scanned: 1 << 20}:   10,
		{live: 1 << 30, scanned: 64 << 20}:  25,
		{live: 8 << 30, scanned: 8 << 30}:   50,
	} {
		if got := gcPercent(heap); got != want {
			t.Errorf("%+v: got GOGC %d, want %d", heap, got, want)
		}
	}
}
