package stop

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// Next returns the unit with the state to store, and the step that follows once it is stored.
func Next(u Unit) (Unit, Step) {
	if u.Mode == Off {
		return u, Step{}
	}
	d := decision{Unit: u, records: loadAll(u.State)}
	step := d.next()
	u.State = nil
	for _, r := range d.records {
		if step.Action == Stop || (step.Action == Wait && u.By != Requester) {
			r.Waits = step.Waits
		}
		u.State = append(u.State, r.stored())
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
		if !r.Stuck { // after an error, the request may still be on its way, so the claim stays
			u.State[i].Asked = time.Time{}
		}
	case r.Action == Verify, r.Action == Confirm:
		u.State[i].Upload, u.State[i].Until = r.Handover.Upload, r.Handover.Until
	}
	return u
}

// decision is one call of Next. Its methods change records, which stand for the State of the unit.
type decision struct {
	Unit
	records []record
}

func loadAll(all []model.Handover) (records []record) {
	for _, h := range all {
		records = append(records, load(h))
	}
	return records
}

func (d *decision) next() Step {
	final := len(d.records) > 0 && d.records[0].Final
	switch {
	case d.Process >= Gone:
		return d.afterStop()
	case d.Process == Stopping:
		return d.whileStopping()
	case d.Process == Dead && d.By == Requester:
		return Step{Action: Stop}
	case d.at(model.HandoverExiting):
		return d.exit()
	case d.at(model.HandoverUndoing):
		return d.undo()
	case len(d.records) == 0, final && d.Want == Leave:
	case d.records[0].yields(d.Now):
		return d.protectAnd(stuck(d.records[0].Waits))
	case slices.ContainsFunc(d.records, func(r record) bool { return r.mayStillStop(d.Now) }):
		// Kubernetes may still act on the approval, so neither the record nor the preparation may go.
		if final || d.Want != Restart {
			return wait("a stop that was allowed may still happen")
		}
	case final:
		return d.undo()
	default:
		d.records = nil // its preparation stays: on a disk that ends with its pod, any later stop needs that too
	}
	if d.Want == Stay {
		return Step{}
	}
	return d.approach()
}

// approach leads up to the approval of a stop.
func (d *decision) approach() Step {
	if d.Want == Leave { // a scale-down is stored from its start, a restart only from its approval
		for _, h := range d.Plan {
			if d.find(h) == nil {
				h.Upload.Bookmark = model.PodBookmark{} // an exit code counts only for an approved stop
				d.records = append(d.records, load(h))
			}
		}
	}
	turn := d.turn()
	switch {
	case d.Process == Down:
		return stuck(
			"its process does not serve; restart it, because only that process can upload the recent data on its disk")
	case turn.Action == Drain, d.Process == Dead && turn.Action != Idle:
		return turn
	case d.Process == Dead:
		return Step{Action: Stop}
	case turn.Action != Idle:
		return d.protectAnd(turn)
	}
	work := d.work()
	if step, done := d.prepare(work); !done {
		return step
	}
	for i := range work {
		if step, done := d.inspect(&work[i]); !done {
			return step
		}
	}
	if step, done := d.need(Hold, model.Handover{}); !done {
		return step
	}
	for i := range work {
		var earlier time.Time
		if r := d.find(work[i].Handover); r != nil {
			earlier = r.approved
		}
		work[i].approve(d.Now, earlier)
		if work[i].Upload.Bookmark.Version != "" {
			work[i].Upload.Bookmarked = d.Now
		}
	}
	d.records = work
	if d.at(model.HandoverExiting) {
		return d.exit()
	}
	return Step{Action: Stop}
}

// work returns the records that an approval would store. Their uploads are those of the present plan, because the
// process may have changed since a scale-down began.
func (d *decision) work() []record {
	if d.Want != Leave {
		return loadAll(d.Plan)
	}
	work := slices.Clone(d.records)
	for i := range work {
		if k := index(d.Plan, work[i].Handover); k >= 0 {
			work[i].Upload = d.Plan[k].Upload
		}
	}
	return work
}

// protectAnd returns a wait, after it has told the instances to upload at their shutdown. Whatever keeps the caller
// from stopping them, Kubernetes or a user may do so.
func (d *decision) protectAnd(waiting Step) Step {
	if d.Told || d.CannotPrepare || d.Process != Serving {
		return waiting
	}
	if step, done := d.prepare(d.work()); !done {
		return step
	}
	return waiting
}

func (d *decision) prepare(work []record) (step Step, done bool) {
	for _, r := range work {
		if !r.Flush || onlyShutsDown(r.Handover) {
			continue
		}
		if step, done := d.need(Prepare, r.stored()); !done {
			return step, false
		}
	}
	return Step{}, true
}

// inspect brings the upload of a record up to date with what its process shows before the stop.
func (d *decision) inspect(r *record) (step Step, done bool) {
	if r.Upload.State == "" || r.Upload.Evidence == model.EvidenceNone {
		return Step{}, true
	}
	if step, done := d.need(Inspect, r.stored()); !done {
		return step, false
	}
	result, _ := d.result(Inspect, r.Handover)
	r.Upload = result.Handover.Upload
	return Step{}, true
}

