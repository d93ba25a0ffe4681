package membership

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// forgetSilent removes the instances whose last heartbeat is older than the configured number of timeouts.
// Two rules prevent the removal of healthy instances:
//
//   - For one timeout after the start, after a late heartbeat of this instance, and after its entry was missing, it
//     removes none, because it may have missed the heartbeats of others.
//   - If more than half of the instances seem dead, the cause is more likely this one, so it removes none.
//
// It also removes tombstones of the same age, which Consul and etcd would keep forever.
func (m *instanceState) forgetSilent(d *ring.Desc, now time.Time, e *effect) {
	if m.cfg.AutoForget == 0 {
		return
	}
	limit := now.Add(-time.Duration(m.cfg.AutoForget) * m.cfg.Lookup.HeartbeatTimeout).Unix()
	var silent, tombs []string
	members := 0
	for id, inst := range d.Instances {
		if inst.State != ring.Left {
			members++
		}
		switch {
		case id == m.cfg.ID || inst.Timestamp >= limit:
		case inst.State == ring.Left:
			tombs = append(tombs, id)
		default:
			silent = append(silent, id)
		}
	}
	for _, id := range tombs {
		delete(d.Instances, id)
		e.changed = true
	}
	if held, why := m.skipForget(len(silent), members, now); held {
		if m.skipped != len(silent) {
			e.record(EventForgetSkipped, m.cfg.ID, "silent", len(silent), "of", members, "because", why)
		}
		m.skipped = len(silent)
		return
	}
	m.skipped = 0
	slices.Sort(silent)
	for _, id := range silent {
		age := now.Sub(time.Unix(d.Instances[id].Timestamp, 0)).Truncate(time.Second)
		delete(d.Instances, id)
		e.changed = true
		e.record(EventForgot, id, "silent", age)
	}
}

// forgetLeftovers removes the entries without a heartbeat that are known to be dispensable, because each would count
// against the quorums for ever. Machines that die leave such entries, and a node that was cut off for longer than
// tombstones are kept brings them back.
func (m *instanceState) forgetLeftovers(d *ring.Desc, now time.Time, e *effect) {
	if m.cfg.dispensable == nil || !m.cfg.UnregisterOnShutdown {
		return
	}
	for id, inst := range d.Instances {
		age := now.Sub(time.Unix(inst.Timestamp, 0)).Truncate(time.Second)
		// An instance that has kept its entry on purpose is LEAVING.
		isSilent := inst.State == ring.Active && age > m.cfg.Lookup.HeartbeatTimeout
		if id != m.cfg.ID && isSilent && m.cfg.dispensable(inst) {
			delete(d.Instances, id)
			e.changed = true
			e.record(EventForgot, id, "silent", age, "because", "the ring does not need it for any span")
		}
	}
}

// skipForget reports whether instances without heartbeats must be kept, and why.
func (m *instanceState) skipForget(silent, members int, now time.Time) (bool, string) {
	switch {
	case silent == 0:
		return false, ""
	case now.Before(m.distrustUntil):
		return true, "this instance may have missed their heartbeats"
	case silent > max(1, members/2):
		return true, "more than half of the instances seem dead"
	}
	return false, ""
}
