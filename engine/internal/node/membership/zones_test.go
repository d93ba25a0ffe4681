package membership

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

func TestZonesAreUsedWhileThereAreEnough(t *testing.T) {
	cfg := Config{ID: "self", Zone: "a", FollowsZones: true, Lookup: ring.Config{ReplicationFactor: 3}}
	m := instanceState{cfg: &cfg}
	now := time.Unix(1_800_000_000, 0)
	for _, step := range []struct {
		name, others string
		after        time.Duration
		want         uint64
	}{
		{"two zones", "ab", 0, ring.ZonesIgnored},
		{"a third zone", "abc", time.Second, ring.ZonesUsed},
		{"a zone restarts", "ab", time.Minute, ring.ZonesUsed},
		{"the zone stays away", "ab", zoneGrace, ring.ZonesIgnored},
		{"the zone returns", "bc", time.Second, ring.ZonesUsed},
		{"one zone is no quorum", "aa", time.Second, ring.ZonesIgnored},
	} {
		d := &ring.Desc{Instances: map[string]ring.Instance{}}
		for n, zone := range step.others {
			d.Instances[string(rune('0'+n))] = ring.Instance{Zone: string(zone), State: ring.Active}
		}
		now = now.Add(step.after)
		if got := m.withZones(nil, d, now)[ring.MarkZones]; got != step.want {
			t.Errorf("%s: got the mark %d, want %d", step.name, got, step.want)
		}
	}
}