// turn returns what comes before the judgement of a stop: a drain or a wait. It is idle if nothing does.
func (d *decision) turn() (step Step) {
	switch i := slices.IndexFunc(d.records, func(r record) bool { return r.yields(d.Now) }); {
	case d.Obstacle != "":
		return stuck(d.Obstacle)
	case i >= 0:
		return stuck(d.records[i].Waits)
	case d.Mode == Paused:
		return stuck("the guard is paused; to continue, run ringctl guard resume")
	case d.By == Later:
		return wait("its turn has not come yet")
	case d.Behind != "":
		return wait(d.Behind)
	}
	for _, r := range d.records {
		result, did := d.result(Drain, r.Handover)
		waits := wait(result.Waits)
		switch first := Follows(r.Handover, d.All); {
		case !r.Final || d.Process == Dead:
			continue
		case r.mayStillStop(d.Now): // after that, it is drained again, because a restart may have made it writable
			continue
		case d.By == Requester: // a drain takes longer than a request may
			waits = wait(strings.TrimSuffix("its StatefulSet was scaled down; the guard drains it, and then deletes it: "+
				r.Waits, ": "))
		case first != "":
			waits = wait(first)
		case !did:
			return Step{Action: Drain, Handover: r.stored()}
		case !result.Done:
			waits.Stuck = result.Stuck
		case r.Partitions != "" && result.Handover.Stage != model.HandoverDrained:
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

// exit leads through an upload that runs before the signal. The pod keeps its disk until the upload is confirmed, so a
// bucket that fails or hangs only makes this wait longer.
func (d *decision) exit() Step {
	for i := range d.records {
		r := &d.records[i]
		switch {
		case !shutsDown(r.Handover) || !slices.Contains(d.Writable, r.ID):
		case d.Now.Sub(r.shutdownClaimed) < model.ShutdownRetry: // the request may still be on its way
		case r.shutdownClaimed.IsZero() || d.Process != Serving:
			r.claimShutdown(d.Now)
			return Step{Action: Shutdown, Handover: r.stored()}
		default: // the request has failed, or the process has restarted
			reason := "it still serves although it was told to shut down, " +
				"so the shutdown is requested again later (" + r.Waits + ")"
			for k := range d.records {
				d.records[k].failShutdown(d.Now, reason)
			}
			return stuck(reason)
		}
	}
	uploading := strings.Join(append([]string{"it is uploading its data, and stops afterwards"}, d.costs()...), "; ")
	for i := range d.records {
		r := &d.records[i]
		switch result, asked := d.result(Shutdown, r.Handover); {
		case asked:
			r.Waits = cmp.Or(result.Waits, uploading)
			return Step{Action: Wait, Waits: r.Waits, Stuck: result.Stuck}
		case !shutsDown(r.Handover):
			if step, done := d.inspect(r); !done {
				return step
			}
		case slices.Contains(d.Writable, r.ID):
			r.Upload.State = unlessConfirmed(r.Upload.State)
			return wait(cmp.Or(r.Waits, uploading))
		case d.Liveness > 0 && d.Now.Sub(r.shutdownClaimed) >= d.Liveness:
			// A process that the kubelet ends looks like one that has finished its upload.
			return stuck("its liveness probe on /ready restarts it before its upload is confirmed; remove that probe")
		}
		if step, done := d.need(Verify, r.stored()); !done {
			step.Waits = cmp.Or(step.Waits, uploading)
			return step
		}
		if r.Upload.State == model.UploadPending && d.Obstacle != "" { // such as the halt after another copy
			return stuck(d.Obstacle)
		}
	}
	if d.Process == Serving { // see NeedsRestart
		if step, done := d.need(Hold, model.Handover{}); !done {
			return step
		}
	}
	return Step{Action: Stop}
}

// unlessConfirmed withdraws a confirmation, because the instance takes writes again.
func unlessConfirmed(state model.UploadState) model.UploadState {
	if state == model.UploadConfirmed {
		return model.UploadPending
	}
	return state
}

// undo takes a scale-down back. Two late requests could do harm, and the record outlasts both. A late drain would leave
// the instance without work, so the undo is repeated until Until. A late undo would cancel the preparation of a later
// stop, so only the caller with the claim sends one, and no stop is approved while the record exists.
func (d *decision) undo() Step {
	step, over := wait("its StatefulSet was scaled up again, so its scale-down is undone"), true
	for i := range d.records {
		r := &d.records[i]
		switch result, did := d.result(Undo, r.Handover); {
		case did:
			over = over && result.Done && !d.Now.Before(r.Until)
			step.Waits, step.Stuck = cmp.Or(result.Waits, step.Waits), step.Stuck || result.Stuck
		case d.By == Requester || d.Now.Sub(r.undoClaimed) < model.ShutdownRetry:
			return step
		default:
			r.claimUndo(d.Now)
			return Step{Action: Undo, Handover: r.stored()}
		}
	}
	if over {
		d.records, step = nil, Step{}
	}
	return step
}

// costs is [Unit.Costs] for the records of this decision.
func (d *decision) costs() []string {
	u := d.Unit
	u.State = nil
	for _, r := range d.records {
		u.State = append(u.State, r.stored())
	}
	return u.Costs()
}

func (d *decision) find(h model.Handover) *record {
	for i := range d.records {
		if same(d.records[i].Handover, h) {
			return &d.records[i]
		}
	}
	return nil
}

func (d *decision) at(stage model.HandoverStage) bool {
	return slices.ContainsFunc(d.records, func(r record) bool { return r.Stage == stage })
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

func wait(reason string) Step  { return Step{Action: Wait, Waits: reason} }
func stuck(reason string) Step { return Step{Action: Wait, Waits: reason, Stuck: true} }

func index(all []model.Handover, h model.Handover) int {
	return slices.IndexFunc(all, func(other model.Handover) bool { return same(other, h) })
}
