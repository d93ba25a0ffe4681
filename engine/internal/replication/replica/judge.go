package replica

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

var (
	// errOwners says that a change of the ring has not reached every replica.
	errOwners = errors.New("replicas do not yet agree on who owns which tokens")
	// errChanged says that the placement has changed during a confirmation.
	errChanged = errors.New("the owners of tokens have just changed")
	// errUnreachable says that nothing was compared with a replica, because it does not answer.
	errUnreachable = errors.New("it cannot be reached")
	// errNotOwner says that the querier has divided the tokens by another placement.
	errNotOwner = errors.New("it does not own tokens")
)

// confirmation is one attempt to show that this replica has all acknowledged spans of some tokens.
type confirmation struct {
	tenant string
	tokens []ring.TokenRange // nil for all
	wanted []ring.TokenRange // the same as a set
	epoch  int64             // before the first exchange began
	// mayDecline says that the querier can ask other owners, so that this replica need not copy many spans.
	mayDecline bool
	// results has an entry for each healthy replica. It is nil if this one has all spans of the tenant that the
	// other replica had when the query arrived.
	results map[string]error
}

// judge returns nil if the results of a confirmation show that this replica has all spans.
//
// The exchanges have copied the tokens that this replica owned when each of them began. The rules below check the
// tokens that it owns now. These are the same only if the epoch is, so that comes first.
//
// A span is then here unless all its copies are on replicas that are not equal to this one. The remaining rules exclude
// that for every placement under which it may have been acknowledged: the present one, an earlier ring or shard, and a
// weaker spread.
func (c *core) judge(f *confirmation, now time.Time) error {
	if f.epoch != c.epoch {
		return errChanged
	}
	equal := map[string]bool{c.id: true}
	for _, id := range slices.Sorted(maps.Keys(f.results)) {
		switch err := f.results[id]; {
		case err == nil:
			equal[id] = true
		case errors.Is(err, errOwners):
			return err
		case !errors.Is(err, errUnreachable):
			return fmt.Errorf("it is still copying spans from %s: %w", id, err)
		}
	}
	if len(equal) == 1 && len(c.placed.ring.Undrained().Instances()) > 1 {
		return errors.New("it reaches no other replica, so its view of the ring may be old")
	}
	if err := c.checkQuorums(f, equal, now); err != nil {
		return err
	}
	if err := c.checkFormerOwners(equal, now); err != nil {
		return err
	}
	if err := c.checkFormerQuorums(equal, now); err != nil {
		return err
	}
	if err := c.checkPartnersOfLeavers(equal, now); err != nil {
		return err
	}
	return c.checkThinSpans(equal)
}

// checkQuorums checks that no span can be on other replicas only: of every quorum that may have acknowledged a span,
// one member must be equal to this replica. After a replica has left, that holds once this one was equal to each of the
// others.
func (c *core) checkQuorums(f *confirmation, equal map[string]bool, now time.Time) error {
	current, behind := c.placed.of(f.tenant), c.mayHaveLastCopies(equal, now)
	for keys, owners := range rangesWith(current, f.tokens) {
		need := 1 - current.Need(len(owners)) // positive if the unequal owners are a quorum
		own := false
		for _, i := range owners {
			own = own || i.ID == c.id
			switch {
			case equal[i.ID]:
			case behind[i.ID]:
				return fmt.Errorf("%s cannot be reached, and the replicas of these tokens have changed", i.ID)
			case i.State == ring.Active: // the others get no writes; checkFormerQuorums covers their earlier ones
				need++
			}
		}
		if !own {
			return fmt.Errorf("%w %d to %d with replication_factor %d and tenant_shard_size %d", errNotOwner,
				keys.First, keys.Last, current.Config().ReplicationFactor, c.placed.shardSize(f.tenant))
		}
		if need > 0 {
			return fmt.Errorf("%s cannot be reached", unequal(owners, equal))
		}
	}
	return nil
}

func unequal(owners []*ring.Instance, equal map[string]bool) string {
	var ids []string
	for _, i := range owners {
		if !equal[i.ID] {
			ids = append(ids, i.ID)
		}
	}
	return strings.Join(ids, ", ")
}

