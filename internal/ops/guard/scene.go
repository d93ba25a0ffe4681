package guard

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/stop"
	"github.com/ringctl/ringctl/internal/ops/kube"
)

// scene is one observation of the namespace. Its methods translate it into the input of package stop.
type scene struct {
	*rings
	cfg *Config
	// at is the time at which the observation began.
	at        time.Time
	mode      stop.Mode
	stored    model.Guard
	pods      podList
	sets      map[string]kube.StatefulSet
	handovers []model.Handover
	// operator is true if Grafana's rollout-operator replaces the pods of StatefulSets with its label.
	operator bool
}

// pausedAnnotation is that of a StatefulSet whose rollout is paused for the rollout-operator.
const pausedAnnotation = "grafana.com/rollout-paused"

// observe reads the handovers before the pods, so that the pod of each is known, and the rings after them.
func observe(ctx context.Context, cfg *Config, ns Namespace, read func(context.Context) (*rings, error)) (*scene,
	error) {
	s := &scene{cfg: cfg, at: time.Now().UTC()}
	var err error
	s.mode, s.stored, err = modeOf(ctx, ns)
	if err == nil {
		s.handovers, err = handoversOf(ctx, ns)
	}
	if err == nil {
		s.pods, err = podsOf(ctx, ns, time.Second)
	}
	if err == nil {
		s.rings, err = read(ctx)
	}
	if err != nil {
		return s, err
	}
	var names []string
	for _, pod := range s.known() {
		if pod.Set != "" && !slices.Contains(names, pod.Set) {
			names = append(names, pod.Set)
		}
	}
	if len(names) > 0 {
		s.sets, err = ns.StatefulSets(ctx, time.Second, names...)
	}
	for _, pod := range s.pods {
		if set := s.sets[pod.Set]; set.Manual && set.Grouped && s.outdated(pod) {
			s.operator, err = ns.HasRolloutOperator(ctx)
			break
		}
	}
	return s, err
}

func modeOf(ctx context.Context, ns Namespace) (mode stop.Mode, stored model.Guard, err error) {
	if off, err := ns.GuardOff(ctx); err != nil || off {
		return stop.Off, stored, err
	}
	if err = ns.UpdateGuard(ctx, func(g *model.Guard) { stored = *g }); stored.PausedBy != "" {
		mode = stop.Paused
	}
	return mode, stored, err
}

func handoversOf(ctx context.Context, ns Namespace) (all []model.Handover, err error) {
	err = ns.UpdateHandovers(ctx, func(stored []model.Handover) []model.Handover {
		all = stored
		return stored
	})
	return all, err
}

func podsOf(ctx context.Context, ns Namespace, maxAge time.Duration) (podList, error) {
	states, err := ns.ListPods(ctx, maxAge)
	pods := make(podList, len(states))
	for _, p := range states {
		pods[p.Name] = p
	}
	return pods, err
}

// known returns the pods, and those that have gone but still have a handover or a lease. StatefulSets are in the
// order in which Helm changes them, each from its highest ordinal on.
func (s *scene) known() []kube.PodState {
	out := slices.Collect(maps.Values(s.pods))
	add := func(name, uid string) {
		if !slices.ContainsFunc(out, func(p kube.PodState) bool { return p.UID == uid }) {
			out = append(out, kube.PodState{Name: name, UID: uid, Set: name[:max(strings.LastIndexByte(name, '-'), 0)]})
		}
	}
	for _, h := range s.handovers {
		add(h.Pod, h.UID)
	}
	for _, l := range s.views[0].Probes().Leases {
		if name, uid, ours := s.cfg.podOf(l); ours {
			add(name, uid)
		}
	}
	slices.SortFunc(out, func(a, b kube.PodState) int {
		return cmp.Or(strings.Compare(a.Set, b.Set), len(b.Name)-len(a.Name), strings.Compare(b.Name, a.Name))
	})
	return out
}

// wants reports whether a StatefulSet wants a pod with this name.
func (s *scene) wants(pod kube.PodState) bool { return s.sets[pod.Set].Wanted.Has(pod.Name) }

func (s *scene) outdated(pod kube.PodState) bool {
	set := s.sets[pod.Set]
	return set.Revision != "" && pod.Revision != set.Revision && set.Updated.Has(pod.Name)
}

