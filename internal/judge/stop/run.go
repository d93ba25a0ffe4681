package stop

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/naming"
)

// ErrConflict ends a pass whose observation is outdated.
var ErrConflict = errors.New("another caller has changed its handover")

// Run makes one pass, and returns its last step: Idle, Wait or Stop. store replaces the state of the unit, and may be
// nil if u is the only store.
func Run(u *Unit, store func(before, after []model.Handover) error, act func(Step) Result) (Step, error) {
	for stored := u.State; ; {
		var step Step
		*u, step = Next(*u)
		if store != nil && !slices.Equal(stored, u.State) {
			if err := store(stored, u.State); err != nil {
				return Step{}, err
			}
		}
		if stored = u.State; step.Action <= Stop {
			return step, nil
		}
		*u = u.After(act(step))
	}
}

// Swap is the compare-and-swap of one pod's handovers among all. It keeps their order, and does not compare what only
// describes their progress.
func Swap(all, before, after []model.Handover) ([]model.Handover, error) {
	uid := slices.Concat(before, after)[0].UID
	unchanged := func(a, b model.Handover) bool {
		return same(a, b) && a.Stage == b.Stage && a.Asked.Equal(b.Asked) && a.Upload.State == b.Upload.State
	}
	if !slices.EqualFunc(Of(all, uid), before, unchanged) {
		return all, ErrConflict
	}
	own := func(h model.Handover) bool { return h.UID == uid }
	i := slices.IndexFunc(all, own)
	if i < 0 {
		i = len(all)
	}
	return slices.Insert(slices.DeleteFunc(slices.Clone(all), own), i, after...), nil
}

// Of returns the handovers of one pod.
func Of(all []model.Handover, uid string) (own []model.Handover) {
	for _, h := range all {
		if h.UID == uid {
			own = append(own, h)
		}
	}
	return own
}

// Plan returns the handovers that the stop of some instances needs.
func Plan(views []*model.Snapshot, ids []string, final bool) (out []model.Handover) {
	for _, id := range ids {
		for _, v := range views { // one may lack an instance that has just joined
			if plan := v.PlanHandovers(id, final); len(plan) > 0 || inRing(v, "", id, "") {
				out = append(out, plan...)
				break
			}
		}
	}
	return out
}

// PlanWatching is [Plan] for a restart by a caller that may not tell instances to upload. It follows the uploads of
// those that do so by themselves at their shutdown. The judgement refuses the others.
func PlanWatching(views []*model.Snapshot, ids []string, remedy string) (out []model.Handover) {
	for _, h := range Plan(views, ids, false) {
		if h.Flush || h.Upload.State == "" {
			continue
		}
		h.Gap = 0
		if h.Upload.Evidence == model.EvidenceShutdown {
			h.Upload.Evidence = model.EvidenceExitCode
			if !exitOf(h).Evidence.ExitCode {
				h.Upload = model.WithoutEvidence("its exit code does not show a failed upload; " + remedy)
			}
		}
		out = append(out, h)
	}
	return out
}

// inRing reports whether an instance is in a ring, or in any for "", unless it has a state.
func inRing(v *model.Snapshot, key, id, unless string) bool {
	for n := range v.Rings {
		if i, ok := v.Rings[n].Instance(id); ok && i.State != unless && (key == "" || key == v.Rings[n].Key) {
			return true
		}
	}
	return false
}

// An upload at shutdown gets the grace period that the author of the pod has chosen for it, within these bounds.
const minGrace, enoughGrace = 10 * time.Second, 5 * time.Minute

// Observe adds what the views show about the handovers of a unit and about their pods. grace is the grace period of a
// request, if that has one.
func (u *Unit) Observe(views []*model.Snapshot, grace *time.Duration) {
	for _, h := range slices.Concat(u.State, u.Plan) {
		if slices.ContainsFunc(views, func(v *model.Snapshot) bool { return inRing(v, h.Ring, h.ID, "LEAVING") }) {
			u.Writable = append(u.Writable, h.ID)
		} else if u.Process == Serving {
			u.Process = Down
		}
	}
	for _, h := range u.Plan {
		if obstacle := views[0].Obstacle(&h); obstacle != "" {
			u.Obstacle, u.CannotPrepare = cmp.Or(u.Obstacle, obstacle), true
		}
	}
	work, names := slices.Concat(u.State, u.Plan), []string{u.Name}
	for _, h := range work {
		names = append(names, h.ID)
	}
	for _, name := range names {
		pod := views[0].Pod(name)
		if pod == nil || pod.Lifecycle == nil {
			continue
		}
		u.Liveness = cmp.Or(u.Liveness, pod.Lifecycle.Liveness)
		given := *cmp.Or(grace, &pod.Lifecycle.Grace)
		needed := max(min(pod.Lifecycle.Grace, enoughGrace), pod.Lifecycle.Sleep+minGrace)
		if given < needed && !slices.ContainsFunc(work, onlyShutsDown) && views[0].DiskEndsWith(name, u.Want == Leave) {
			u.Obstacle = fmt.Sprintf("a grace period of %s may cut off the upload of the recent data of %s; allow %s",
				given, name, needed)
		}
	}
}

