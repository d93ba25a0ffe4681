package guard

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/stop"
	"github.com/ringctl/ringctl/internal/ops/kube"
)

// Upgrade stands for a new revision in the changes of [Preview].
const Upgrade = -1

// Preview returns the plan of the guard after some changes: by StatefulSet, its new replicas or [Upgrade]. Without
// changes it returns the plan of the work in progress, or else that of an upgrade of the whole cluster.
func Preview(ctx context.Context, ns Namespace, views []*model.Snapshot, changes map[string]int) (*Plan, error) {
	cfg := &Config{}
	stored := views[0].Guard()
	for task, mode := range cfg.Tasks() {
		if stored == nil || slices.Contains(stored.Enforces, task) {
			*mode = Enforcing
		}
	}
	var warnings []string
	if stored == nil {
		warnings = []string{"no guard has reported from this namespace; the preview assumes a guard that enforces everything"}
	} else if stored.State != model.GuardEnforcing {
		warnings = []string{views[0].GuardText()}
	}
	cfg.Name = cmp.Or(stored, &model.Guard{}).Name
	s, err := observe(ctx, cfg, ns, func(context.Context) (*rings, error) { return newRings(nil, views), nil })
	if err == nil {
		s.operator, err = ns.HasRolloutOperator(ctx)
	}
	if err != nil {
		return nil, model.Fail(model.CodeNoView, "preview", "", "%w", err)
	}
	own := s.ownSets()
	all := len(changes) == 0 && len(s.units()) == 0
	for name := range changes {
		if _, exists := s.sets[name]; !exists {
			return nil, model.NotFound("StatefulSet", name, slices.Sorted(maps.Keys(s.sets)))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.sets)) {
		set := s.sets[name]
		switch replicas, named := changes[name]; {
		case named && !own[name]:
			warnings = append(warnings, "StatefulSet "+name+" is left out: the guard does not count it as part of the cluster")
		case all || replicas == Upgrade:
			set.Revision += "-next"
		case named && cfg.ScaleDowns != Enforcing:
			warnings = append(warnings, "without scaleDowns=enforce, Kubernetes deletes the pods of "+name+" undrained")
		case named:
			set.Wanted.Count = replicas
		}
		s.sets[name] = set
	}
	p := s.plan(new(sync.Map))
	p.Warnings = append(warnings, p.Warnings...)
	return p, nil
}

// Pause makes the guard start no further stop; by names the user. "" lets it go on.
func Pause(ctx context.Context, ns Namespace, by string) error {
	found := false
	err := ns.UpdateGuard(ctx, func(g *model.Guard) {
		if found = !g.At.IsZero(); found {
			g.PausedBy = by
		}
		if by == "" {
			g.Unflushed = ""
			g.UnflushedReason = ""
		}
	})
	switch {
	case err != nil:
		return model.Fail(model.CodeNoView, "",
			"it needs RBAC permission to get and update Lease ringctl-refusal", "%w", err)
	case !found:
		return model.Fail(model.CodeNotFound, "", "check the namespace", "no guard has reported from this namespace")
	}
	return nil
}

// CanRemove returns the reason why the guard is still needed; "" if it can be uninstalled.
func CanRemove(ctx context.Context, ns Namespace) (reason string, _ error) {
	mode, g, err := modeOf(ctx, ns)
	if err != nil || mode == stop.Off {
		return "", err
	}
	all, err := handoversOf(ctx, ns)
	pods, unlisted := podsOf(ctx, ns, 0)
	if err = errors.Join(err, unlisted); err != nil {
		return "", err
	}
	g.State = model.GuardEnforcing
	if mode == stop.Paused {
		g.State = model.GuardPaused
	}
	runs := func(p kube.PodState) bool { return p.Set != "" && !p.Terminating }
	switch progress := g.Progress(time.Now()); {
	case !slices.ContainsFunc(slices.Collect(maps.Values(pods)), runs): // the cluster was removed first
	case g.Held > 0:
		reason = fmt.Sprintf(
			"without the guard, Kubernetes would stop %s unchecked (%s)", model.Plural(g.Held, "pod"), progress)
	case len(all) > 0:
		reason = all[0].Text()
	case g.Total > 0 && mode != stop.Paused:
		reason = "it is replacing pods (" + progress + "); " + pauseHint
	}
	return reason, nil
}