// onProbation reports whether a pod has been ready for less than the minReadySeconds of its StatefulSet.
func (s *scene) onProbation(pod kube.PodState) bool {
	minReady := s.sets[pod.Set].MinReady
	return minReady > 0 && s.at.Sub(pod.ReadySince) < minReady
}

// ownSets returns the StatefulSets of the product: one of their pods is in a ring or has described itself, or has a
// gossip port and the labels of such a pod. OnDelete alone says nothing, since that is how the operators of databases
// keep others from restarting their pods. An annotation of the StatefulSet overrules all of this.
func (s *scene) ownSets() map[string]bool {
	own := map[string]bool{}
	kinds := map[[2]string]bool{}
	kindOf := func(pod kube.PodState) [2]string {
		labelled := cmp.Or(s.views[0].Pod(pod.Name), &model.Pod{})
		return [2]string{labelled.Release, cmp.Or(labelled.Component, pod.Set)}
	}
	for _, pod := range s.pods {
		runs := func(p *model.Process) bool {
			hasItsAddress := pod.Gossips && pod.IP != "" && p.Host == pod.IP
			return p.Product != "" && (p.Name == pod.Name || hasItsAddress)
		}
		if s.ids[pod.Name] || slices.ContainsFunc(s.views[0].Probes().Processes, runs) {
			own[pod.Set] = true
			kinds[kindOf(pod)] = true
		}
	}
	for _, pod := range s.pods {
		own[pod.Set] = own[pod.Set] || (pod.Gossips && kinds[kindOf(pod)])
	}
	for name, set := range s.sets {
		said := set.Annotations[overrideAnnotation]
		isExempt := said == overrideValue || (set.Manual && set.Operated)
		own[name] = said == "on" || (own[name] && !isExempt)
	}
	return own
}

// unit is the input of the procedure for one pod.
type unit struct {
	stop.Pod
	pod kube.PodState
	// builder is true for a block-builder in a scale-down, which needs the guard although it has no handover.
	builder bool
}

// unit describes a pod. plans is true if the guard may start handovers for it.
func (s *scene) unit(pod kube.PodState, want stop.Want, plans bool, grace *time.Duration) *unit {
	u := &unit{pod: pod}
	u.Unit = stop.Unit{Name: pod.Name, Now: s.at, State: stop.Of(s.handovers, pod.UID), All: s.handovers, Mode: s.mode,
		Want: want}
	u.Process = s.process(u)
	u.Broken = pod.Unready || !pod.Running
	u.Leased = slices.ContainsFunc(s.leasesOf(pod), func(l model.Lease) bool { return len(l.Instances) > 0 })
	switch ids := s.instancesOf(pod, s.pods); {
	case u.Process >= stop.Dead:
	case plans:
		u.Plan = stop.Plan(s.views, ids, want == stop.Leave)
	case want == stop.Restart:
		u.Plan = stop.PlanWatching(s.views, ids, "with --flushes=enforce, the guard confirms the upload before the stop")
	}
	for i := range u.Plan {
		h := &u.Plan[i]
		h.Pod = pod.Name
		h.UID = pod.UID
		if h.Upload.Bookmark.UID != pod.UID { // the exit code of another pod would prove nothing
			h.Upload.Bookmark = model.PodBookmark{}
		}
	}
	if listed := s.views[0].Pod(pod.Name); listed != nil {
		u.Bookmark = listed.Bookmark
	}
	mayRun := pod.Running || pod.Restarting
	if plans && want == stop.Leave && mayRun {
		u.builder, u.Obstacle = s.views[0].BuilderNeeded(pod.Name, func(name string) bool { return s.wants(s.pods[name]) })
	}
	if u.Obstacle != "" && u.Process == stop.Dead { // its container restarts
		u.Process = stop.Serving
	}
	if u.Process < stop.Dead {
		u.Observe(s.views, grace)
		if s.dependsOnUpload(u) {
			u.Obstacle = cmp.Or(s.stored.Halt(), u.Obstacle)
		}
	}
	return u
}

// dependsOnUpload reports whether the stop of a pod would destroy a copy that is not known to be in the bucket.
func (s *scene) dependsOnUpload(u *unit) bool {
	pending := func(h model.Handover) bool { return h.Upload.State == model.UploadPending }
	return slices.ContainsFunc(u.State, pending) || s.views[0].DiskEndsWith(u.Name, u.Want == stop.Leave)
}

