package ring_test

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// A ring with one instance stores one copy. With a second one, it has its configured replication factor at once.
func TestSingleCopyAlone(t *testing.T) {
	now := time.Unix(1e9, 0)
	of := func(ids ...string) *ring.Desc {
		d := ring.NewDesc()
		for n, id := range ids {
			d.Instances[id] = ring.Instance{ID: id, Addr: id, State: ring.Active, Timestamp: now.Unix(), Tokens: []uint32{uint32(n+1) * 1000}}
		}
		return d
	}
	writable := func(r *ring.Ring) bool {
		_, err := r.Get(1, ring.WriteNoExtend, now, nil)
		return err == nil
	}
	r := ring.New(of(), ring.Config{ReplicationFactor: 3, SingleCopyAlone: true, HeartbeatTimeout: time.Minute})
	for _, step := range []struct {
		ids      []string
		factor   int
		writable bool
	}{
		{[]string{"a"}, 1, true}, {[]string{"a", "b"}, 3, true}, {[]string{"a", "b", "c"}, 3, true}, {[]string{"a"}, 1, true},
	} {
		r = ring.WithHeartbeats(r, of(step.ids...))
		if got := r.Config().ReplicationFactor; got != step.factor || writable(r) != step.writable {
			t.Errorf("%v: replication factor %d, writable %t", step.ids, got, writable(r))
		}
	}
	if r := ring.New(of("a"), ring.Config{ReplicationFactor: 3, HeartbeatTimeout: time.Minute}); writable(r) {
		t.Error("a configured replication factor is not kept")
	}
}
