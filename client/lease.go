package client

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/leases"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// MaxLease is the longest duration of a lease.
const MaxLease = ringapi.MaxLeaseDuration

const (
	// Concurrent callers may see each other and both withdraw. They try again up to holdTries times, after a random
	// part of holdBackoff.
	holdTries   = 5
	holdBackoff = 500 * time.Millisecond
)

// ErrNoLeaseStore means that the cluster offers this caller no place for leases.
var ErrNoLeaseStore = leases.ErrNoStore

// LeaseRequest describes the lease that a caller wants.
type LeaseRequest struct {
	// Holder names the caller; "" is [DefaultHolder]. Leases of one holder count against each other as well.
	Holder   string
	Reason   string
	Duration time.Duration
}

func (req LeaseRequest) checkDuration() error {
	if req.Duration <= 0 || req.Duration > MaxLease {
		return model.Fail(model.CodeUsage, "lease", "", "the duration must be positive and at most %s", MaxLease)
	}
	return nil
}

// DefaultHolder returns USER@HOST.
func DefaultHolder() string { return leases.Holder("") }

// CheckLeaseStore checks the URL of a store of leases: etcd://HOST:PORT or consul://HOST:PORT, with "+https" after the
// scheme for TLS, and a path to separate clusters. "" is valid.
func CheckLeaseStore(store string) error { return leases.CheckURL(store) }

// Hold is a lease of this caller. It lasts until it expires or is released.
type Hold struct {
	held    *leases.Hold
	cluster *cluster.Reader
}

// Release ends the lease, even if ctx has ended.
func (h *Hold) Release(ctx context.Context) error { return h.held.Release(ctx) }

// Keep renews the lease until the returned function releases it. That function reports a failure to release it.
func (h *Hold) Keep(ctx context.Context) (release func() error) {
	return h.held.Keep(ctx, h.cluster.Snapshot)
}

// HoldStop is [model.CanStop] with a lease: after a yes, other callers count the instances as stopped. Of concurrent
// callers whose instances cannot stop together, at most one gets a yes. The hold is nil after a no.
func (c *Client) HoldStop(ctx context.Context, stop model.StopRequest, req LeaseRequest) (*model.StopResult, *Hold, error) {
	if err := req.checkDuration(); err != nil {
		return nil, nil, err
	}
	stop.Exclusive = true
	for try := 1; ; try++ {
		d, err := c.decideStop(ctx, stop)
		if err != nil || !d.result.OK {
			return d.result, nil, err
		}
		asked := model.StopRequest{Ring: stop.Ring, IDs: d.result.Asked, Exclusive: true, Uploads: stop.Uploads}
		result, h, err := c.holdAndCheck(ctx, d.views, asked, req)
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
	h, err := c.leases.Take(ctx, views, model.Lease{Instances: stop.IDs}, leases.Request(req))
	if err != nil {
		return nil, nil, err
	}
	stop.Leases, stop.OwnLease = h.All, h.Lease.ID
	d, err := c.decideStopOnce(ctx, stop)
	result := d.result
	if err == nil && !c.cfg.Now().Before(h.Lease.Expires) {
		err = leases.Refusal(errors.New("the lease has expired during the check; request a longer one"))
	}
	if err != nil || !result.OK {
		_ = h.Release(ctx) // otherwise it expires
		return result, nil, err
	}
	result.Held = new(h.Lease)
	return result, &Hold{h, c.cluster}, nil
}

// ReleaseStop ends the leases of a holder on the instances of a request and returns them. It refuses if only other
// holders have such leases, or if a lease has further instances.
func (c *Client) ReleaseStop(ctx context.Context, stop model.StopRequest, holder string) ([]model.Lease, error) {
	views, err := c.Views(ctx)
	if len(views) == 0 {
		return nil, err
	}
	store, err := c.leases.Usable(views)
	if err != nil {
		return nil, err
	}
	all, err := store.Apply(ctx, ringapi.NodeRequest{})
	if err != nil {
		return nil, leases.Refusal(err)
	}
	ids := stop.IDs // which may have left the ring
	if len(stop.Zones) > 0 {
		result, err := model.CanStop(views, stop)
		if err != nil {
			return nil, err
		}
		ids = result.Asked
	}
	own, err := leases.HeldOn(all, ids, leases.Holder(holder))
	if err != nil {
		return nil, err
	}
	for i, l := range own {
		if _, err := store.Apply(ctx, ringapi.NodeRequest{Release: l.ID}); err != nil {
			return own[:i], leases.Refusal(err)
		}
	}
	return own, nil
}
