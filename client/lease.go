package client

import (
	"context"
	cryptorand "crypto/rand"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/user"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/ringapi"
	"github.com/ringctl/ringctl/internal/clock"
	"github.com/ringctl/ringctl/internal/lease"
)

// MaxLease is the longest duration of a lease.
const MaxLease = lease.MaxDuration

const (
	// Concurrent callers may see each other and both withdraw. They try again up to holdTries times, after a random
	// part of holdBackoff.
	holdTries   = 5
	holdBackoff = 500 * time.Millisecond
	// renewInterval is the time between two renewals, which also reach the nodes that have restarted.
	renewInterval = 15 * time.Second
)

// ErrNoLeaseStore means that the cluster offers this caller no place for leases.
var ErrNoLeaseStore = errors.New("no lease can be taken")

// LeaseRequest describes the lease that a caller wants.
type LeaseRequest struct {
	// Holder names the caller; "" is [DefaultHolder]. Leases of one holder count against each other as well.
	Holder   string
	Reason   string
	Duration time.Duration
}

// DefaultHolder returns USER@HOST.
func DefaultHolder() string {
	name := "unknown"
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	host, _ := os.Hostname() // the name is only shown
	return name + "@" + host
}

func holderOrDefault(holder string) string {
	if holder = oneLine(holder); holder == "" {
		return DefaultHolder()
	}
	return holder
}

// Hold is a lease of this caller. It lasts until it expires or is released.
type Hold struct {
	client *Client
	store  leaseStore
	grant  ringapi.NodeRequest
}

// usableLeaseStore returns the store of leases, or why there is none.
func (c *Client) usableLeaseStore(views []*model.Snapshot) (leaseStore, error) {
	probes := views[0].Probes()
	ended := func(n model.Node) bool { return views[0].Failed()[n.Addr] == model.Refused }
	store := c.leaseStoreOf(slices.DeleteFunc(runningNodes(views), ended), probes)
	switch {
	case store == nil:
		return nil, leaseError(fmt.Errorf("%w: the cluster has no store with compare-and-swap", ErrNoLeaseStore))
	case probes.LeaseError != "" && !probes.LeasesRequired:
		return nil, leaseError(fmt.Errorf("%w: %s", ErrNoLeaseStore, probes.LeaseError))
	}
	return store, nil
}

func leaseError(err error) error {
	e := &model.Error{Code: model.CodeRefused, Op: "lease", Err: err}
	if errors.Is(err, ErrNoLeaseStore) {
		e.Hint = "give all callers the same --lease-store etcd://HOST:PORT or consul://HOST:PORT, or --kube with permission to get, create and update leases"
	}
	return e
}

// hold takes a lease on the subject of l. It returns all leases at that moment, including its own.
func (c *Client) hold(ctx context.Context, store leaseStore, l model.Lease, req LeaseRequest) (*Hold, []model.Lease, error) {
	l.ID, l.Holder, l.Reason = cryptorand.Text(), holderOrDefault(req.Holder), req.Reason
	l.Expires = c.cfg.Now().Add(req.Duration).UTC()
	h := &Hold{client: c, store: store, grant: ringapi.NodeRequest{Grant: &l, Seconds: req.Duration.Seconds()}}
	all, err := store.apply(ctx, h.grant)
	if err != nil {
		_ = h.Release(ctx) // from the nodes that have granted it; otherwise it expires
		return nil, nil, leaseError(err)
	}
	return h, all, nil
}

// Release ends the lease, even if ctx has ended.
func (h *Hold) Release(ctx context.Context) error {
	_, err := h.store.apply(context.WithoutCancel(ctx), ringapi.NodeRequest{Release: h.grant.Grant.ID})
	return err
}

// Keep renews the lease until the returned function releases it. That function reports a failure to release it.
func (h *Hold) Keep(ctx context.Context) (release func() error) {
	renewing, stop := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		for clock.Sleep(renewing, renewInterval) == nil {
			h.followNodes(renewing)
			_, _ = h.store.apply(ctx, h.grant) // the lease outlasts several attempts
		}
	})
	return func() error {
		stop()
		wg.Wait()
		h.followNodes(ctx)
		return h.Release(ctx)
	}
}

// followNodes updates the addresses of the nodes that grant the lease, because a restart may change them.
func (h *Hold) followNodes(ctx context.Context) {
	if _, ok := h.store.(nodeLeases); !ok {
		return
	}
	if s, err := h.client.Snapshot(ctx); err == nil {
		if store, ok := h.client.leaseStoreOf(runningNodes([]*model.Snapshot{s}), s.Probes()).(nodeLeases); ok {
			h.store = store
		}
	}
}

