package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/gap"
	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/dedup"
	"github.com/ringctl/ringctl/engine/ring"
)

// checkView returns an error if the querier has planned a request with other rings than this replica knows.
func (r *Reconciler) checkView(q *query.Request) error {
	if q.View != 0 && q.View != r.cfg.View() || q.ViewTime != 0 && r.cfg.ViewTime != nil && q.ViewTime < r.cfg.ViewTime() {
		return gap.Gap{Code: gap.OtherView, Text: query.OtherView}
	}
	return nil
}

// check returns an error if spans may be missing for a request: a replica confirms if the request requires it, and otherwise only
// tells that it has lost its disk, or that the last copy of some spans may be out of reach.
func (r *Reconciler) check(ctx context.Context, q *query.Request) error {
	if q.Confirm {
		tokens, _ := q.Tokens()
		return r.Confirm(ctx, q.Tenant, tokens)
	}
	if err := r.checkDepartures(ctx); err != nil {
		return err
	}
	self, ok := r.cfg.Placement.Ring().InstanceByID(r.cfg.ID)
	if !ok || r.store.CompleteSince().Unix() <= self.RegisteredTimestamp {
		return nil
	}
	for id, behind := range r.notSyncedSinceLoss() {
		if behind {
			return fmt.Errorf("it has lost its disk and not yet copied the spans of %s", id)
		}
	}
	return nil
}

// Confirm returns nil when this replica has every span of a tenant that was acknowledged before the call, of the traces with
// these tokens (nil: all). Otherwise the error tells why it may have less.
func (r *Reconciler) Confirm(ctx context.Context, tenantID string, tokens []dedup.TokenRange) error {
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	since := r.cfg.Now()
	for {
		err := r.confirm(ctx, tenantID, tokens, since)
		if !errors.Is(err, errOwners) {
			if err != nil {
				r.m.unconfirmed.Inc()
			}
			return err
		}
		select { // gossip needs a moment to spread a change
		case <-ctx.Done():
			r.m.unconfirmed.Inc()
			return err
		case <-time.After(100 * time.Millisecond):
		}
		since = r.cfg.Now()
	}
}

// errOwners says that a change of the ring has not reached every replica.
var errOwners = errors.New("replicas do not yet agree on who owns which tokens")

// errUnreachable says that nothing was compared with a replica, because it does not answer.
var errUnreachable = errors.New("it cannot be reached")

// catchUp returns nil when this replica has all spans of a tenant that another one had at a time.
func (r *Reconciler) catchUp(ctx context.Context, l *link, since time.Time, tenantID string) error {
	err := r.refresh(ctx, l, since, 0, tenantID)
	switch {
	case err != nil && l.failed.Load():
		return errUnreachable
	case err != nil && ctx.Err() != nil && slices.Contains(r.Uncopied(), l.id):
		return gap.New(gap.Copying, "%v", err)
	case err == nil && l.disagree.Load():
		return errOwners
	}
	return err
}

// confirm counts a replica as equal only for a comparison since the given time. The flags of a link do not tell that: the
// exchanges of every second change them meanwhile.
func (r *Reconciler) confirm(ctx context.Context, tenantID string, tokens []dedup.TokenRange, since time.Time) error {
	links := r.reachable()
	errs := make([]error, len(links))
	var wg sync.WaitGroup
	for n, l := range links {
		switch {
		case l.failed.Load():
			errs[n] = errUnreachable
		case r.isCopying(l):
			errs[n] = errCopying
		default:
			wg.Go(func() { errs[n] = r.catchUp(ctx, l, since, tenantID) })
		}
	}
	wg.Wait()
	equal := map[string]bool{r.cfg.ID: true}
	for n, l := range links {
		switch {
		case errs[n] == nil:
			equal[l.id] = true
		case errors.Is(errs[n], errOwners):
			return errOwners
		case !errors.Is(errs[n], errUnreachable):
			return fmt.Errorf("it is still copying spans from %s: %w", l.id, errs[n])
		}
	}
	if len(equal) == 1 && len(r.cfg.Placement.Ring().Undrained().Instances()) > 1 {
		return errors.New("it reaches no other replica, so its view of the ring may be old")
	}
	if err := r.quorum(tenantID, tokens, equal); err != nil {
		return err
	}
	if err := r.checkFormerOwners(equal); err != nil {
		return err
	}
	return r.checkFormerQuorums(equal)
}

// quorum checks that no span can be on other replicas only: of every quorum that may have acknowledged a span, one member
// must be equal to this replica. After a replica has left, that holds once this one was equal to each of the others.
func (r *Reconciler) quorum(tenantID string, tokens []dedup.TokenRange, equal map[string]bool) error {
	current := r.cfg.Placement.Of(tenantID)
	behind := r.notSyncedSinceLoss()
	for keys, owners := range current.Ranges(ring.Write) {
		if !overlaps(tokens, keys) {
			continue
		}
		need := 1 - current.Need(len(owners)) // positive if the unequal owners are a quorum
		own := false
		for _, i := range owners {
			own = own || i.ID == r.cfg.ID
			switch {
			case equal[i.ID]:
			case behind[i.ID]:
				return fmt.Errorf("%s cannot be reached, and the replicas of these tokens have changed", i.ID)
			case i.State == ring.Active: // the others get no writes; checkFormerQuorums covers their earlier ones
				need++
			}
		}
		if !own {
			return fmt.Errorf("it does not own tokens %d to %d", keys.First, keys.Last)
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

// notSyncedSinceLoss returns the replicas whose spans this one has not copied since a replica left.
func (r *Reconciler) notSyncedSinceLoss() map[string]bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := map[string]bool{}
	if r.left.IsZero() || r.cfg.Now().Sub(r.left) > r.cfg.BlocksAfter {
		return out
	}
	for _, i := range r.ring.Undrained().Instances() {
		out[i.ID] = i.ID != r.cfg.ID && !r.links[i.ID].isCompleteAfter(r.left, r.leftEpoch)
	}
	return out
}
