package guard

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/kube"
	"github.com/ringctl/ringctl/client/model"
)

// rollOut replaces the next batch of outdated pods in StatefulSets with the strategy OnDelete, and reports whether
// there are any. It only asks for evictions, so the webhook judges each pod again and takes its lease. Both replicas
// choose the same batch, and the leases settle a conflict if they do not.
func (g *Guard) rollOut(ctx context.Context, r *rings, pods podList) (outdated bool, err error) {
	sets, err := g.cfg.Kubernetes.ManualSets(ctx)
	if err != nil {
		return false, err
	}
	for name := range pods {
		if strings.Contains(name, "rollout-operator") { // two that replace the same pods would wait for each other
			maps.DeleteFunc(sets, func(_ string, s kube.ManualSet) bool { return s.Grouped })
		}
	}
	var working, broken []kube.PodState
	waitsFor := ""
	for _, name := range slices.Sorted(maps.Keys(pods)) {
		pod := pods[name]
		set, manual := sets[pod.Set]
		switch old := pod.Revision != set.Revision; {
		case !manual:
		case pod.Terminating || (!old && (pod.Unready || !pod.Running)):
			waitsFor = "pod " + name
		case old && (pod.Unready || !pod.Running): // the update may be its repair
			broken = append(broken, pod)
		case old:
			working = append(working, pod)
		}
		if manual && !set.Ready && waitsFor == "" {
			waitsFor = "the pods of StatefulSet " + pod.Set
		}
	}
	for _, l := range r.views[0].Probes().Leases {
		if name, _, ours := g.podOf(l); ours {
			waitsFor = "pod " + name
		}
	}
	switch {
	case len(broken) > 0:
		g.replace(ctx, broken)
	case len(working) == 0:
		return false, nil
	case waitsFor != "":
		g.record.rollout(ctx, working[0], rolloutWaits, "it is outdated, and waits for "+waitsFor+" to serve")
	default:
		g.replace(ctx, g.batch(ctx, r, pods, working))
	}
	return true, nil
}

// batch returns as many of the candidates as can stop together, from the last one on. No ring speaks for or against a
// pod that is in none, so each StatefulSet gives only one of those.
func (g *Guard) batch(ctx context.Context, r *rings, pods podList, candidates []kube.PodState) (out []kube.PodState) {
	var stopping []string
	var refusal Decision
	for _, pod := range slices.Backward(candidates) {
		ids := r.instancesOf(pod, pods)
		switch {
		case len(ids) == 0 && slices.ContainsFunc(out, func(p kube.PodState) bool { return p.Set == pod.Set }):
			continue
		case len(ids) > 0 && !overridden(pod):
			together := stop{ids: slices.Concat(stopping, ids), uploads: g.cfg.Flushes == Enforcing}
			if d := g.judge(r, pods, together, nil); d.Cause != Safe {
				refusal = d
				continue
			}
		}
		out, stopping = append(out, pod), append(stopping, ids...)
	}
	if len(out) == 0 {
		g.record.rollout(ctx, candidates[0], rolloutWaits, "it is outdated, but cannot stop: "+refusal.Text)
	}
	return out
}

func (g *Guard) replace(ctx context.Context, batch []kube.PodState) {
	names := make([]string, len(batch))
	for i, pod := range batch {
		names[i] = pod.Name
	}
	text := "it is outdated; this batch is " + model.JoinSome(names)
	for _, pod := range batch {
		if g.cfg.Rollouts != Enforcing {
			g.record.rollout(ctx, pod, wouldReplace, text)
		} else if err := g.cfg.Kubernetes.Evict(ctx, pod); err != nil {
			g.record.rollout(ctx, pod, rolloutWaits, err.Error())
		} else {
			g.record.rollout(ctx, pod, replaced, text)
		}
	}
}