// HoldStop is [model.CanStop] with a lease: after a yes, other callers count the instances as stopped. Of concurrent
// callers whose instances cannot stop together, at most one gets a yes. The hold is nil after a no.
func (c *Client) HoldStop(ctx context.Context, stop model.StopRequest, req LeaseRequest) (*model.StopResult, *Hold, error) {
	if req.Duration <= 0 || req.Duration > MaxLease {
		return nil, nil, model.Fail(model.CodeUsage, "lease", "", "the duration must be positive and at most %s", MaxLease)
	}
	stop.Exclusive = true
	for try := 1; ; try++ {
		d, err := c.decideStop(ctx, stop)
		if err != nil || !d.result.OK {
			return d.result, nil, err
		}
		result, h, err := c.holdAndCheck(ctx, d.views, model.StopRequest{Ring: stop.Ring, IDs: d.result.Asked, Exclusive: true}, req)
		if err != nil || result.OK || try == holdTries {
			return result, h, err
		}
		if err := clock.Sleep(ctx, rand.N(time.Duration(try)*holdBackoff)); err != nil {
			return nil, nil, err
		}
	}
}

// holdAndCheck takes the lease first and decides afterwards, so that it sees each earlier caller: by its lease, or by
// the instances that it has stopped.
func (c *Client) holdAndCheck(ctx context.Context, views []*model.Snapshot, stop model.StopRequest, req LeaseRequest) (*model.StopResult, *Hold, error) {
	store, err := c.usableLeaseStore(views)
	if err != nil {
		return nil, nil, err
	}
	h, all, err := c.hold(ctx, store, model.Lease{Instances: stop.IDs}, req)
	if err != nil {
		return nil, nil, err
	}
	stop.Leases, stop.OwnLease = all, h.grant.Grant.ID
	d, err := c.decideStopOnce(ctx, stop)
	result := d.result
	if err == nil && !c.cfg.Now().Before(h.grant.Grant.Expires) {
		err = leaseError(errors.New("it has expired during the check; request a longer one"))
	}
	if err != nil || !result.OK {
		_ = h.Release(ctx) // otherwise it expires
		return result, nil, err
	}
	result.Held = new(*h.grant.Grant)
	return result, h, nil
}

// ReleaseStop ends the leases of a holder on the instances of a request and returns them. It refuses if only other
// holders have such leases, or if a lease has further instances.
func (c *Client) ReleaseStop(ctx context.Context, stop model.StopRequest, holder string) ([]model.Lease, error) {
	views, err := c.Views(ctx)
	if len(views) == 0 {
		return nil, err
	}
	store, err := c.usableLeaseStore(views)
	if err != nil {
		return nil, err
	}
	all, err := store.apply(ctx, ringapi.NodeRequest{})
	if err != nil {
		return nil, leaseError(err)
	}
	ids := stop.IDs // which may have left the ring
	if len(stop.Zones) > 0 {
		result, err := model.CanStop(views, stop)
		if err != nil {
			return nil, err
		}
		ids = result.Asked
	}
	own, err := leasesOn(all, ids, holderOrDefault(holder))
	if err != nil {
		return nil, err
	}
	for i, l := range own {
		if _, err := store.apply(ctx, ringapi.NodeRequest{Release: l.ID}); err != nil {
			return own[:i], leaseError(err)
		}
	}
	return own, nil
}

// leasesOn selects the leases of a holder on instances, without those of drains and jobs.
func leasesOn(all []model.Lease, ids []string, holder string) (own []model.Lease, err error) {
	for _, l := range all {
		further := slices.DeleteFunc(slices.Clone(l.Instances), func(id string) bool { return slices.Contains(ids, id) })
		switch {
		case l.Partition != "" || l.Job != "" || len(further) == len(l.Instances):
		case l.Holder != holder:
			err = model.Fail(model.CodeRefused, "release", "to release it anyway, pass that name as --holder", "the lease belongs to %s", l.Holder)
		case len(further) > 0:
			return nil, model.Fail(model.CodeRefused, "release", "name all its instances", "the lease also covers %s", model.JoinSome(further))
		default:
			own = append(own, l)
		}
	}
	if len(own) > 0 {
		return own, nil
	}
	return nil, err
}
