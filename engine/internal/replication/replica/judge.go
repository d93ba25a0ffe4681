package replica

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/support/tokenset"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/humanize"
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
	wanted []ring.TokenRange
	epoch  int64 // before the first exchange began
	// mayDecline says that the querier can ask other owners, so that this replica need not copy many spans.
	mayDecline bool
	// needsAll says that the querier cannot do without a replica that is only slow.
	needsAll bool
	// results has an entry for each healthy replica. It is nil if this one has all spans of the tenant that the
	// other replica had when the query arrived.
	results map[string]error
	// heard has the disks of the replicas whose result is nil, and the own one. It is set by judge.
	heard []uint64
}

// judge returns nil if the results of a confirmation show that this replica has all spans.
//
// The exchanges have copied the tokens that this replica owned when each of them began. The rules below check the
// tokens that it owns now. These are the same only if the epoch is, so that comes first.
//
// A span is then here unless all its copies are on disks that this replica has not heard. It applies that rule to the
// members of its ring, to know when it may stop waiting. The querier applies it again to all disks that are on record.
func (c *core) judge(f *confirmation, disk uint64) error {
	if f.epoch != c.epoch {
		return errChanged
	}
	for _, id := range slices.Sorted(maps.Keys(f.results)) {
		switch err := f.results[id]; {
		case err == nil, errors.Is(err, errUnreachable):
		case errors.Is(err, errOwners):
			return err
		default:
			return fmt.Errorf("it is still copying spans from %s: %w", id, err)
		}
	}
	if foreign := tokenset.Subtract(f.wanted, c.share.of(f.tenant)); len(foreign) > 0 {
		return fmt.Errorf("%w %d to %d with replication_factor %d and tenant_shard_size %d", errNotOwner,
			foreign[0].First, foreign[0].Last, c.placed.ring.Config().ReplicationFactor, c.placed.shardSize(f.tenant))
	}
	f.heard = nil
	if self, ok := c.placed.ring.InstanceByID(c.id); ok {
		f.heard = append(f.heard, cmp.Or(disk, ringapi.MarkOf(self)))
	}
	var unheard []ringapi.Holder
	for i := range c.others {
		if err, asked := f.results[i.ID]; asked && err == nil && c.links[i.ID] != nil {
			f.heard = append(f.heard, cmp.Or(c.links[i.ID].process.disk, ringapi.MarkOf(i)))
		} else if i.State == ring.Active {
			unheard = append(unheard, ringapi.PresumedHolder("", 0, i, ringapi.SpreadIn(c.placed.ring)))
		}
	}
	var ids []string
	for n := range unheard {
		if ringapi.HolderIsNeeded(&unheard[n], unheard) {
			ids = append(ids, unheard[n].Instance)
		}
	}
	if len(ids) > 0 {
		return fmt.Errorf("%s cannot be reached", humanize.List(ids, 5))
	}
	return nil
}
