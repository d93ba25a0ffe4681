package distributor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A check places imaginary traces as an export would, and sends each of their replicas a push without a tenant. Such a
// push passes the connection, the address check and the state of the replica, and is then refused by the store. So it
// stores nothing, and a replica of any release understands it. The quorum is counted as for an export.

const (
	// checkedTokens is the number of imaginary traces in the ring of ingesters, apart from one for each ingester.
	checkedTokens = 512
	// tokenStep is the golden section of the ring. Spread-minimizing tokens lie on a regular grid, so steps of an even
	// fraction of the ring would all end at the same owners.
	tokenStep = 0x9e3779b9
	// reachedFor is the time for which a successful call spares a replica the next one of a check.
	reachedFor = 4 * time.Second
)

// contacts has what the latest calls have shown about the replicas that checks call.
type contacts struct {
	mu sync.RWMutex
	of map[callee]*contact // only a check changes the map
}

type contact struct {
	reached atomic.Int64 // when the last call has succeeded, in Unix ns; 0 after a failure

	// The mutex of contacts guards these. They describe the calls of checks since the last success.
	failures int
	err      error
}

// note records the outcome of a real push.
func (c *contacts) note(to callee, err error, at time.Time) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if known := c.of[to]; known != nil && err == nil {
		known.reached.Store(at.UnixNano())
	} else if known != nil {
		known.reached.Store(0)
	}
}

// CheckResult holds the result of checking that exports could be stored now.
type CheckResult struct {
	// Err is the first failure, and Public its text without the tenant.
	Err    error
	Public string
	// Degraded reports that the call to a replica has failed, with or without an effect on exports.
	Degraded bool
}

// Check finds out whether exports of some tenants could be stored now, without storing anything. Calls must not
// overlap.
func (d *Distributor) Check(ctx context.Context, tenantIDs []string) (r CheckResult) {
	var placed, all []*placement
	failed := map[string]error{} // by ring
	for _, id := range tenantIDs {
		l := d.deps.Limits(id)
		p, err := d.placeImaginary(ctx, id, d.path(l), l.Ingestion.TenantShardSize)
		if err != nil {
			failed[ringOf(d.path(l))] = err
		} else if p != nil {
			placed, all = append(placed, p), append(all, p)
		}
		if p != nil && l.Ingestion.TenantShardSize > 0 { // other tenants have other shards
			whole, _ := d.placeImaginary(ctx, id, d.path(l), 0) // these may well have a quorum if the ring has none
			all = append(all, whole)
		}
	}
	errs := d.callAll(ctx, all)
	for _, p := range placed {
		results, own := make(chan int32, len(p.replicas)), make([]error, len(p.replicas))
		for k, to := range p.replicas {
			own[k] = errs[callee{p.ring, to.ID}]
			results <- int32(k)
		}
		if _, err := newQuorumTracker(p).wait(results, own, tenant.Wildcard); err != nil {
			failed[p.ring] = err
		}
	}
	var paths []ringapi.Outcomes
	for _, name := range slices.Sorted(maps.Keys(failed)) {
		paths = append(paths, failedChecks(name, "", failed[name]))
		r.Err, r.Public = cmp.Or(r.Err, failed[name]), paths[0].Error
	}
	d.failedPaths.Store(&paths)
	r.Degraded = len(errs) > 0
	return r
}

// placeImaginary places traces all around a ring. On the Kafka path it checks the topic instead, and returns nil.
func (d *Distributor) placeImaginary(ctx context.Context, tenantID string, path Path, shard int) (*placement, error) {
	if path == Kafka {
		return nil, d.checkLog(ctx)
	}
	p := &placement{path: path, received: d.deps.Now(), tokens: d.checkedTokensOf(path)}
	p.ids, p.traces = make([]trace.ID, len(p.tokens)), make([]replicaSet, len(p.tokens))
	if path == Partitions {
		return p, d.placeInPartitions(p, tenantID, shard)
	}
	return p, d.placeInRing(p, tenantID, shard)
}

// checkedTokensOf returns keys that reach each partition or each ingester, and most combinations of ingesters.
func (d *Distributor) checkedTokensOf(path Path) (keys []uint32) {
	addOwner := func(tokens []uint32) {
		if len(tokens) > 0 {
			keys = append(keys, tokens[0]-1)
		}
	}
	if path == Partitions {
		if parts := d.deps.Partitions.Ring(); parts != nil {
			for _, p := range parts.Partitions() {
				addOwner(p.Tokens)
			}
		}
		return append(keys, 0) // a ring without partitions must fail too
	}
	for n := range uint32(checkedTokens) {
		keys = append(keys, n*tokenStep)
	}
	if ingesters := d.deps.Ingesters.Ring(); ingesters != nil {
		for _, i := range ingesters.Instances() {
			addOwner(i.Tokens)
		}
	}
	return keys
}