// checkOwnLoss returns an error until this replica has copied from all others since it has lost its disk. From then on
// it is a replica like any other, so it must not count as failed again when another one leaves or loses its disk.
func (c *core) checkOwnLoss(lostAt, now time.Time) error {
	if now.Sub(lostAt) > c.blocksAfter {
		return nil
	}
	for i := range c.others {
		if !c.links[i.ID].isCaughtUpAfter(lostAt, 0) {
			return fmt.Errorf("it has lost its disk and not yet copied the spans of %s", i.ID)
		}
	}
	return nil
}

// mayHaveLastCopies returns the replicas that may have the last copy of a span which this one lacks, because the other
// member of its quorum has left. In a rollout that is no replica of the zone that restarts.
func (c *core) mayHaveLastCopies(equal map[string]bool, now time.Time) map[string]bool {
	out, losses := map[string]bool{}, c.losses(equal, now)
	for i := range c.others {
		out[i.ID] = !equal[i.ID] && slices.ContainsFunc(losses, func(g leaving) bool { return c.mayHaveLastCopy(i, g) })
	}
	return out
}

// mayHaveLastCopy reports whether another replica may have had a span together with a loss, and has not been copied
// from since.
func (c *core) mayHaveLastCopy(i *ring.Instance, g leaving) bool {
	return g.mayHaveSharedWith(i, c.placed.ring.Config()) && !c.links[i.ID].isCaughtUpAfter(g.at, g.epoch)
}

// checkPartnersOfLeavers returns an error if a replica that is not equal to this one may have been a quorum with one
// that has left the ring. checkQuorums covers only the present owners, but any replica may have been an owner earlier,
// for example while it stood in for a restarting one.
func (c *core) checkPartnersOfLeavers(equal map[string]bool, now time.Time) error {
	for _, g := range c.losses(equal, now) {
		for i := range c.others {
			if g.id != "" && !equal[i.ID] && c.mayHaveLastCopy(i, g) {
				return fmt.Errorf("%s cannot be reached, and may have the last copy of spans of %s, which has left", i.ID, g.id)
			}
		}
	}
	return nil
}

// checkFormerOwners returns an error if spans of moved keys may be only on a replica that cannot be reached.
func (c *core) checkFormerOwners(equal map[string]bool, now time.Time) error {
	if c.moved.IsZero() || now.Sub(c.moved) > c.blocksAfter {
		return nil
	}
	for i := range c.others {
		if l := c.links[i.ID]; !equal[i.ID] && (l == nil || l.debt.paid < l.debt.lastMove) {
			return fmt.Errorf("%s cannot be reached, and keys have moved since its spans were copied", i.ID)
		}
	}
	return nil
}

// checkFormerQuorums returns an error if the replicas that are not equal to this one may be a whole quorum of an
// earlier ring or of another shard. Any of them may have been owners together. Distributors use an old ring until its
// heartbeats expire, and old overrides for any length of time.
func (c *core) checkFormerQuorums(equal map[string]bool, now time.Time) error {
	cfg := c.placed.ring.Config()
	reason := "before the owners changed"
	if c.disputed.After(c.changed) {
		reason = "by another tenant_shard_size"
	}
	if now.Sub(later(c.changed, c.disputed)) > cfg.HeartbeatTimeout+c.blocksAfter {
		return nil
	}
	var ids []string
	members, zones := 0, map[string]bool{} // a quorum has one member in a zone
	for i := range c.others {
		if equal[i.ID] {
			continue
		}
		ids = append(ids, i.ID)
		if !cfg.ZoneAwareness || i.Zone == "" || !zones[i.Zone] {
			members++
		}
		zones[i.Zone] = true
	}
	if members < c.placed.ring.Need(cfg.ReplicationFactor) {
		return nil
	}
	return fmt.Errorf("%s cannot be reached, and may have stored spans %s", strings.Join(ids, ", "), reason)
}

// checkThinSpans returns an error if the replicas that are not equal to this one may have all copies of a thin span.
func (c *core) checkThinSpans(equal map[string]bool) error {
	var ids []string
	for i := range c.others {
		if !equal[i.ID] {
			ids = append(ids, i.ID)
		}
	}
	if c.thin.copies == 0 || len(ids) < c.thin.copies {
		return nil
	}
	return fmt.Errorf("%s cannot be reached, and may have all copies of spans that were stored with a lower "+
		"replication_factor or without zones", strings.Join(ids, ", "))
}