func (s *scene) process(u *unit) stop.Process {
	pod, exists := s.pods[u.Name]
	ids := s.instancesOf(pod, s.pods)
	hasSuccessor := exists && pod.UID != u.pod.UID
	switch {
	case hasSuccessor && !pod.Terminating && s.serves(pod, s.pods):
		return stop.Back
	case !exists || hasSuccessor:
		return stop.Gone
	case pod.Terminating:
		return stop.Stopping
	case !pod.Running && !pod.Restarting: // it has never started, or has ended for good
		return stop.Dead
	case pod.Running && len(ids) > 0 && !s.dead(ids):
		return stop.Serving
	case pod.Running && len(ids) > 0 && !pod.Failing: // its node is lost
		return stop.Dead
	case len(u.State) > 0 || s.views[0].DiskEndsWith(pod.Name, u.Want == stop.Leave):
		return stop.Down
	case pod.Running && len(ids) == 0:
		return stop.Serving
	}
	return stop.Dead
}

func (s *scene) leasesOf(pod kube.PodState) (own []model.Lease) {
	for _, l := range s.views[0].Probes().Leases {
		if _, uid, ours := s.cfg.podOf(l); ours && uid == pod.UID {
			own = append(own, l)
		}
	}
	return own
}

// intent describes the action that the guard plans for a pod.
type intent struct {
	want  stop.Want
	plans bool // it may start handovers for the pod
	acts  bool // it stops the pod itself
}

// intentFor decides about a pod. isOwn says that its StatefulSet belongs to the product.
func (s *scene) intentFor(pod kube.PodState, isOwn bool) intent {
	set, setExists := s.sets[pod.Set]
	isGone := s.pods[pod.Name].UID != pod.UID
	if (isGone || pod.Set != "") && !s.wants(pod) {
		// If the guard may not drain it, a scale-down is not undone either: Kubernetes is about to delete the pod.
		drains := s.cfg.ScaleDowns == Enforcing && setExists && !overridden(pod)
		return intent{want: stop.Leave, plans: drains, acts: drains}
	}
	isOutdated := !isGone && isOwn && s.outdated(pod)
	if isOutdated && !overridden(pod) {
		isLeftToOthers := !set.Manual || (set.Grouped && s.operator)
		rolls := s.cfg.Rollouts.on() && !isLeftToOthers && !rolloutPaused(set)
		return intent{want: stop.Restart, plans: s.cfg.Flushes == Enforcing, acts: rolls}
	}
	return intent{want: stop.Stay}
}

// units returns the pods that the guard has to do with.
func (s *scene) units() (out []*unit) {
	own := s.ownSets()
	for _, pod := range s.known() {
		intent := s.intentFor(pod, own[pod.Set])
		isLeased := len(s.leasesOf(pod)) > 0
		if intent.want == stop.Stay && !isLeased && len(stop.Of(s.handovers, pod.UID)) == 0 {
			continue
		}
		u := s.unit(pod, intent.want, intent.plans, nil)
		needed := len(u.State)+len(u.Plan) > 0 || u.builder || intent.want == stop.Restart
		if !intent.acts || !needed {
			u.By = stop.Later
		}
		if needed || isLeased {
			out = append(out, u)
		}
	}
	return out
}

// isOutOfService reports whether a Service sends no requests to a pod.
func isOutOfService(pod kube.PodState) bool { return pod.Terminating || pod.Unready || !pod.Running }

func rolloutPaused(set kube.StatefulSet) bool { return set.Annotations[pausedAnnotation] == "true" }

// absent describes as leases the instances whose data queries may not find, because their own leases may have expired.
func (s *scene) absent() (out []model.Lease) {
	for _, h := range s.handovers {
		u := stop.Unit{Now: s.at, State: []model.Handover{h}}
		if pod := s.pods[h.Pod]; pod.UID != h.UID || pod.Terminating {
			u.Process = stop.Gone
		}
		if u.Absent() {
			out = append(out, model.Lease{ID: h.UID + h.ID, Holder: s.cfg.Name, Reason: model.EvictionReason,
				Instances: []string{h.ID}})
		}
	}
	return out
}
