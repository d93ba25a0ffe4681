package traceadmin

import (
	"context"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// Disks knows the disks that have left the cluster with spans.
type Disks interface {
	Absent() []ringapi.Absence
	Foreign() []ringapi.Absence
	Lost() []ringapi.Holder
	Forget(ctx context.Context, req ringapi.ForgetDisks) error
}

func lossOf(name string, h *ringapi.Holder, state string) traceapi.Loss {
	return traceapi.Loss{Instance: name, Ring: h.Ring, From: h.From, To: h.To, State: state}
}

// missedDisks returns the absent disks without which queries fail, and the disks of other installations that mark them.
func (a *API) missedDisks() (missed []ringapi.Absence) {
	if a.Disks == nil {
		return nil
	}
	for _, d := range a.Disks.Absent() {
		if d.Needed && !d.InRing && d.State == ringapi.HolderHolds {
			missed = append(missed, d)
		}
	}
	return append(missed, a.Disks.Foreign()...)
}

// lossesOfDisks returns the spans that absent disks withhold, and those that operators have given up.
func (a *API) lossesOfDisks() (losses []traceapi.Loss) {
	if a.Disks == nil {
		return nil
	}
	for _, d := range a.missedDisks() {
		losses = append(losses, lossOf(d.Name, &d.Holder, traceapi.LossAbsent))
	}
	return append(losses, a.givenUp()...)
}

// givenUp returns the spans that operators have given up. Some of them may be on other absent disks, which can still
// return.
func (a *API) givenUp() (losses []traceapi.Loss) {
	lost, away := a.Disks.Lost(), a.Disks.Absent()
	for _, d := range away {
		isListed := slices.ContainsFunc(lost, func(h ringapi.Holder) bool { return h.Disk == d.Disk })
		if d.State == ringapi.HolderForgotten && !isListed &&
			ringapi.HolderQuorum(&d.Holder, ringapi.AbsentHolders(away)) != nil {
			lost = append(lost, d.Holder)
		}
	}
	for _, h := range lost {
		losses = append(losses, lossOf(h.Instance, &h, traceapi.LossGivenUp))
	}
	return losses
}

// isGivenUp reports whether operators have given up a disk with a name, or of an instance with it.
func (a *API) isGivenUp(name string) bool {
	instance, _, _ := strings.Cut(name, "@")
	return a.Disks != nil && slices.ContainsFunc(a.givenUp(), func(l traceapi.Loss) bool { return l.Instance == instance })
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