// errNoLeader is the public part of a failure of Kafka.
var errNoLeader = errors.New("the Kafka topic cannot be reached, or an ACTIVE partition has no leader")

func (d *Distributor) checkLog(ctx context.Context) error {
	parts := d.deps.Partitions.Ring()
	if parts == nil {
		return errNoRing
	}
	if _, err := parts.ActivePartitionForKey(0); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, d.cfg.PushTimeout)
	defer cancel()
	if err := d.deps.SpanLog.CheckLeaders(ctx, parts.IDs(partition.Active)); err != nil {
		return fmt.Errorf("%w: %w", errNoLeader, err)
	}
	return nil
}

// callAll calls the replicas of some placements, except those that were just reached, and returns the failures. It
// forgets all other replicas, because exports do not depend on them.
func (d *Distributor) callAll(ctx context.Context, all []*placement) map[callee]error {
	ctx, cancel := context.WithTimeout(ctx, d.cfg.PushTimeout)
	defer cancel()
	c, now, errs := &d.contacts, d.deps.Now(), map[callee]error{}
	var calls sync.WaitGroup
	c.mu.Lock()
	earlier := c.of
	c.of = map[callee]*contact{}
	for _, p := range all {
		for _, to := range p.replicas {
			key := callee{p.ring, to.ID}
			if c.of[key] != nil {
				continue
			}
			known := cmp.Or(earlier[key], new(contact))
			c.of[key] = known
			if now.Sub(time.Unix(0, known.reached.Load())).Abs() < reachedFor {
				known.failures = 0
				continue
			}
			calls.Go(func() {
				err := d.call(ctx, p.path, to)
				c.mu.Lock()
				defer c.mu.Unlock()
				if known.add(err, now, ctx.Err() != nil); err != nil {
					errs[key] = err
				}
			})
		}
	}
	c.mu.Unlock()
	calls.Wait()
	return errs
}

// add records the call of a check. A timeout needs no second call to be believed.
func (c *contact) add(err error, began time.Time, isLate bool) {
	if err == nil {
		c.failures = 0
		c.reached.Store(began.UnixNano())
		return
	}
	c.failures, c.err = c.failures+1, err
	if isLate {
		c.failures++
	}
	c.reached.Store(0)
}

// call returns nil if a push reaches the store of a replica. A missing tenant has no code of its own.
func (d *Distributor) call(ctx context.Context, path Path, to *ring.Instance) error {
	err := d.deps.Pusher.Push(ctx, path, to, "", nil, d.deps.Now(), nil)
	if err == nil || strings.HasSuffix(status.Convert(err).Message(), tenant.ErrMissing.Error()) {
		return nil
	}
	return err
}

// failedChecks describes a failure in the form in which ringctl weighs real requests.
func failedChecks(ringName, instance string, err error) ringapi.Outcomes {
	return ringapi.Outcomes{Ring: ringName, Instance: instance, Total: 2, Failed: 2, Error: publicError(err), Check: true}
}

// WithChecks adds to the result of [Distributor.Failures] the replicas that two checks in a row could not reach. With
// paths, it also adds the write paths on which the last check has failed.
func (d *Distributor) WithChecks(t *ringapi.Traffic, paths bool) *ringapi.Traffic {
	out := *cmp.Or(t, new(ringapi.Traffic))
	d.contacts.mu.RLock()
	for to, known := range d.contacts.of {
		if known.failures > 1 && known.reached.Load() == 0 {
			out.Calls = withFailure(out.Calls, failedChecks(to.ring, to.id, known.err))
		}
	}
	d.contacts.mu.RUnlock()
	if failed := d.failedPaths.Load(); paths && failed != nil {
		for _, o := range *failed {
			out.Paths = withFailure(out.Paths, o)
			o.Ring = ""
			out.Writes = withFailure([]ringapi.Outcomes{out.Writes}, o)[0]
		}
	}
	if t == nil && len(out.Calls)+len(out.Paths) == 0 {
		return nil
	}
	return &out
}

// withFailure adds the failure of a check to a sorted list, unless most real requests of that kind have failed too.
func withFailure(list []ringapi.Outcomes, o ringapi.Outcomes) []ringapi.Outcomes {
	at, found := slices.BinarySearchFunc(list, o, func(a, b ringapi.Outcomes) int {
		return cmp.Or(cmp.Compare(a.Ring, b.Ring), cmp.Compare(a.Instance, b.Instance))
	})
	if !found {
		return slices.Insert(list, at, o)
	}
	if seen := list[at]; seen.Failed < o.Failed || 2*seen.Failed < seen.Total {
		list[at] = o
	}
	return list
}
