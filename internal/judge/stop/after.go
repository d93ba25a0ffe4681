package stop

import (
	"cmp"
	"slices"

	"github.com/ringctl/ringctl/client/model"
)

// whileStopping follows a process between its signal and its end.
func (d *decision) whileStopping() Step {
	for i := range d.records {
		r := &d.records[i]
		if !r.isApproved() {
			r.forgetEvidence()
			r.bypass()
		}
		// The API server keeps its history only for some minutes, and an upload may take longer.
		mark := &r.Upload.Bookmark
		if mark.Version != "" && d.Bookmark.UID == mark.UID && d.Now.Sub(r.Upload.Bookmarked) >= PassLimit {
			mark.Version, r.Upload.Bookmarked = d.Bookmark.Version, d.Now
		}
	}
	return wait("its process shuts down")
}

// afterStop settles the upload of a process that has gone, waits until queries find its data, and tidies the rings
// after a scale-down.
func (d *decision) afterStop() (step Step) {
	for i := range d.records {
		d.records[i].end(d.Now)
	}
	for i := range d.records {
		if step, done := d.settleUpload(&d.records[i]); !done {
			return step
		}
	}
	for _, r := range d.records {
		tidy, done := d.need(Undo, r.stored())
		if d.Want == Leave {
			tidy, done = d.need(Clean, r.stored())
			done = done || d.Process == Back // its successor leaves too, with a handover of its own
		}
		switch tidy.Waits = cmp.Or(tidy.Waits, "its entries in the rings are brought up to date"); {
		case r.Final && !done && tidy.Action != Wait:
			return tidy
		case r.inGap(d.Now):
			step = wait("queries may miss some of its data until " + model.FormatTime(r.Until) + ", and further stops wait")
		case r.Final && !done:
			step = cmp.Or(step, wait(tidy.Waits))
		}
	}
	if step.Action == Idle {
		d.records = nil
	}
	return step
}

// settleUpload ends a pending upload in one of two ways: with its confirmation, or with a halt.
//
// No other copy may go until one of them has happened. While the upload is pending, the unit is [Unit.Absent] and keeps
// its lease, so the judgement refuses the other zones. The state leaves pending only after the caller has stored the
// halt, and the action [Hold] checks for a halt after it has taken its lease. So at every moment, one of the two
// stands in the way. Nothing here depends on when a poll happens: a caller that was away finds the upload pending.
func (d *decision) settleUpload(r *record) (step Step, done bool) {
	if r.Upload.State != model.UploadPending {
		return Step{}, true
	}
	if r.Upload.Evidence == model.EvidenceExitCode && r.Upload.Bookmark.Version != "" {
		step, _ := d.need(Confirm, r.stored())
		if step.Action == Confirm || d.Now.Sub(r.ended()) < Approval {
			step.Waits = cmp.Or(step.Waits, "its exit code is not known yet")
			return step, false
		}
		r.Upload = model.WithoutEvidence(cmp.Or(step.Waits, "its exit code is not known"))
	}
	switch {
	case r.Upload.Reason != "":
	case r.approved.IsZero():
		r.Upload.Reason = "it was stopped without an approval"
	case r.Upload.Evidence == model.EvidenceExitCode:
		r.Upload.Reason = "its exit code is not known"
	default:
		r.Upload.Reason = "it was stopped before its upload had ended"
	}
	if step, done := d.need(Halt, r.stored()); !done {
		return step, false
	}
	r.Upload.State = model.UploadUnconfirmed
	return Step{}, true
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
	failed := func(h model.Handover) bool { return u.Now.Sub(load(h).shutdownFailed) < model.ShutdownRetry }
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
	return slices.ContainsFunc(u.State, func(h model.Handover) bool {
		exits := h.Stage == model.HandoverExiting && shutsDown(h)
		missed := load(h).inGap(u.Now) || h.Upload.State == model.UploadPending
		return exits || (u.Process >= Stopping && missed)
	})
}
