package membership

import (
	"fmt"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// NotReadyError reports the rule that an instance or partition does not fulfil.
type NotReadyError struct {
	Ring string
	// Rule is the name of the rule: "registered", "active", "heartbeat", "same-address", "min-ready",
	// "partition-exists", "partition-owned".
	Rule   string
	Detail string
}

func (e *NotReadyError) Error() string {
	return fmt.Sprintf("ring %q: not ready by rule %q: %s", e.Ring, e.Rule, e.Detail)
}

// Ready returns nil if the instance can accept requests, otherwise a [NotReadyError].
func (i *Instance) Ready() error {
	m := i.state.Load()
	now := time.Now()
	rule, detail := readiness(*m, i.Ring(), now)
	if rule != "" {
		return &NotReadyError{Ring: i.cfg.Key, Rule: rule, Detail: detail}
	}
	return nil
}

// readiness returns the first rule that the instance does not fulfil. The health of other instances does not count.
func readiness(m instanceState, r *ring.Ring, now time.Time) (rule, detail string) {
	timeout := m.cfg.Lookup.HeartbeatTimeout
	switch {
	case m.phase == phaseNew:
		return "registered", "the instance is not in the ring yet"
	case m.phase != phaseActive:
		return "active", "the instance is " + m.phase.state().String()
	case timeout > 0 && now.Sub(time.Unix(m.heartbeat, 0)) > timeout:
		return "heartbeat", fmt.Sprintf("the last successful heartbeat is %s old, the timeout is %s",
			now.Sub(time.Unix(m.heartbeat, 0)).Truncate(time.Second), timeout)
	case now.Sub(m.activeSince) < m.cfg.MinReadyDuration:
		return "min-ready", fmt.Sprintf("active for %s of %s",
			now.Sub(m.activeSince).Truncate(time.Second), m.cfg.MinReadyDuration)
	}
	if mine, ok := r.InstanceByID(m.cfg.ID); !ok {
		return "registered", "the instance is not in the latest snapshot of the ring yet"
	} else if mine.Addr != m.cfg.Addr {
		return "same-address", fmt.Sprintf("the ring lists %s at %s, this process is %s: the id is used twice",
			m.cfg.ID, mine.Addr, m.cfg.Addr)
	}
	return "", ""
}
