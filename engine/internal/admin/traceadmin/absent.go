package traceadmin

import (
	"context"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// Disks knows the disks that have left the cluster with spans.
type Disks interface {
	Absent() []ringapi.Absence
	Lost() []ringapi.Holder
	Forget(ctx context.Context, req ringapi.ForgetDisks) error
}

func lossOf(name string, h *ringapi.Holder, state string) traceapi.Loss {
	return traceapi.Loss{Instance: name, Ring: h.Ring, From: h.From, To: h.To, State: state}
}

// missedDisks returns the absent disks without which queries fail.
func (a *API) missedDisks() (missed []ringapi.Absence) {
	if a.Disks == nil {
		return nil
	}
	for _, d := range a.Disks.Absent() {
		if d.Needed && !d.InRing && d.State == ringapi.HolderHolds {
			missed = append(missed, d)
		}
	}
	return missed
}

// lossesOfDisks returns the spans that absent disks withhold, and those that operators have given up.
func (a *API) lossesOfDisks() (losses []traceapi.Loss) {
	if a.Disks == nil {
		return nil
	}
	for _, d := range a.missedDisks() {
		losses = append(losses, lossOf(d.Name, &d.Holder, traceapi.LossAbsent))
	}
	for _, h := range a.Disks.Lost() {
		losses = append(losses, lossOf(h.Instance, &h, traceapi.LossGivenUp))
	}
	return losses
}

// giveUpDisks forgets the absent disks that have a name, or whose instance has it.
func (a *API) giveUpDisks(ctx context.Context, name string) (losses []traceapi.Loss, _ error) {
	var disks []ringapi.Absence
	for _, d := range a.missedDisks() {
		if d.Name == name || d.Instance == name {
			disks, losses = append(disks, d), append(losses, lossOf(d.Name, &d.Holder, traceapi.LossGivenUp))
		}
	}
	if len(disks) == 0 {
		return nil, nil
	}
	return losses, a.Disks.Forget(ctx, ringapi.GiveUp(disks))
}
