package compactor

import (
	"fmt"
	"runtime/debug"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// Merges do not grow a table of resources without bound, but still remove the copies of replicas.
func TestPlanLimitsResources(t *testing.T) {
	now := time.Date(2026, 1, 2, 12, 30, 0, 0, time.UTC)
	for _, c := range []struct {
		level     int
		megabytes int64
		want      []int // inputs of each job
	}{{0, 0, []int{12}}, {0, 2, []int{4, 4, 4}}, {0, 9, []int{3, 3, 3, 3}}, {1, 1, []int{8, 4}}, {1, 5, nil}} {
		for _, size := range []block.Meta{{ResourcesBytes: c.megabytes << 20}, {ResourcesRaw: 10 * c.megabytes << 20}} {
			var blocks []*block.Meta
			at := now.Add(-20 * time.Minute)
			for i := range 12 {
				blocks = append(blocks, &block.Meta{
					ID: fmt.Sprint(i), Level: c.level, Spans: 1, Start: at, End: at, Created: at,
					ResourcesBytes: size.ResourcesBytes, ResourcesRaw: size.ResourcesRaw,
				})
			}
			var got []int
			for _, job := range Plan(now, blocks, Config{}) {
				got = append(got, len(job.Inputs))
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("level %d with resources of %d bytes, %d before compression: got jobs of %v blocks, want %v",
					c.level, size.ResourcesBytes, size.ResourcesRaw, got, c.want)
			}
		}
	}
}

func TestResourcesFollowTheMemoryLimit(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(400 << 20))
	if got := (Config{}).WithDefaults().MaxResources; got != 40<<20 {
		t.Errorf("got %d bytes under a limit of 400 MiB, want 40 MiB", got)
	}
}

func TestPlanLimitsMetadata(t *testing.T) {
	now := time.Date(2026, 1, 2, 12, 30, 0, 0, time.UTC)
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	for _, c := range []struct {
		level            int
		metadata, memory int64 // MiB
		want             []int // inputs of each job
	}{
		{1, 1, 8192, []int{12}}, {1, 2, 8192, []int{8, 4}}, {1, 2, 512, []int{4, 4, 4}}, {1, 9, 8192, nil},
		{0, 9, 512, []int{3, 3, 3, 3}},
	} {
		debug.SetMemoryLimit(c.memory << 20)
		var blocks []*block.Meta
		at := now.Add(-20 * time.Minute)
		for i := range 12 {
			blocks = append(blocks, &block.Meta{
				ID: fmt.Sprint(i), Level: c.level, Spans: 1, Start: at, End: at, Created: at,
				DataIndex: 100 << 20, DataBytes: (100 + c.metadata) << 20,
			})
		}
		var got []int
		for _, job := range Plan(now, blocks, Config{}) {
			got = append(got, len(job.Inputs))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%+v: got jobs of %v blocks", c, got)
		}
	}
}
