package stop

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/product"
)

// Next returns the unit with the state to store, and the step that follows once it is stored.
func Next(u Unit) (Unit, Step) {
	if u.Mode == Off {
		return u, Step{}
	}
	u.State = slices.Clone(u.State)
	step := u.next()
	for i := range u.State {
		if step.Action == Stop || (step.Action == Wait && u.By != Requester) {
			u.State[i].Waits = step.Waits
		}
	}
	return u, step
}

// After returns the unit with the result of its last step.
func (u Unit) After(r Result) Unit {
	u.results, u.State = append(slices.Clip(u.results), r), slices.Clone(u.State)
	switch i := index(u.State, r.Handover); {
	case r.Action == Drain:
		u.State[i] = AfterDrain(r.Handover, r.Done)
	case r.Action == Undo:
		u.State[i] = r.Handover
		if !r.Stuck { // after an error, the request may still be on its way
			u.State[i].Asked = time.Time{}
		}
	}
	return u
}

// AfterDrain returns a handover with its stage after a step of its drain.
func AfterDrain(h model.Handover, done bool) model.Handover {
	h.Stage = model.HandoverDraining
	if done {
		h.Stage, h.Waits = model.HandoverDrained, ""
	}
	return h
}

// NeedsRestart returns a handover that cannot be undone, because only a new process takes its work up again.
func NeedsRestart(h model.Handover) model.Handover {
	h.Stage = model.HandoverExiting
	return h
}

// ExitStage returns the stage that a handover has when its stop is approved.
func ExitStage(h model.Handover) model.HandoverStage {
	if exit := product.Named(h.Product).Ring(h.Ring).Exit; h.Flush && exit != nil && exit.Shutdown != "" {
		return model.HandoverExiting
	}
	return model.HandoverPrepared
}

func (u *Unit) next() Step {
	final := len(u.State) > 0 && u.State[0].Final
	switch {
	case u.Process >= Gone:
		return u.afterStop()
	case u.Process == Stopping:
		for i := range u.State {
			if h := &u.State[i]; !approved(*h) { // it was deleted past the guard, and its gap begins
				h.Stage, h.Until = model.HandoverPrepared, time.Time{}
			}
		}
		return wait("its process shuts down")
	case u.Process == Dead && u.By == Requester:
		return Step{Action: Stop}
	case u.at(model.HandoverExiting):
		return u.exit()
	case u.at(model.HandoverUndoing):
		return u.undo()
	case len(u.State) == 0, final && u.Want == Leave:
	case u.at(model.HandoverDrained) && u.pending(u.State[0]):
		return stuck(u.State[0].Waits) // of its failed shutdown
	case slices.ContainsFunc(u.State, u.pending):
		// Kubernetes may still act on the approval, so neither the record nor the preparation may go.
		if final || u.Want != Restart {
			return wait("a stop that was allowed may still happen")
		}
	case final:
		return u.undo()
	default:
		u.State = nil // its preparation stays: on a disk that ends with its pod, any later stop needs that too
	}
	if u.Want == Stay {
		return Step{}
	}
	return u.approach()
}

// approach leads up to the approval of a stop.
func (u *Unit) approach() Step {
	work := slices.Clone(u.Plan)
	if u.Want == Leave {
		u.State = append(u.State, slices.DeleteFunc(work, func(h model.Handover) bool { return index(u.State, h) >= 0 })...)
		work = u.State
	}
	turn := u.turn()
	switch {
	case u.Process == Down:
		return stuck("its process does not serve, and only that can upload the recent data on its disk")
	case u.Obstacle != "":
		return stuck(u.Obstacle)
	case turn.Action == Drain, u.Process == Dead && turn.Action != Idle:
		return turn
	case u.Process == Dead:
		return Step{Action: Stop}
	}
	for _, h := range work {
		if h.Flush && !shutsDown(h) && (turn.Action == Idle || !u.Told) {
			if step, done := u.need(Prepare, h); !done {
				return step
			}
		}
	}
	if turn.Action != Idle {
		return turn
	}
	if step, done := u.need(Hold, model.Handover{}); !done {
		return step
	}
	for i := range work {
		h, asked := &work[i], u.Now
		// A new time makes the compare-and-swap of a concurrent undo fail. A recent one keeps an undo from starting.
		if k := index(u.State, *h); k >= 0 && u.Now.Sub(u.State[k].Asked) < PassLimit {
			asked = u.State[k].Asked
		}
		if shutsDown(*h) {
			asked = time.Time{} // exit claims the request
		}
		h.Stage, h.Asked, h.Until = ExitStage(*h), asked, time.Time{}
	}
	u.State = work
	if u.at(model.HandoverExiting) {
		return u.exit()
	}
	return Step{Action: Stop}
}

