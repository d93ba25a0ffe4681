package stop

import (
	"cmp"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// record is a handover as the procedure sees it. Only the transitions in this file change its stage:
//
//	draining ◀─▶ drained ─ approve ─▶ prepared ───────────────▶ gone
//	    │          ▲  │                  │                        ▲
//	    │          │  └── approve ───────┼──▶ exiting ────────────┘
//	    │          └────── failShutdown ─┼───────┘ ▲
//	    └──────────── claimUndo ─────────┴─▶ undoing ─ NeedsRestart
//
// The stored form has one time, Asked, whose meaning depends on the stage. A record has a field for each meaning
// instead. At most one of them is set, and the embedded Asked is always zero.
type record struct {
	model.Handover
	// approved is the time of the last permission to stop the process. Kubernetes may use it for an [Approval].
	approved time.Time
	// shutdownClaimed is the time at which one caller has won the right to send the request for a shutdown. It is zero
	// in the stage exiting until then. Two requests that overlap can cancel the upload.
	shutdownClaimed time.Time
	// shutdownFailed is the time at which the instance was found to serve despite that request. Other stops get a turn
	// before the next attempt.
	shutdownFailed time.Time
	// undoClaimed is the time at which one caller has won the right to send an undo. It is zero again when that request
	// is known to have arrived.
	undoClaimed time.Time
}

// load converts a stored handover.
func load(h model.Handover) record {
	r := record{Handover: h}
	r.Asked = time.Time{}
	switch h.Stage {
	case model.HandoverPrepared, model.HandoverGone:
		r.approved = h.Asked
	case model.HandoverExiting:
		r.shutdownClaimed = h.Asked
	case model.HandoverUndoing:
		r.undoClaimed = h.Asked
	default:
		r.shutdownFailed = h.Asked
	}
	return r
}

// stored is the inverse of load.
func (r record) stored() model.Handover {
	h := r.Handover
	h.Asked = cmp.Or(r.approved, r.shutdownClaimed, r.shutdownFailed, r.undoClaimed)
	return h
}

// enter starts a stage without any of the times of the previous one.
func (r *record) enter(stage model.HandoverStage) {
	*r = record{Handover: r.Handover}
	r.Stage = stage
}

// approve allows the stop, or begins the shutdown that has to come before the signal. earlier is the time of the
// previous approval of the same stop, if there was one.
func (r *record) approve(now, earlier time.Time) {
	r.enter(ExitStage(r.Handover))
	r.Until = time.Time{}
	if r.Stage == model.HandoverExiting {
		return
	}
	// A new time makes the compare-and-swap of a concurrent undo fail. A recent one keeps an undo from starting.
	r.approved = now
	if now.Sub(earlier) < PassLimit {
		r.approved = earlier
	}
}

// bypass notes that the process has got its signal without an approval. Its gap begins.
func (r *record) bypass() {
	r.enter(model.HandoverPrepared)
	r.Until = time.Time{}
}

// claimShutdown lets this caller send the request for a shutdown.
func (r *record) claimShutdown(now time.Time) {
	if !r.shutdownClaimed.IsZero() {
		r.forgetEvidence()
	}
	r.shutdownClaimed = now
}

// failShutdown returns to the state before the approval, because the instance still serves.
func (r *record) failShutdown(now time.Time, reason string) {
	r.enter(model.HandoverDrained)
	r.forgetEvidence()
	r.shutdownFailed, r.Waits, r.Until = now, reason, time.Time{}
}

// forgetEvidence drops what an earlier process of the pod has shown. The present one has taken writes since.
func (r *record) forgetEvidence() {
	if r.Upload.State != "" {
		r.Upload = model.Upload{State: model.UploadPending, Evidence: r.Upload.Evidence, Reason: r.Upload.Reason}
	}
}

// claimUndo lets this caller send an undo. The first claim sets the time until which the undo is repeated.
func (r *record) claimUndo(now time.Time) {
	if r.Stage != model.HandoverUndoing {
		r.enter(model.HandoverUndoing)
		r.forgetEvidence()
		r.Until = now.Add(model.ShutdownRetry)
	}
	r.undoClaimed = now
}

// end notes that the process is gone, and sets the end of its gap.
func (r *record) end(now time.Time) {
	if r.Stage == model.HandoverGone {
		return
	}
	approved := cmp.Or(r.approved, r.shutdownClaimed)
	r.enter(model.HandoverGone)
	r.approved, r.Until = approved, now.Add(time.Duration(r.Gap))
}

// ended returns the time at which the process was first seen to be gone.
func (r record) ended() time.Time { return r.Until.Add(-time.Duration(r.Gap)) }

// isApproved reports whether its stop was allowed, or its shutdown has begun.
func (r record) isApproved() bool {
	return r.Stage == model.HandoverPrepared || r.Stage == model.HandoverExiting
}

// mayStillStop reports whether Kubernetes may still act on an approval.
func (r record) mayStillStop(now time.Time) bool {
	// In a handover that an earlier release has stored, the time of the approval is only the time of the last update.
	return r.Stage == model.HandoverPrepared && now.Sub(cmp.Or(r.approved, r.At)) < Approval
}

// yields reports whether other stops have their turn after its failed shutdown.
func (r record) yields(now time.Time) bool { return now.Sub(r.shutdownFailed) < Approval }

// inGap reports whether queries may not find its data, given that its process has got the signal.
func (r record) inGap(now time.Time) bool {
	return r.Gap > 0 && (r.Stage != model.HandoverGone || now.Before(r.Until))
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
	exit := exitOf(h)
	if exit.Shutdown != "" && (h.Upload.Evidence == model.EvidenceShutdown || (h.Flush && exit.Prepare == "")) {
		return model.HandoverExiting
	}
	return model.HandoverPrepared
}

func exitOf(h model.Handover) *product.Exit {
	return cmp.Or(product.Named(h.Product).Ring(h.Ring).Exit, &product.Exit{})
}

// shutsDown reports whether the instance uploads its data before it gets the signal.
func shutsDown(h model.Handover) bool { return ExitStage(h) == model.HandoverExiting }

// onlyShutsDown reports whether a shutdown on request is the only way to make the instance upload its data.
func onlyShutsDown(h model.Handover) bool { return shutsDown(h) && exitOf(h).Prepare == "" }

func same(a, b model.Handover) bool { return a.UID == b.UID && a.Ring == b.Ring && a.ID == b.ID }
