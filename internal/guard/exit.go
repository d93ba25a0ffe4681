package guard

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/kube"
	"github.com/ringctl/ringctl/client/model"
)

// stop is a pod that is about to stop.
type stop struct {
	pod kube.PodState
	// ids are its instances.
	ids []string
	// binding is true if a no is a refusal. final is true in a scale-down, and uploads if the guard would see to the
	// upload of its data.
	binding, final, uploads bool
}

// decideByHandovers is decideByRings with the steps around it: the drain before a yes, and the upload after it.
func (g *Guard) decideByHandovers(ctx context.Context, s stop, pods podList) Decision {
	var own []model.Handover
	if g.handsOver() {
		all, err := g.handovers(ctx)
		if err != nil {
			return undecided(err)
		}
		own = slices.DeleteFunc(all, func(h model.Handover) bool { return h.UID != s.pod.UID })
	}
	exiting := slices.ContainsFunc(own, func(h model.Handover) bool { return h.Stage == model.HandoverExiting })
	if !exiting && !s.final && !slices.ContainsFunc(own, func(h model.Handover) bool { return h.Final }) {
		d, r := g.decideByRings(ctx, s, pods)
		if d.Cause != Safe && d.code != model.ReasonDataLost {
			return d
		}
		own = r.plan(s.pod, pods, false)
		if len(own) > 0 && g.cfg.Flushes == Reporting {
			d.Text += "; with --flushes=enforce, the guard would see to the upload of its data"
		}
		if d.Cause != Safe || !s.uploads {
			return d
		}
		return g.exit(ctx, r, s, own, d)
	}
	r, err := g.rings.get(ctx)
	switch {
	case err != nil && len(own) == 0 && !s.pod.Gossips && !g.cfg.RingsInStore:
		return Decision{Cause: NoRing, Text: "it has no gossip port"}
	case err != nil:
		return undecided(err)
	case exiting: // it has its lease, and may be in no ring any more
		return g.exit(ctx, r, s, own, Decision{Cause: Safe, Text: "it has left its ring with its data uploaded"})
	case !s.final:
		return Decision{Cause: HandingOver, Text: "its scale-down is being undone"}
	}
	if d, settled := g.awaitDrain(r, s, pods, own); settled {
		return d
	}
	d, r := g.decideByRings(ctx, s, pods)
	if d.Cause != Safe {
		return d
	}
	return g.exit(ctx, r, s, own, d)
}

// awaitDrain settles the request for a pod in a scale-down, unless only the judgement of its stop remains.
func (g *Guard) awaitDrain(r *rings, s stop, pods podList, own []model.Handover) (d Decision, settled bool) {
	const deletes = "the guard drains it, and then deletes it"
	needed, ids := r.plan(s.pod, pods, true), r.instancesOf(s.pod, pods)
	if len(needed)+len(own) == 0 || (len(ids) > 0 && r.dead(ids)) {
		// Which instances need a drain depends on the product, so without that the judgement decides.
		return Decision{Cause: Unwanted, Text: "its StatefulSet was scaled down, and it has nothing to hand over"},
			r.views[0].Probes().Product() != ""
	}
	for _, h := range slices.Concat(needed, own) { // it is in no ring while its process restarts
		switch i := indexOf(own, &h); {
		case i < 0 || !own[i].Final:
			g.wake()
			return Decision{Cause: HandingOver, Text: "its StatefulSet was scaled down; " + deletes}, true
		case own[i].Stage == model.HandoverDraining:
			return Decision{Cause: HandingOver, Text: strings.TrimSuffix(deletes+": "+own[i].Waits, ": ")}, true
		}
	}
	return Decision{}, false
}

// exit makes the instances of a pod upload their data, and returns the yes when the pod may get its signal.
func (g *Guard) exit(ctx context.Context, r *rings, s stop, own []model.Handover, yes Decision) Decision {
	for _, h := range own {
		if gap := h.GapText(); gap != "" {
			yes.Limits = append(yes.Limits, gap)
		}
		if !s.binding {
			continue
		}
		defer g.wake()
		if h.Stage != model.HandoverExiting {
			h.Stage, h.Waits, h.At = client.ExitStage(&h), "", time.Time{}
			if err := g.store(ctx, h); err != nil {
				return undecided(err)
			}
			g.announceGap(ctx, &h)
		}
		if h.Stage == model.HandoverExiting {
			if err := g.claimShutdown(ctx, &h); err != nil {
				return undecided(err)
			}
		}
		switch ready, err := r.client.ExitHandover(ctx, r.views, &h); {
		case err != nil:
			return Decision{Cause: Undecided, Text: "it could not be told to upload its data: " + firstLine(err)}
		case !ready:
			return Decision{Cause: HandingOver,
				Text: strings.TrimSuffix("it is uploading its data; the guard deletes it afterwards; "+h.GapText(), "; ")}
		}
	}
	return yes
}
