package replica

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// setShard gives a replica another version of the overrides.
func setShard(r *Replica, size int) {
	r.Reconciler.cfg.Overrides = func() Overrides {
		return Overrides{Shards: uint64(1 + size), ShardSize: func(string) int { return size }}
	}
}

// publish sets the replication factor in the entries of some replicas, with one letter for each.
func (m *movingRing) publish(ids string, factor uint64) {
	m.cfg.FollowsFactor = true
	for _, id := range strings.Split(ids, "") {
		m.edit(id, func(i *ring.Instance) { i.Versions = map[uint64]uint64{ring.MarkFactor: factor} })
	}
}

// pushTraces stores one span of each of some traces on its first owner.
func (m *movingRing) pushTraces(n int) {
	for i := range n {
		id := trace.ID{1, byte(i)}
		if err := m.owner(id).Push(m.t.Context(), "t", export(id, 1), time.Now(), nil); err != nil {
			m.t.Fatal(err)
		}
	}
}

// confirmInSteps drives the core of a replica through a confirmation of all tokens, and calls between before each step.
func confirmInSteps(t *testing.T, r *Replica, between func()) error {
	conns := r.reachable()
	f := &confirmation{tenant: "t", wanted: tokenset.Of(nil), epoch: r.core.epoch, results: map[string]error{}}
	since := time.Now()
	for _, to := range conns {
		between()
		b := decide(r.Reconciler, func(c *core, now time.Time) *backfill { return c.prepareBackfill(to.link, "t", now) })
		x := decide(r.Reconciler, func(c *core, now time.Time) *exchange {
			return c.begin(to.link, goal{since: since, tenant: "t"}, now)
		})
		for x.step.kind != stepEnd {
			between()
			r.takeStep(t.Context(), to, x)
		}
		between()
		r.lock()
		r.core.beginBackfill(b, x)
		r.mu.Unlock()
		for b.step.kind != stepEnd {
			between()
			r.takeBackfillStep(t.Context(), to, b, false)
		}
		r.core.endBackfill(b)
		f.results[to.link.id] = errors.Join(x.err(), b.err, x.disagreement)
	}
	between()
	return decide(r.Reconciler, func(c *core, _ time.Time) error { return c.judge(f, 0) })
}

// Each change makes one replica the owner of all tokens. It is put before each step of a confirmation in turn.
func TestAChangeBetweenAnyTwoStepsOfAConfirmation(t *testing.T) {
	testsize.OnlyLong(t)
	const spans = 20
	for name, change := range map[string]func(*movingRing, *Replica){
		"the shard shrinks": func(_ *movingRing, r *Replica) { setShard(r, 1) },
		"the factor rises":  func(m *movingRing, _ *Replica) { m.publish("a", 3) },
	} {
		for at, steps := 0, 1; at < steps; at++ {
			m := newMovingRing(t, 0)
			m.publish("abc", 1)
			m.exchange()
			m.pushTraces(spans)
			r := m.directPeers[m.current.ShuffleShard("t", 1).Instances()[0].ID]
			steps = 0
			err := confirmInSteps(t, r, func() {
				if steps == at {
					change(m, r)
				}
				steps++
			})
			held := func() int { return r.store.SpansSince("t", time.Unix(0, 0)) }
			if err == nil && held() != spans {
				t.Errorf("%s before step %d: it confirms with %d spans, want %d", name, at, held(), spans)
			}
			if err := confirmInSteps(t, r, func() {}); err != nil || held() != spans {
				t.Errorf("%s before step %d: got %v and %d spans afterwards, want %d", name, at, err, held(), spans)
			}
		}
	}
}

func TestARefusalNamesTheSettingAndTheProcesses(t *testing.T) {
	m := newMovingRing(t, 0)
	m.publish("abc", 1)
	for want, theirs := range map[string]query.Placement{
		"replication_factor is 1 for a and 3 for q":            {Factor: 3},
		"zone_awareness_enabled is false for a and true for q": {Factor: 1, ZoneAware: true},
		"tenant_shard_size is 0 for a and 1 for q":             {Factor: 1, ShardSize: 1},
	} {
		theirs.Process, theirs.Receives = "q", true
		q := &query.Request{Tenant: "t", Confirm: true, Placement: &theirs}
		if _, err := m.directPeers["a"].missingPushes(t.Context(), q); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
