package model

import (
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/ring"
)

const unregisterKey = "ingester.lifecycler.unregister_on_shutdown"

// writeStrategy returns the rule by which a process writes to ingesters of which some are not ACTIVE.
func (p *Process) writeStrategy() ring.Strategy {
	switch {
	case p.Report != nil: // older versions of tempod send none
		return ring.ZoneMajority
	case p.Product != "tempod" && p.Config.Value("distributor.extend_writes") == false:
		return ring.Unextended
	}
	return ring.Quorum
}

// staysLeaving reports whether the instance remains LEAVING for more than a moment when it stops. tempod uploads in that state.
func (i *Instance) staysLeaving() bool {
	return i.process != nil && (i.process.Product == "tempod" || i.process.Config.Value(unregisterKey) == false)
}

// extendsWrites reports whether the product's distributors can add a replica for each instance that is not ACTIVE.
func (r *Ring) extendsWrites() bool {
	return lastPart(r.Key) == "ring" && slices.Contains([]string{"tempod", "tempo", "cortex"}, r.knownProduct)
}

// lostWhileLeaving explains why writes would fail after a graceful stop, although they outlast a crash; "" if they would not.
func (c *stopCheck) lostWhileLeaving(down []string) string {
	leaving := c.ring.idsWhere(func(i *Instance) bool { return i.staysLeaving() && slices.Contains(down, i.ID) })
	if len(leaving) == 0 || !c.ring.extendsWrites() {
		return ""
	}
	remedy := "stop one at a time (rollout --by member)"
	if c.ring.knownProduct != "tempod" {
		remedy += ", or set distributor.extend_writes: false"
	}
	for _, possible := range c.possible {
		if q := QuorumOf(c.ring.Kind, possible.Down(down...).Leaving(leaving...), ring.Write, c.view.At); q != nil && !q.OK {
			return fmt.Sprintf("writes of %s of keys would fail while %s are LEAVING, because each enlarges the quorum: %s",
				percent(q.Without), JoinSome(leaving), remedy)
		}
	}
	return ""
}