// turn returns what comes before the judgement of a stop: a drain or a wait. It is idle if nothing does.
func (u *Unit) turn() (step Step) {
	switch i := slices.IndexFunc(u.State, func(h model.Handover) bool { return u.pending(h) && !approved(h) }); {
	case i >= 0:
		return stuck(u.State[i].Waits) // of its failed shutdown
	case u.Mode == Paused:
		return stuck("the guard is paused; ringctl guard resume continues")
	case u.By == Later:
		return wait("its turn has not come yet")
	case u.Behind != "":
		return wait(u.Behind)
	}
	for _, h := range u.State {
		r, did := u.result(Drain, h)
		waits := wait(r.Waits)
		switch first := Follows(h, u.All); {
		case !h.Final || approved(h) || u.Process == Dead:
			continue
		case u.By == Requester: // a drain takes longer than a request may
			waits = wait(strings.TrimSuffix("its StatefulSet was scaled down; the guard drains it, and then deletes it: "+
				h.Waits, ": "))
		case first != "":
			waits = wait(first)
		case !did:
			return Step{Action: Drain, Handover: h}
		case !r.Done:
			waits.Stuck = r.Stuck
		case h.Partitions != "" && r.Handover.Stage != model.HandoverDrained:
			// Helm changes one StatefulSet after the other, so an owner may seem to be the only one that leaves its
			// partition. Two passes must therefore find it drained.
			waits = wait("it is drained")
		default:
			continue
		}
		step = cmp.Or(step, waits)
	}
	return step
}

// Follows describes the handover that has to end before one may drain; "" if there is none. Instances with a gap leave
// one after the other, because each takes copies along that queries cannot replace yet.
func Follows(h model.Handover, all []model.Handover) string {
	for _, other := range all {
		if other.ID == h.ID {
			break
		}
		if other.Final && other.Ring == h.Ring && other.Gap > 0 {
			return "it follows " + other.ID
		}
	}
	return ""
}

// exit leads through an upload that runs before the signal. Asked is the claim on the request for it: only the caller
// that has stored that time sends one, because two that overlap can cancel the upload.
func (u *Unit) exit() Step {
	for i := range u.State {
		switch h := &u.State[i]; {
		case !shutsDown(*h) || !slices.Contains(u.Writable, h.ID) || u.Now.Sub(h.Asked) < model.ShutdownRetry:
		case h.Asked.IsZero() || u.Process != Serving:
			h.Asked = u.Now
			return Step{Action: Shutdown, Handover: *h}
		default: // The request has failed, or the process has restarted. Other stops get a turn before the next attempt.
			reason := "it serves although it was told to shut down, so that is tried again later (" + h.Waits + ")"
			for k := range u.State {
				u.State[k].Stage, u.State[k].Asked, u.State[k].Waits = model.HandoverDrained, u.Now, reason
			}
			return stuck(reason)
		}
	}
	uploading := wait(strings.Join(append([]string{"it is uploading its data, and stops afterwards"}, u.Costs()...), "; "))
	for i, h := range u.State {
		switch r, asked := u.result(Shutdown, h); {
		case asked:
			u.State[i].Waits = cmp.Or(r.Waits, uploading.Waits)
			return Step{Action: Wait, Waits: u.State[i].Waits, Stuck: r.Stuck}
		case shutsDown(h) && slices.Contains(u.Writable, h.ID):
			return wait(cmp.Or(h.Waits, uploading.Waits))
		case shutsDown(h) && u.Liveness > 0 && u.Now.Sub(h.Asked) >= u.Liveness:
			// A process that the kubelet ends looks like one that has finished its upload.
			return stuck("its liveness probe on /ready restarts it before its upload is confirmed; remove that probe")
		}
		if step, done := u.need(Verify, h); !done {
			step.Waits = cmp.Or(step.Waits, uploading.Waits)
			return step
		}
	}
	if step, done := u.need(Hold, model.Handover{}); !done && u.Process == Serving { // see NeedsRestart
		return step
	}
	return Step{Action: Stop}
}

// undo takes a scale-down back. Two late requests could do harm, and the record outlasts both. That of a drain would
// leave the instance without work, so the undo is repeated until Until. That of an undo would cancel the preparation of
// a later stop, so only the caller that has stored Asked sends one, and no stop is approved while the record exists.
func (u *Unit) undo() Step {
	step, over := wait("the replicas have returned, so its scale-down is undone"), true
	for i := range u.State {
		h := &u.State[i]
		switch r, did := u.result(Undo, *h); {
		case did:
			over = over && r.Done && !u.Now.Before(h.Until)
			step.Waits, step.Stuck = cmp.Or(r.Waits, step.Waits), step.Stuck || r.Stuck
		case u.By == Requester || u.Now.Sub(h.Asked) < model.ShutdownRetry:
			return step
		default:
			if h.Stage != model.HandoverUndoing {
				h.Stage, h.Until = model.HandoverUndoing, u.Now.Add(model.ShutdownRetry)
			}
			h.Asked = u.Now
			return Step{Action: Undo, Handover: *h}
		}
	}
	if over {
		u.State, step = nil, Step{}
	}
	return step
}

