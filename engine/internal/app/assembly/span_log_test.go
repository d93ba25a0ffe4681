package assembly

import (
	"fmt"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/kafka"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// TestTasksAreTakenOver checks that the tasks of a dead block-builder or backend worker go to others, and that all other tasks stay.
func TestTasksAreTakenOver(t *testing.T) {
	for _, name := range []string{config.RingBuilder, config.RingWorker} {
		t.Run(name, func(t *testing.T) { tasksAreTakenOver(t, name) })
	}
}

func tasksAreTakenOver(t *testing.T, name string) {
	now := time.Unix(1_800_000_000, 0)
	cfg := config.Default(config.TargetBuilder, t.TempDir())
	builders := func(alive int) *ring.Ring {
		d := ring.NewDesc()
		for i := range 3 {
			id := fmt.Sprintf("builder-%d", i)
			instance := ring.Instance{ID: id, Addr: id + ":1", State: ring.Active, Timestamp: now.Unix()}
			for n := range 64 {
				instance.Tokens = append(instance.Tokens, uint32(n)<<26+uint32(i)<<24)
			}
			if i >= alive {
				instance.Timestamp -= 3600
			}
			d.Instances[id] = instance
		}
		return ring.New(d, config.RingNamed(name).LookupConfig(&cfg))
	}
	share := map[string]int{}
	for p := range int32(300) {
		before, after := kafka.BuilderOf(builders(3), p, now), kafka.BuilderOf(builders(2), p, now)
		share[before]++
		if after == "" || after == "builder-2" || before != "builder-2" && after != before {
			t.Errorf("partition %d moves from %q to %q", p, before, after)
		}
		if last := kafka.BuilderOf(builders(1), p, now); last != "builder-0" {
			t.Errorf("partition %d: %q reads it; only builder-0 is healthy", p, last)
		}
		if none := kafka.BuilderOf(builders(0), p, now); none != "" {
			t.Errorf("partition %d: %q reads it; none is healthy", p, none)
		}
	}
	if len(share) != 3 {
		t.Errorf("shares %v", share)
	}
}
