package ring

import (
	"fmt"
	"testing"
)

// Each case follows the one before it, as the snapshots of a watcher do.
func TestReadersFollowTheHighestPublishedFactor(t *testing.T) {
	r := New(NewDesc(), Config{ReplicationFactor: 2, FollowsFactor: true})
	for _, c := range []struct {
		marks []uint64
		want  int
	}{
		{[]uint64{0, 0, 0}, 2}, {[]uint64{3, 0, 0}, 3}, {[]uint64{3, 3, 3}, 3}, {[]uint64{1, 1, 3}, 3},
		{[]uint64{1, 1, 1}, 1}, {[]uint64{1, 1 << 40, 1}, 1}, {[]uint64{1, 3, 1}, 3}, {[]uint64{1}, 1},
	} {
		d := NewDesc()
		for n, mark := range c.marks {
			marks := map[uint64]uint64{MarkFactor: mark}
			d.Instances[fmt.Sprint(n)] = Instance{Tokens: []uint32{uint32(n + 1)}, Versions: marks}
		}
		before := r
		r = WithHeartbeats(before, d)
		if got, shard := r.Config().ReplicationFactor, r.ShuffleShard("t", 1).Config().ReplicationFactor; got != c.want ||
			shard != c.want {
			t.Errorf("marks %v: got factor %d, and %d in a shard; want %d", c.marks, got, shard, c.want)
		}
		if r.SameRanges(before) && before.Config().ReplicationFactor != c.want {
			t.Errorf("marks %v: got the same ranges as with factor %d", c.marks, before.Config().ReplicationFactor)
		}
		if got := New(d, Config{ReplicationFactor: 2}).Config().ReplicationFactor; got != 2 {
			t.Errorf("marks %v: got factor %d for a reader that does not follow them, want its own 2", c.marks, got)
		}
	}
}
