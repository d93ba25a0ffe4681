package leases

import (
	"cmp"
	"context"
	cryptorand "crypto/rand"
	"os"
	"os/user"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// renewInterval is the time between two renewals, which also reach the nodes that have restarted.
	renewInterval = 15 * time.Second
	// RenewedDuration is the default duration of a lease that is renewed. It outlasts several failed renewals.
	RenewedDuration = 4 * renewInterval
)

// Request describes the lease that a caller wants.
type Request struct {
	Holder   string
	Reason   string
	Duration time.Duration
}

// Holder returns the printable name of a caller; USER@HOST for "".
func Holder(name string) string {
	if name = transport.OneLine(name); name != "" {
		return name
	}
	name = "unknown"
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	host, _ := os.Hostname() // the name is only shown
	return name + "@" + host
}

// Hold is a lease of this caller. It lasts until it expires or is released.
type Hold struct {
	Lease model.Lease
	// All are the leases at the moment of the grant, including this one.
	All []model.Lease

	finder   *Finder
	store    Store
	duration time.Duration
}

// Take takes a lease on the subject of l, in the store of the cluster that the views show.
func (f *Finder) Take(ctx context.Context, views []*model.Snapshot, l model.Lease, req Request) (*Hold, error) {
	store, err := f.Usable(views)
	if err != nil {
		return nil, err
	}
	l.ID, l.Holder, l.Reason = cryptorand.Text(), Holder(req.Holder), req.Reason
	l.Expires = f.Net.Now().Add(req.Duration).UTC()
	h := &Hold{Lease: l, finder: f, store: store, duration: req.Duration}
	h.All, err = h.grant(ctx)
	if err != nil {
		_ = h.Release(ctx) // from the nodes that have granted it; otherwise it expires
		return nil, Refusal(err)
	}
	return h, nil
}

// Renew gives an existing lease a new duration. If that fails, the lease remains as it was.
func (f *Finder) Renew(ctx context.Context, store Store, l model.Lease, req Request) (_ *Hold, err error) {
	l.Reason, l.Expires = cmp.Or(req.Reason, l.Reason), f.Net.Now().Add(req.Duration).UTC()
	h := &Hold{Lease: l, finder: f, store: store, duration: req.Duration}
	h.All, err = h.grant(ctx)
	if err != nil {
		return nil, Refusal(err)
	}
	return h, nil
}

func (h *Hold) grant(ctx context.Context) ([]model.Lease, error) {
	all, err := h.store.Apply(ctx, ringapi.NodeRequest{Grant: &h.Lease, Seconds: h.duration.Seconds()})
	return withoutTurns(all), err
}

// SnapshotFunc reads the current state of the cluster.
type SnapshotFunc func(context.Context) (*model.Snapshot, error)

// Release ends the lease, even if ctx has ended.
func (h *Hold) Release(ctx context.Context) error {
	_, err := h.store.Apply(context.WithoutCancel(ctx), ringapi.NodeRequest{Release: h.Lease.ID})
	return err
}

// Keep renews the lease until the returned function releases it. That function reports a failure to release it.
func (h *Hold) Keep(ctx context.Context, read SnapshotFunc) (release func() error) {
	renewing, stop := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		for clock.Sleep(renewing, renewInterval) == nil {
			h.followNodes(renewing, read)
			_, _ = h.grant(ctx) // the lease outlasts several attempts
		}
	})
	return func() error {
		stop()
		wg.Wait()
		h.followNodes(ctx, read)
		return h.Release(ctx)
	}
}

// followNodes updates the addresses of the nodes that grant the lease, because a restart may change them.
func (h *Hold) followNodes(ctx context.Context, read SnapshotFunc) {
	if _, ok := h.store.(nodeLeases); !ok {
		return
	}
	if s, err := read(ctx); err == nil {
		if store, ok := h.finder.storeOf(source.RunningNodes([]*model.Snapshot{s}), s.Probes()).(nodeLeases); ok {
			h.store = store
		}
	}
}

// HeldOn selects the leases of a holder on instances, without those of drains and jobs.
func HeldOn(all []model.Lease, ids []string, holder string) (own []model.Lease, err error) {
	for _, l := range all {
		further := slices.DeleteFunc(slices.Clone(l.Instances), func(id string) bool {
			return slices.Contains(ids, id)
		})
		switch {
		case l.Partition != "" || l.Job != "" || len(further) == len(l.Instances):
		case l.Holder != holder:
			err = model.Fail(model.CodeRefused, "release", "to release it anyway, pass that name as --holder",
				"the lease belongs to %s", l.Holder)
		case len(further) > 0:
			return nil, model.Fail(model.CodeRefused, "release", "name all its instances",
				"the lease also covers %s", model.JoinSome(further))
		default:
			own = append(own, l)
		}
	}
	if len(own) > 0 {
		return own, nil
	}
	return nil, err
}
