package leases

import (
	"context"
	cryptorand "crypto/rand"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	// jobChange marks the lease of a caller whose turn it is to change the rings.
	jobChange = "change"
	// turnDuration is the time for which a caller that was killed holds up the others. A turn usually takes far less
	// than a second.
	turnDuration = 20 * time.Second
	// turnPatience is how long a caller waits for its turn. It outlasts the lease of one that was killed.
	turnPatience = 2 * turnDuration
	// turnPause is the longest pause between two attempts.
	turnPause = 300 * time.Millisecond
	// turnCallTimeout bounds a call to the store, so that a machine that is gone delays its own removal only briefly.
	turnCallTimeout = 2 * time.Second
)

// AwaitTurn waits until no other caller is changing the rings, and returns the function that ends the turn. During the
// turn, other callers count the instances as stopped, and get no lease to stop them.
//
// Where no lease can be taken, it returns at once. A cluster that has lost most of its nodes must remain repairable.
func (f *Finder) AwaitTurn(ctx context.Context, views []*model.Snapshot, instances []string,
	reason string) (end func(), _ error) {
	store, err := f.Usable(views)
	if err != nil {
		return func() {}, nil //nolint:nilerr // the change is made without a turn
	}
	own := model.Lease{ID: cryptorand.Text(), Holder: Holder(""), Reason: reason, Instances: instances, Job: jobChange}
	call := func(req ringapi.NodeRequest) ([]model.Lease, error) {
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), turnCallTimeout)
		defer cancel()
		return store.Apply(limited, req)
	}
	release := func() { _, _ = call(ringapi.NodeRequest{Release: own.ID}) } // otherwise it expires
	for start := time.Now(); ; {
		all, err := call(ringapi.NodeRequest{Grant: &own, Seconds: turnDuration.Seconds()})
		others := slices.DeleteFunc(all, func(l model.Lease) bool { return l.Job != jobChange || l.ID == own.ID })
		if err != nil || len(others) == 0 {
			return release, nil //nolint:nilerr // the change is made without a turn
		}
		// Callers that arrive together see each other. The one with the lowest ID keeps its lease, so one gets through.
		if slices.ContainsFunc(others, func(l model.Lease) bool { return l.ID < own.ID }) {
			release()
		}
		err = clock.Sleep(ctx, rand.N(turnPause))
		if err == nil && time.Since(start) > turnPatience {
			err = model.Fail(model.CodeRefused, reason, "repeat the command",
				"%s is still changing the rings: %s", others[0].Holder, others[0].Reason)
		}
		if err != nil {
			release()
			return nil, err
		}
	}
}

// withoutTurns removes the turns that name no instance. They last for a moment, and concern only [Finder.AwaitTurn].
func withoutTurns(all []model.Lease) []model.Lease {
	return slices.DeleteFunc(all, func(l model.Lease) bool { return l.Job == jobChange && len(l.Instances) == 0 })
}
