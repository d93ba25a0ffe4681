// Package stop is the one procedure by which the guard, ringctl rollout and ringctl drain stop an instance: drain,
// prepare the upload, judge and lease, stop, confirm the upload, wait until queries find the data, clean up.
//
// [Next] is a pure function from the stored state and an observation to the next state and one action. [Run] repeats it
// for one pass with a caller's store and actions, and [Forecast] runs it forward in time. These rules hold wherever a
// pass is cut off, and for any number of callers; sim_test.go checks them:
//
//  1. A stop rests only on results of its own pass: the prepared upload, and the lease. No webhook has to call back.
//  2. A state is stored before the action that follows from it, by compare-and-swap. A caller whose observation is
//     outdated loses that, and its pass ends.
//  3. An instance whose data ends with its pod is told to upload it as soon as its stop is foreseeable. So it loses
//     nothing if all callers vanish and Kubernetes deletes it. No lease is taken before that has succeeded, so a
//     lasting error holds up no other stop.
//  4. A process that does not run may still have data on its disk, and is not gone.
//  5. Off does nothing. A pause or a halt starts no drain and no stop, but keeps rule 3 and finishes an exit, which
//     cannot be undone.
//  6. An upload counts only if it was seen to succeed. Where the product can show that before the signal, the pod keeps
//     its disk until then. Otherwise the next copy waits for the exit code, or for a user; see settleUpload.
package stop

import (
	"time"

	"github.com/ringctl/ringctl/client/model"
)

const (
	// PassLimit bounds a pass from the start of its observation. A later pass that outwaits two of them, as with
	// [model.ShutdownRetry], cannot be overtaken by a request of an earlier one.
	PassLimit = model.ShutdownRetry / 2
	// Approval is the time within which Kubernetes carries out a stop that was allowed.
	Approval = 2 * time.Minute
)

// Mode limits what the procedure does.
type Mode uint8

// The modes; see rule 5.
const (
	Active Mode = iota
	Paused
	Off
)

// Deletion describes a request to delete a pod that its StatefulSet still wants.
type Deletion struct {
	// ByController is true if Kubernetes or an operator has sent it, and not a person.
	ByController bool
	// Outdated is true if the status of the StatefulSet names another revision than the pod has. Lagging is true if that
	// status describes an earlier spec.
	Outdated, Lagging bool
}

// Rolls reports whether the deletion belongs to a rolling update, which a pause holds. The controller deletes the first
// pod before it writes the new revision to the status, so a pod that looks current is known to be so only if the
// status is current too.
func (d Deletion) Rolls() bool { return d.ByController && (d.Outdated || d.Lagging) }

// Want is the wanted future of a process.
type Want uint8

// After Restart, a process returns under its name. After Leave, it does not.
const (
	Stay Want = iota
	Restart
	Leave
)

// Party names the one that would stop a process.
type Party uint8

const (
	// Caller stops it at the action [Stop].
	Caller Party = iota
	// Requester has asked for permission, which that action gives.
	Requester
	// Later has not asked yet, like the controller in a rolling update.
	Later
)

// Process is the observed state of a process.
type Process uint8

const (
	// Serving is alive in its rings, or runs and needs none.
	Serving Process = iota
	// Down does not serve, but has data that its stop would destroy.
	Down
	// Dead does not serve, and has no data that could still be saved.
	Dead
	// Stopping has got its signal.
	Stopping
	// Gone has ended with its pod, and no successor serves yet.
	Gone
	// Back has a successor that serves.
	Back
)

// Unit is the input of the procedure for the instances that stop together: those of a pod, or of a batch.
type Unit struct {
	Name string
	// Now is the time at which the observation began.
	Now time.Time
	// State are its stored handovers, and All those of all units in the order of their start. Plan are those that its
	// stop would need now. A restart with a lasting disk needs none, so its lease is its only state.
	State, All, Plan []model.Handover

	Mode    Mode
	Want    Want
	By      Party
	Process Process
	// Writable are its instances whose ring shows no sign of a shutdown.
	Writable []string
	// Obstacle is a precondition that is not met, or a halt, with its remedy. Behind describes the stops that come first.
	Obstacle, Behind string
	// CannotPrepare is true if the obstacle is that its instances cannot be told to upload.
	CannotPrepare bool
	// Bookmark is the present place in the history of its pod.
	Bookmark model.PodBookmark
	// Told is true if the caller has prepared its upload a moment ago. That spares requests, but no stop rests on it.
	Told bool
	// Liveness is that of its [model.PodLifecycle].
	Liveness time.Duration

	// results are those of this pass.
	results []Result
}

// Action is a step of the procedure. All can be repeated.
type Action uint8

const (
	// Idle ends a pass with nothing left to do, and Wait with a reason.
	Idle Action = iota
	Wait
	// Stop ends a pass: the process may get its signal now.
	Stop
	// Drain takes the work away from an instance, and Undo gives it back.
	Drain
	Undo
	// Prepare makes an instance upload its data at its shutdown.
	Prepare
	// Inspect reads what an instance shows about its upload before its stop.
	Inspect
	// Hold takes a lease, and keeps it if the judgement allows the stop and no halt has come up meanwhile.
	Hold
	// Shutdown makes an instance leave its ring and upload its data now. Verify checks that the upload is complete.
	Shutdown
	Verify
	// Confirm reads the exit code of a process that has gone. It confirms the upload, or takes its evidence away.
	Confirm
	// Halt stores that an upload is not confirmed. The caller then stops no further copy until a user allows it.
	Halt
	// Clean removes what an instance has left in the rings.
	Clean
)

// Step is an action with its subject.
type Step struct {
	Action   Action
	Handover model.Handover
	// Waits is the reason of Wait. Stuck is true if time alone is not expected to end it.
	Waits string
	Stuck bool
}

// Result is a step that was carried out. The actions record their progress in its handover.
type Result struct {
	Step
	// Done is true if the action has reached its aim. Otherwise Waits may have the reason, and Stuck marks an error.
	Done bool
}
