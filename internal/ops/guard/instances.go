package guard

import (
	"iter"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/kube"
)

// podList holds the pods of the namespace by name.
type podList map[string]kube.PodState

// rings holds the views of all nodes at one moment, and the client that read them.
type rings struct {
	client *client.Client
	views  []*model.Snapshot
	// unreachable names the nodes that gave no view, if there are any.
	unreachable error
	// grants is that of the guard before the read. The views may lack the leases of later grants.
	grants int64
	// ids are those of all instances. atHost has those of the entries that are not silent, by their host.
	ids    map[string]bool
	atHost map[string][]string
}

func newRings(c *client.Client, views []*model.Snapshot) *rings {
	r := &rings{client: c, views: views, ids: map[string]bool{}, atHost: map[string][]string{}}
	for ring, i := range entries(views...) {
		r.ids[i.ID] = true
		host, _, _ := net.SplitHostPort(i.Addr)
		if host != "" && !silent(ring, i) && !slices.Contains(r.atHost[host], i.ID) {
			r.atHost[host] = append(r.atHost[host], i.ID)
		}
	}
	return r
}

// entries yields the instances of all rings of some views.
func entries(views ...*model.Snapshot) iter.Seq2[*model.Ring, *model.Instance] {
	return func(yield func(*model.Ring, *model.Instance) bool) {
		for _, v := range views {
			for r := range v.Rings {
				for i := range v.Rings[r].Instances {
					if !yield(&v.Rings[r], &v.Rings[r].Instances[i]) {
						return
					}
				}
			}
		}
	}
}

// silent reports whether an entry has no sign of life: its heartbeat has timed out, and its process does not respond.
func silent(r *model.Ring, i *model.Instance) bool {
	return i.Health == model.Unhealthy && i.Process() == nil && time.Duration(i.HeartbeatAge) > r.ForgetTimeout()
}

// dead reports whether all entries of some instances are silent, in all views.
func (r *rings) dead(ids []string) bool {
	for ring, i := range entries(r.views...) {
		if slices.Contains(ids, i.ID) && !silent(ring, i) {
			return false
		}
	}
	return true
}

// instancesOf returns the IDs of the instances in a pod: the one with its name, or else those at its address. Pods
// inherit addresses, so an address does not count for an entry that is silent or has the name of another pod.
func (r *rings) instancesOf(pod kube.PodState, pods podList) []string {
	if r.ids[pod.Name] {
		return []string{pod.Name}
	}
	return slices.DeleteFunc(slices.Clone(r.atHost[pod.IP]), func(id string) bool {
		_, other := pods[id]
		return other
	})
}

// serves reports whether every view shows the instances of a pod as ACTIVE, healthy and ready. It ignores an old entry
// in a ring that the process no longer joins, as long as the process serves in another one.
func (r *rings) serves(pod kube.PodState, pods podList) bool {
	ids := r.instancesOf(pod, pods)
	for _, v := range r.views {
		found := false
		for ring, i := range entries(v) {
			if !slices.Contains(ids, i.ID) || time.Duration(i.HeartbeatAge) > ring.ForgetTimeout() {
				continue
			}
			if found = i.State == "ACTIVE" && i.Health == model.Healthy && i.Confirmed(); !found {
				return false
			}
		}
		if !found {
			return false
		}
	}
	return true
}

// lasts reports whether no wait ends a reason, because its ring lacks nothing and no pod is on its way.
func (r *rings) lasts(reason model.StopReason, pods podList) bool {
	if reason.Code == model.ReasonDataLost {
		return true
	}
	forLack := []model.ReasonCode{model.ReasonNoInstance, model.ReasonWriteQuorum, model.ReasonReadQuorum,
		model.ReasonElected, model.ReasonUnowned, model.ReasonPartitionWrites, model.ReasonPartitionReads}
	for _, pod := range pods {
		if pod.Gossips && isOutOfService(pod) {
			return false
		}
	}
	v := r.views[0]
	ring, isRing := v.Ring(reason.Ring)
	partitions, arePartitions := v.PartitionRing(reason.Ring)
	isWholeRing := isRing && ring.Verdict == model.OK
	areWholePartitions := arePartitions && partitions.Verdict == model.OK
	lacksNothing := (isWholeRing || areWholePartitions) && len(v.Probes().Leases) == 0
	return lacksNothing && reason.If == "" && slices.Contains(forLack, reason.Code)
}

// outOfService describes as leases the pods that look healthy in the rings, but that Services cannot rely on. One that
// is being deleted is about to stop: a rolling update, for example, deletes pods without an eviction. And a new one
// gets no requests until Kubernetes has probed it, so the last distributor must wait for that.
func (r *rings) outOfService(pods podList) []model.Lease {
	var out []model.Lease
	for _, name := range slices.Sorted(maps.Keys(pods)) {
		pod := pods[name]
		state := "terminating"
		if !pod.Terminating {
			if !pod.Unready || !r.serves(pod, pods) {
				continue
			}
			state = "not ready in Kubernetes"
		}
		out = append(out, model.Lease{ID: pod.UID, Holder: "Kubernetes", Reason: "pod " + name + " is " + state,
			Instances: r.instancesOf(pod, pods)})
	}
	return out
}