// Costs describes what a stop of the unit costs although it is safe.
func (u *Unit) Costs() (out []string) {
	for _, h := range slices.Concat(u.State, u.Plan) {
		if gap := h.GapText(); gap != "" {
			out = append(out, gap)
		}
		if h.Upload.Evidence == model.EvidenceNone {
			out = append(out, fmt.Sprintf("the upload of %s cannot be confirmed (%s), "+
				"so the next replica of its data stops only when you allow it", h.ID, h.Upload.Reason))
		}
		if shutsDown(h) && u.Liveness > 0 {
			out = append(out, fmt.Sprintf("a liveness probe on /ready restarts %s if its upload takes more than %s; "+
				"remove that probe", h.ID, u.Liveness))
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Cluster carries out the actions on instances. *client.Client implements it.
type Cluster interface {
	DrainHandover(context.Context, []*model.Snapshot, *model.Handover, []model.Handover) error
	InspectHandover(context.Context, []*model.Snapshot, *model.Handover) (string, error)
	ConfirmHandover(context.Context, *model.Handover) error
	ExitHandover(context.Context, []*model.Snapshot, *model.Handover) (bool, error)
	UndoHandover(context.Context, []*model.Snapshot, *model.Handover) (bool, error)
	CleanHandover(context.Context, []*model.Snapshot, *model.Handover) (bool, error)
}

// Perform carries out any action except Hold and Halt, which each caller stores in its own way. The result describes
// the error too.
func Perform(ctx context.Context, c Cluster, views []*model.Snapshot, u *Unit, step Step) (r Result, err error) {
	r = Result{Step: Step{Action: step.Action, Handover: step.Handover}}
	switch h := &r.Handover; step.Action {
	case Drain:
		err = c.DrainHandover(ctx, views, h, u.All)
		r.Done, r.Waits, h.Stage = err == nil && h.Stage == model.HandoverDrained, h.Waits, step.Handover.Stage
	case Undo:
		r.Done, err = c.UndoHandover(ctx, views, h)
	case Clean:
		r.Done, err = c.CleanHandover(ctx, views, h)
	case Inspect:
		r.Waits, err = c.InspectHandover(ctx, views, h)
		r.Done, r.Stuck = r.Waits == "", r.Waits != ""
	case Confirm:
		err = c.ConfirmHandover(ctx, h)
		r.Done = true
	default:
		request := step.Request(u.Now)
		r.Done, err = c.ExitHandover(ctx, views, request)
		h.Upload, h.Until, r.Waits = request.Upload, request.Until, request.Waits
		if err != nil {
			r.Waits = "its upload is not certain: "
		}
	}
	if err != nil {
		if step.Action == Drain {
			r.Waits = ""
		}
		r.Done, r.Stuck, r.Waits = false, true, r.Waits+FirstLine(err)
	}
	return r, err
}

// Request returns the handover for [Cluster].ExitHandover, which sends a request for a shutdown unless a recent one is
// recorded. Only the step with the claim may send it.
func (s Step) Request(now time.Time) *model.Handover {
	s.Handover.Asked, s.Handover.Waits = now, ""
	if s.Action == Shutdown {
		s.Handover.Asked = time.Time{}
	}
	if s.Action == Prepare { // an instance that can do both shuts down only for the evidence
		s.Handover.Upload = model.Upload{}
	}
	return &s.Handover
}

// FirstLine shortens an error, which may have a line for each node.
func FirstLine(err error) string {
	first, _, _ := strings.Cut(err.Error(), "\n")
	return naming.Printable(first)
}
