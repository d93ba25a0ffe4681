package guard

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/kube"
	"github.com/ringctl/ringctl/client/model"
)

// A stop that needs more than a yes is a [model.Handover]: a scale-down, or the stop of a pod that returns without its
// disk. The webhook only refuses such a pod until it is ready. The poll does the waiting, and then deletes the pod
// itself, because the caller may not ask again: a StatefulSet's controller backs off for up to 17 minutes, and does
// not retry at all while an earlier pod is not ready.
//
// A handover is stored before its first step, so that any replica can finish or undo it. Its stage only rises, from
// prepared on, so a replica with an older state cannot hide from the webhook that an upload has begun.

const (
	// decisionTimeout bounds a decision that the poll makes itself.
	decisionTimeout = 20 * time.Second
	// storeInterval is the longest time between two writes of a handover, which show that a guard still runs.
	storeInterval = 10 * time.Minute
)

var stageRanks = map[model.HandoverStage]int{model.HandoverPrepared: 1, model.HandoverExiting: 2, model.HandoverGone: 3}

// handsOver reports whether the guard may start handovers.
func (g *Guard) handsOver() bool { return g.cfg.ScaleDowns == Enforcing || g.cfg.Flushes == Enforcing }

// handovers returns the stored ones, in the order of their start.
func (g *Guard) handovers(ctx context.Context) (all []model.Handover, err error) {
	err = g.cfg.Kubernetes.UpdateHandovers(ctx, func(stored []model.Handover) []model.Handover {
		all = stored
		return stored
	})
	return all, err
}

func indexOf(all []model.Handover, h *model.Handover) int {
	return slices.IndexFunc(all, func(o model.Handover) bool { return o.UID == h.UID && o.Ring == h.Ring && o.ID == h.ID })
}

// store saves a handover unless another replica has come further. It adds one that is missing, because that replica may
// have undone it before the step of this one.
func (g *Guard) store(ctx context.Context, h model.Handover) error {
	if time.Since(h.At) > storeInterval {
		h.At = time.Now().UTC()
	}
	return g.cfg.Kubernetes.UpdateHandovers(ctx, func(all []model.Handover) []model.Handover {
		switch i := indexOf(all, &h); {
		case i < 0 && h.Stage != model.HandoverGone:
			return append(all, h)
		case i >= 0 && stageRanks[h.Stage] >= stageRanks[all[i].Stage]:
			h.Asked = all[i].Asked // only claimShutdown changes it
			all[i] = h
		}
		return all
	})
}

// claimShutdown lets only one of all requests and replicas ask an instance for its shutdown: each other one gets a
// recent time in h.Asked.
func (g *Guard) claimShutdown(ctx context.Context, h *model.Handover) error {
	return g.cfg.Kubernetes.UpdateHandovers(ctx, func(all []model.Handover) []model.Handover {
		h.Asked = time.Now().UTC()
		if i := indexOf(all, h); i >= 0 && h.Asked.Sub(all[i].Asked) >= model.ShutdownRetry {
			all[i].Asked, h.Asked = h.Asked, time.Time{}
		}
		return all
	})
}

// drop removes a handover unless another replica has come further.
func (g *Guard) drop(ctx context.Context, h *model.Handover) error {
	return g.cfg.Kubernetes.UpdateHandovers(ctx, func(all []model.Handover) []model.Handover {
		if i := indexOf(all, h); i >= 0 && stageRanks[h.Stage] >= stageRanks[all[i].Stage] {
			return slices.Delete(all, i, i+1)
		}
		return all
	})
}

// plan returns the handovers that the stop of a pod needs.
func (r *rings) plan(pod kube.PodState, pods podList, final bool) (out []model.Handover) {
	for _, id := range r.instancesOf(pod, pods) {
		for _, v := range r.views { // one may lack an instance that has just joined
			for _, h := range v.PlanHandovers(id, final) {
				h.Pod, h.UID = pod.Name, pod.UID
				if indexOf(out, &h) < 0 {
					out = append(out, h)
				}
			}
		}
	}
	return out
}

// scaledDown returns the pods that their StatefulSets no longer want, the highest ordinal first.
func (g *Guard) scaledDown(ctx context.Context, pods podList) (names []string, err error) {
	if g.cfg.ScaleDowns != Enforcing {
		return nil, nil
	}
	sets := map[string]*kube.Ordinals{"": nil}
	for _, pod := range pods {
		if _, known := sets[pod.Set]; !known {
			if sets[pod.Set], err = g.cfg.Kubernetes.Wanted(ctx, pod.Set); err != nil {
				return nil, err
			}
		}
		if wanted := sets[pod.Set]; wanted != nil && !wanted.Has(pod.Name) && !overridden(pod) {
			names = append(names, pod.Name)
		}
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(b, a)) })
	return names, nil
}