// afterStop waits until queries find the data of a process that has gone, and tidies the rings after a scale-down.
func (u *Unit) afterStop() (step Step) {
	for i := range u.State {
		if h := &u.State[i]; h.Stage != model.HandoverGone {
			h.Stage, h.Until = model.HandoverGone, u.Now.Add(time.Duration(h.Gap))
		}
	}
	for _, h := range u.State {
		tidy, done := u.need(Undo, h)
		if u.Want == Leave {
			tidy, done = u.need(Clean, h)
			done = done || u.Process == Back // its successor leaves too, with a handover of its own
		}
		switch tidy.Waits = cmp.Or(tidy.Waits, "its entries in the rings are brought up to date"); {
		case h.Final && !done && tidy.Action != Wait:
			return tidy
		case u.inGap(h):
			step = wait("queries may miss some of its data until " + model.FormatTime(h.Until) + ", and further stops wait")
		case h.Final && !done:
			step = cmp.Or(step, wait(tidy.Waits))
		}
	}
	if step.Action == Idle {
		u.State = nil
	}
	return step
}

// Upkeep is the treatment of a unit's lease.
type Upkeep uint8

// A lease that is neither renewed nor released expires.
const (
	Expire Upkeep = iota
	Renew
	Release
)

// Lease returns the treatment of the unit's lease. It lasts until a successor serves or none will come, and queries
// find what was uploaded. While the process runs, it is left to expire: releasing it would race with a stop that
// Kubernetes is about to carry out. Only after a failed shutdown is it certain that none was approved.
func (u *Unit) Lease() Upkeep {
	failed := func(h model.Handover) bool {
		return h.Stage == model.HandoverDrained && u.Now.Sub(h.Asked) < model.ShutdownRetry
	}
	switch {
	case u.Mode == Off:
		return Expire
	case u.Absent(), u.Process == Stopping, u.Process == Gone && u.Want != Leave:
		return Renew
	case u.Process >= Gone, slices.ContainsFunc(u.State, failed):
		return Release
	}
	return Expire
}

// Absent reports whether queries may not find its data, whatever the rings show. Other stops count it as stopped even
// if its lease has expired, as in an outage of all callers.
func (u *Unit) Absent() bool {
	exits := u.at(model.HandoverExiting) && slices.ContainsFunc(u.State, shutsDown)
	return exits || (u.Process >= Stopping && slices.ContainsFunc(u.State, u.inGap))
}

func (u *Unit) inGap(h model.Handover) bool {
	return h.Gap > 0 && (h.Stage != model.HandoverGone || u.Now.Before(h.Until))
}

// pending reports whether a stop was approved, or a shutdown has failed, within the time of an [Approval].
func (u *Unit) pending(h model.Handover) bool {
	if h.Stage == model.HandoverPrepared && h.Asked.IsZero() { // as earlier releases store it
		h.Asked = h.At
	}
	return u.Now.Sub(h.Asked) < Approval
}

// need returns the step for an action unless this pass has done it: the action itself, or a wait after its failure.
func (u *Unit) need(a Action, h model.Handover) (step Step, done bool) {
	if r, did := u.result(a, h); did {
		return Step{Action: Wait, Waits: r.Waits, Stuck: r.Stuck}, r.Done
	}
	return Step{Action: a, Handover: h}, false
}

func (u *Unit) result(a Action, h model.Handover) (Result, bool) {
	for _, r := range u.results {
		if r.Action == a && same(r.Handover, h) {
			return r, true
		}
	}
	return Result{}, false
}

func (u *Unit) at(stage model.HandoverStage) bool {
	return slices.ContainsFunc(u.State, func(h model.Handover) bool { return h.Stage == stage })
}

func approved(h model.Handover) bool {
	return h.Stage == model.HandoverPrepared || h.Stage == model.HandoverExiting
}

func shutsDown(h model.Handover) bool { return ExitStage(h) == model.HandoverExiting }
func same(a, b model.Handover) bool   { return a.UID == b.UID && a.Ring == b.Ring && a.ID == b.ID }
func wait(reason string) Step         { return Step{Action: Wait, Waits: reason} }
func stuck(reason string) Step        { return Step{Action: Wait, Waits: reason, Stuck: true} }

func index(all []model.Handover, h model.Handover) int {
	return slices.IndexFunc(all, func(other model.Handover) bool { return same(other, h) })
}
