package memory

import (
	"errors"
	"math"
	"testing"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

func TestSharesForReadingFollowTheLimit(t *testing.T) {
	unknown := func() (uint64, error) { return 0, errors.New("unknown") }
	for _, tt := range []struct {
		name             string
		configured, soft int64
		machine          memlimit.Provider
		want             [4]int64 // MiB: cache, metadata, read-ahead, large values
	}{
		{"configured cache", 5 << 20, 1 << 30, unknown, [4]int64{5, 128, 32, 128}},
		{"soft limit", 0, 4 << 30, unknown, [4]int64{512, 256, 96, 512}},
		{"small soft limit", 0, 400 << 20, unknown, [4]int64{50, 50, 25, 50}},
		{"tiny soft limit", 0, 40 << 20, unknown, [4]int64{16, 16, 16, 16}},
		{"machine", 0, math.MaxInt64, memlimit.Limit(16 << 30), [4]int64{2048, 1024, 96, 2048}},
		{"large machine", 0, math.MaxInt64, memlimit.Limit(1 << 40), [4]int64{4096, 2048, 96, 4096}},
		{"unknown machine", 0, math.MaxInt64, unknown, [4]int64{256, 128, 96, 256}},
	} {
		s := Divide(usable(tt.soft, tt.machine), tt.configured, 2)
		if got := [4]int64{s.Cache >> 20, s.Metadata >> 20, s.ReadAhead >> 20, s.LargeValues >> 20}; got != tt.want {
			t.Errorf("%s: got %v MiB, want %v", tt.name, got, tt.want)
		}
	}
}

func TestThreadsFollowTheCoresAndTheMemory(t *testing.T) {
	for _, c := range []struct{ mebibytes, cores, want int }{{100, 1, 1}, {100, 32, 2}, {819, 32, 6}, {8192, 32, 32}} {
		if got := Divide(int64(c.mebibytes)<<20, 0, c.cores).Threads; got != c.want {
			t.Errorf("%d MiB and %d cores: got %d threads, want %d", c.mebibytes, c.cores, got, c.want)
		}
	}
}

func TestFullSharesFitTheLimit(t *testing.T) {
	for limit := int64(400 << 20); limit < 1<<40; limit += limit / 4 {
		s := Divide(limit, 0, 64)
		ingest, queries := s.Recent+s.Exports+s.Records+3*s.Generator, s.Queries+s.LargeValues
		if sum := ingest + queries + s.ReadAhead + leastCached(limit); sum > limit {
			t.Errorf("got shares of %d MiB, want at most the limit of %d", sum>>20, limit>>20)
		}
	}
}