// handOver starts the handovers of a scale-down, and makes the due step of each. It reports whether another step is due
// before the next idle poll.
func (g *Guard) handOver(ctx context.Context, r *rings, pods podList, all []model.Handover) (busy bool, err error) {
	leaving, err := g.scaledDown(ctx, pods)
	if err != nil {
		return true, err
	}
	for _, name := range leaving {
		for _, h := range r.plan(pods[name], pods, true) {
			if indexOf(all, &h) >= 0 || pods[name].Terminating {
				continue
			}
			if err := g.store(ctx, h); err != nil {
				return true, err
			}
			all = append(all, h)
			g.record.handover(ctx, &h, handoverStarted, "its StatefulSet was scaled down, so the guard drains it")
		}
	}
	var errs []error
	for i := range all {
		h, before := &all[i], all[i]
		over, err := g.step(ctx, r, pods, h, all, slices.Contains(leaving, h.Pod))
		if err != nil {
			h.Waits = firstLine(err)
		}
		if over {
			errs = append(errs, g.drop(ctx, h))
			continue
		}
		if *h != before {
			h.At = time.Time{}
		}
		busy = busy || time.Until(h.Until) < IdleInterval
		errs = append(errs, g.store(ctx, *h))
	}
	return busy, errors.Join(errs...)
}

// step makes the due step of a handover, and reports whether it is over.
func (g *Guard) step(ctx context.Context, r *rings, pods podList, h *model.Handover, all []model.Handover,
	leaves bool) (over bool, err error) {
	// An eviction that has passed the webhook may be carried out as long as its first lease lasts.
	mayStop := h.Stage == model.HandoverPrepared && time.Since(h.At) < firstLease
	switch pod := pods[h.Pod]; {
	case pod.UID != h.UID:
		return g.afterStop(ctx, r, h)
	case pod.Terminating:
		h.Waits, h.Until = "its process shuts down", time.Time{}
		if h.Gap > 0 && stageRanks[h.Stage] == 0 { // it was deleted past the guard
			h.Stage = model.HandoverPrepared
			g.announceGap(ctx, h)
		}
	case h.Stage == model.HandoverExiting, h.Stage == model.HandoverPrepared && h.Final && leaves:
		return false, g.remove(ctx, pod, h)
	case mayStop, !h.Final:
		return !mayStop, nil
	case !leaves:
		h.Waits, h.Until = "the replicas have returned, so the drain is undone", time.Time{}
		if over, err = r.client.UndoHandover(ctx, r.views, h); over {
			g.record.handover(ctx, h, handoverUndone, "its StatefulSet wants it again, and it receives writes")
		}
	default:
		// Helm changes one StatefulSet after the other, so an owner may seem to be the only one that leaves its
		// partition. The deletion therefore waits for a second poll.
		again := h.Stage == model.HandoverDrained
		if err = r.client.DrainHandover(ctx, r.views, h, all); err == nil && again && h.Stage == model.HandoverDrained {
			err = g.remove(ctx, pod, h)
		}
	}
	return over, err
}

// remove deletes the pod of a handover as soon as the guard allows that. It decides before it asks, because Kubernetes
// lets a deletion pass if the webhook fails.
func (g *Guard) remove(ctx context.Context, pod kube.PodState, h *model.Handover) error {
	limited, cancel := context.WithTimeout(ctx, decisionTimeout)
	defer cancel()
	d := g.decide(limited, Eviction{Pod: pod.Name, Deletion: true, own: true})
	h.Until = time.Time{}
	if d.Cause == Dead { // another replica was faster, or its process restarts
		h.Waits = "its process does not serve"
		return nil
	}
	if d.Cause != Safe || d.uid != pod.UID {
		h.Waits = d.Text
		return nil
	}
	h.Waits = "its pod is deleted"
	return g.cfg.Kubernetes.Delete(ctx, pod)
}

// afterStop waits until queries find the data of a pod that has gone, and tidies the rings after a scale-down.
func (g *Guard) afterStop(ctx context.Context, r *rings, h *model.Handover) (over bool, err error) {
	if h.Stage != model.HandoverGone {
		h.Stage, h.Until = model.HandoverGone, time.Now().Add(time.Duration(h.Gap)).UTC()
		g.announceGap(ctx, h)
	}
	over = true
	if h.Final {
		h.Waits = "its entries in the rings are brought up to date"
		var returns bool
		switch returns, err = g.cfg.Kubernetes.Recreates(ctx, h.Pod); {
		case err != nil:
			over = false
		case returns:
			over, err = r.client.UndoHandover(ctx, r.views, h)
		default:
			over, err = r.client.CleanHandover(ctx, r.views, h)
		}
	}
	if inGap(h) {
		h.Waits = "queries may miss some of its data until " + model.FormatTime(h.Until) + ", and further stops wait"
		return false, nil // an error repeats itself after the gap
	}
	if over && h.Final {
		g.record.handover(ctx, h, handoverFinished, "the rings need nothing further")
	}
	return over, err
}

// announceGap sends the event about the gap of a handover, if it has one.
func (g *Guard) announceGap(ctx context.Context, h *model.Handover) {
	if h.Gap > 0 {
		g.record.handover(ctx, h, queriesIncomplete, h.GapText())
	}
}

// inGap reports whether queries may miss the data of an instance once its pod has gone.
func inGap(h *model.Handover) bool {
	return h.Gap > 0 && (h.Stage != model.HandoverGone || time.Now().Before(h.Until))
}
