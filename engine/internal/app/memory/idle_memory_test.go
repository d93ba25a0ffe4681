package memory

import "testing"

func TestShouldRelease(t *testing.T) {
	const mb = 1 << 20
	busy := memoryUse{allocated: 5000 * mb, objects: 300 * mb, live: 200 * mb, free: 10 * mb}
	for _, tt := range []struct {
		name string
		now  memoryUse
		want bool
	}{
		{"idle with garbage", memoryUse{5001 * mb, 301 * mb, 200 * mb, 10 * mb, 0, 0, 0}, true},
		{"idle with free memory", memoryUse{5001 * mb, 200 * mb, 200 * mb, 100 * mb, 0, 0, 0}, true},
		{"busy", memoryUse{5100 * mb, 300 * mb, 200 * mb, 100 * mb, 0, 0, 0}, false},
		{"idle with little garbage", memoryUse{5001 * mb, 220 * mb, 200 * mb, 10 * mb, 0, 0, 0}, false},
		{"less than was live", memoryUse{5001 * mb, 150 * mb, 200 * mb, 10 * mb, 0, 0, 0}, false},
	} {
		if got := shouldRelease(busy, tt.now); got != tt.want {
			t.Errorf("%s: %v", tt.name, got)
		}
	}
}

// TestReadMemory checks the names of the runtime's metrics.
func TestReadMemory(t *testing.T) {
	m := readMemory()
	if m.allocated == 0 || m.objects == 0 || m.allocated < m.objects {
		t.Errorf("%+v", m)
	}
}
