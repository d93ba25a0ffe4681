package stop

import (
	"cmp"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// Pod is a unit among those of a namespace.
type Pod struct {
	Unit
	// Leased is true if the caller has a lease on it. Broken is true if it is not ready, so that a restart may repair it.
	Leased, Broken bool
}

// Schedule sets Behind for the restarts of the caller that are not in the next batch, and returns those that are. A
// batch starts when the previous one serves again, so that a faulty revision stops the rollout; unready describes
// further pods to wait for. refuses returns the reason why a pod cannot join a batch; "" if it can.
func Schedule(pods []*Pod, unready string, refuses func(batch []*Pod, p *Pod) string) (batch []*Pod) {
	for _, p := range pods {
		if p.Leased || p.Absent() {
			unready = "pod " + p.Name
		}
	}
	for _, p := range pods {
		switch {
		case p.Want != Restart || p.By != Caller || p.Process >= Stopping || p.Mode != Active || p.Obstacle != "":
			continue
		case p.Leased || p.Broken: // a lease is left over from an interrupted batch
			p.Behind = ""
		case unready != "":
			p.Behind = "it waits for " + unready + " to serve"
		default:
			p.Behind = refuses(batch, p)
		}
		if p.Behind == "" {
			batch = append(batch, p)
		}
	}
	return batch
}

// Estimates supply what a forecast cannot derive from the procedure.
type Estimates struct {
	// Poll is the time between two passes, Shutdown that from the signal to the end of a pod, and Start that from there
	// until its successor serves.
	Poll, Shutdown, Start time.Duration
	// Drain returns the duration of a drain.
	Drain func(*model.Handover) time.Duration
	// Together reports whether two pods can be stopped at the same time.
	Together func(a, b *Pod) bool
}

// Turn is the forecast for one pod.
type Turn struct {
	Pod string `json:"pod"`
	// Leaves is true in a scale-down.
	Leaves bool `json:"leaves"`
	// Stops is the time of its signal. At Ends, other pods no longer wait for it. Both are missing if it is stuck.
	Stops time.Time `json:"stops,omitzero"`
	Ends  time.Time `json:"ends,omitzero"`
	// Drain and then Upload are the waits before its stop, and Gap is the one after it.
	Drain  model.Duration `json:"drainSeconds,omitempty"`
	Upload model.Duration `json:"uploadSeconds,omitempty"`
	Gap    model.Duration `json:"gapSeconds,omitempty"`
	// Waits is the last reason for which it waits before its stop.
	Waits string `json:"waits,omitempty"`
}

// Forecast runs the procedure forward in a world in which every request succeeds, and returns the turns in their order.
// It changes the pods.
func Forecast(pods []*Pod, now time.Time, e Estimates) []Turn {
	f := forecast{Estimates: e, pods: pods, turns: make([]Turn, len(pods))}
	for i, p := range pods {
		f.turns[i], f.all = Turn{Pod: p.Name, Leaves: p.Want == Leave}, p.All
		if p.Process >= Stopping {
			f.turns[i].Stops = now.Add(-e.Shutdown / 2)
		}
	}
	for f.now = now; !f.now.IsZero(); f.now, f.due = f.due, (time.Time{}) {
		Schedule(pods, "", f.refuses)
		for i, p := range pods {
			if f.turns[i].Ends.IsZero() {
				f.pass(p, &f.turns[i])
			}
		}
	}
	never := now.AddDate(100, 0, 0)
	slices.SortStableFunc(f.turns, func(a, b Turn) int { return cmp.Or(a.Stops, never).Compare(cmp.Or(b.Stops, never)) })
	return f.turns
}

type forecast struct {
	Estimates
	pods  []*Pod
	turns []Turn
	all   []model.Handover
	// due is the next time at which anything can change; zero if nothing can.
	now, due time.Time
}

// reached reports whether a time has come. If not, a pass follows then.
func (f *forecast) reached(t time.Time) bool {
	if t.After(f.now) && (f.due.IsZero() || t.Before(f.due)) {
		f.due = t
	}
	return !t.After(f.now)
}

func (f *forecast) refuses(others []*Pod, p *Pod) string {
	if i := slices.IndexFunc(others, func(o *Pod) bool { return o != p && !f.Together(o, p) }); i >= 0 {
		return "it follows " + others[i].Name
	}
	return ""
}

func (f *forecast) pass(p *Pod, t *Turn) {
	if p.Process == Stopping && f.reached(t.Stops.Add(f.Shutdown)) {
		p.Process = Gone
	}
	if p.Process == Gone && p.Want != Leave && f.reached(t.Stops.Add(f.Shutdown+f.Start)) {
		p.Process = Back
	}
	p.Now, p.All, p.results = f.now, f.all, nil
	step, _ := Run(&p.Unit, func(before, after []model.Handover) (err error) { // it is the only caller
		f.reached(f.now.Add(f.Poll))
		f.all, err = Swap(f.all, before, after)
		return err
	}, func(step Step) Result { return f.act(p, t, step) })
	for _, h := range p.State {
		t.Gap = max(t.Gap, h.Gap)
		f.reached(h.Until)
		f.reached(h.Asked.Add(Approval))
	}
	switch {
	case step.Action == Stop:
		p.Process, t.Stops = Stopping, f.now
	case step.Action == Idle && p.Lease() != Renew && (p.Process >= Gone || p.Want == Stay):
		p.Leased, t.Ends = false, f.now
	case p.Process < Stopping && p.Absent() && !step.Stuck: // Upload describes this wait
		return
	case p.Process < Stopping:
		t.Waits = step.Waits
		return
	default:
		return
	}
	f.reached(f.now.Add(f.Poll))
}

func (f *forecast) act(p *Pod, t *Turn, step Step) Result {
	r := Result{Step: Step{Action: step.Action, Handover: step.Handover}, Done: true}
	switch h := &r.Handover; step.Action {
	case Hold:
		r.Waits = f.refuses(slices.DeleteFunc(slices.Clone(f.pods), func(o *Pod) bool { return !o.Leased && !o.Absent() }), p)
		r.Done, p.Leased = r.Waits == "", p.Leased || r.Waits == ""
	case Drain:
		if h.Until.IsZero() && h.Stage == model.HandoverDraining {
			h.Until = cmp.Or(h.Since, f.now).Add(f.Drain(h))
		}
		t.Drain = max(t.Drain, model.Duration(h.Until.Sub(f.now).Round(time.Second)))
		r.Done = f.reached(h.Until)
	case Shutdown:
		p.Writable, p.Process, p.Liveness = nil, Down, 0
	case Verify:
		if h.Until.IsZero() {
			h.Until = exitOf(*h).Evidence.UploadEnds(f.now)
		}
		t.Upload = max(t.Upload, model.Duration(h.Until.Sub(f.now).Round(time.Second)))
		r.Done = f.reached(h.Until)
	case Confirm:
		h.Upload.State = model.UploadConfirmed
	default:
	}
	return r
}
