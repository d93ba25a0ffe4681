package traceadmin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// Replica is an ingester or live-store.
type Replica struct {
	Ring, ID string
	Role     peerpb.Role
	Addr     string // "" for the owner of a partition that has left its ring
}

// String names the replica.
func (r Replica) String() string { return r.Ring + " " + r.ID }

// Replicas reaches the disks of the cluster.
type Replicas interface {
	// All lists the replicas that the rings know, also those that are down.
	All() []Replica
	Inspect(ctx context.Context, r Replica, req *peerpb.InspectRequest) (*peerpb.InspectResponse, error)
}

const (
	inspectTimeout     = 10 * time.Second
	concurrentInspects = 16
)

// inspection is the response of a replica, or the reason why it has none.
type inspection struct {
	Replica
	response *peerpb.InspectResponse
	err      error
}

func (i *inspection) failure() string {
	return fmt.Sprintf("%s cannot be asked: %s", i.Replica, status.Convert(i.err).Message())
}

// inspect sends a request to some replicas.
func (a *API) inspect(ctx context.Context, replicas []Replica, req *peerpb.InspectRequest) []inspection {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	out := make([]inspection, len(replicas))
	var group errgroup.Group
	group.SetLimit(concurrentInspects)
	for n, r := range replicas {
		group.Go(func() error {
			i := inspection{Replica: r, err: errors.New("it is not in its ring")}
			if r.Addr != "" {
				i.response, i.err = a.Replicas.Inspect(ctx, r, &peerpb.InspectRequest{
					Role: r.Role, Tenant: req.GetTenant(), TraceIds: req.GetTraceIds(), AcceptLoss: req.GetAcceptLoss(),
					ListTimes: req.GetListTimes()})
			}
			out[n] = i
			return nil
		})
	}
	_ = group.Wait() // the errors are in out
	return out
}

// heldTraces returns a test for the traces that a replica may still have, and names those replicas. One that cannot be
// asked may have any trace.
func (a *API) heldTraces(ctx context.Context, tenantID string, ids []trace.ID) (func(trace.ID) bool, []string) {
	var by []string
	req, held := &peerpb.InspectRequest{Tenant: tenantID}, map[string]bool{}
	for _, id := range ids {
		req.TraceIds = append(req.TraceIds, id[:]...)
	}
	replicas := a.Replicas.All()
	isUnknown := len(replicas) == 0
	if isUnknown {
		by = append(by, "the rings have no replicas yet")
	}
	for _, i := range a.inspect(ctx, replicas, req) {
		switch {
		case i.err != nil:
			isUnknown, by = true, append(by, i.failure())
		case len(i.response.GetHeld()) > 0:
			by = append(by, i.String())
		}
		for id := range slices.Chunk(i.response.GetHeld(), len(trace.ID{})) {
			held[string(id)] = true
		}
	}
	return func(id trace.ID) bool { return isUnknown || held[string(id[:])] }, by
}

func lossesOf(inspections []inspection) traceapi.LossList {
	list := traceapi.LossList{Losses: []traceapi.Loss{}}
	for _, i := range inspections {
		if i.err != nil {
			list.Missing = append(list.Missing, i.failure())
		} else if l := i.response.GetLoss(); l != nil {
			list.Losses = append(list.Losses, traceapi.Loss{Instance: i.ID, Ring: i.Ring, Bytes: l.GetBytes(),
				From: time.Unix(l.GetFrom(), 0).UTC(), To: time.Unix(l.GetTo(), 0).UTC()})
		}
	}
	return list
}

func (a *API) listLosses(r *http.Request, _ caller) (any, error) {
	list := lossesOf(a.inspect(r.Context(), a.Replicas.All(), &peerpb.InspectRequest{}))
	list.Losses = append(list.Losses, a.lossesOfDisks()...)
	return list, nil
}

// acceptLosses ends the marking of results for the losses of one instance, and returns them.
func (a *API) acceptLosses(r *http.Request, c caller) (any, error) {
	var req traceapi.AcceptRequest
	if err := decode(r, &req); err != nil {
		return nil, err
	}
	if err := checkReason(req.Reason, true); err != nil {
		return nil, err
	}
	ctx, id := r.Context(), r.PathValue("instance")
	replicas := slices.DeleteFunc(a.Replicas.All(), func(r Replica) bool { return r.ID != id })
	record := ringapi.Audit{Actor: c.actor, Remote: c.remote, Action: ringapi.ActionAcceptLoss, Subject: id,
		Reason: req.Reason}
	var list traceapi.LossList
	err := a.Guard.Audit(ctx, record, func(rec *ringapi.Audit) error {
		list = lossesOf(a.inspect(ctx, replicas, &peerpb.InspectRequest{AcceptLoss: true}))
		for _, l := range list.Losses {
			rec.After += fmt.Sprintf("%s lost %d bytes from %s to %s; ", l.Ring, l.Bytes,
				l.From.Format(time.RFC3339), l.To.Format(time.RFC3339))
		}
		givenUp, err := a.giveUpDisks(ctx, id)
		for _, l := range givenUp {
			rec.After += fmt.Sprintf("%s %s is given up with spans from %s to %s; ", l.Ring, l.Instance,
				l.From.Format(time.RFC3339), l.To.Format(time.RFC3339))
		}
		switch list.Losses = append(list.Losses, givenUp...); {
		case err != nil:
			return unavailable(err)
		case len(list.Losses) > 0:
			return nil
		case len(list.Missing) > 0:
			return unavailable(errors.New(list.Missing[0]))
		case len(replicas) > 0 || a.isGivenUp(id): // repeating a change succeeds
			rec.After = "nothing was left to give up"
			return nil
		}
		return &ringapi.Error{Code: ringapi.CodeNotFound, Message: fmt.Sprintf("no replica %q has lost spans", id),
			Hint: "list the losses with: ringctl traces losses"}
	})
	return list, err
}
