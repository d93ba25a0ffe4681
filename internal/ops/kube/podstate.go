package kube

import (
	"context"
	"maps"
	"slices"
	"time"
)

// PodState describes a pod for a decision about its eviction.
type PodState struct {
	// UID differs between pods that have the same name one after the other.
	Name, UID, IP string
	Annotations   map[string]string
	// Gossips is true if it has a gossip port.
	Gossips bool
	// Running is false before its process starts, after that has ended, and between two restarts.
	Running bool
	// Terminating is true from its deletion on, while its process may still serve.
	Terminating bool
	// Unready is true while Kubernetes keeps it out of Services. That lasts until the first probe after it is ready.
	Unready bool
	// Disrupted is true if Kubernetes itself is about to remove it, as for a preemption or a lost node.
	Disrupted bool
	// Set is its StatefulSet, and Revision the version of that from which it was made; "" if it has none.
	Set, Revision string
	// Restarting is true between two runs of its process. Failing is true if the kubelet reports a container that is not
	// ready, which that of a lost node cannot.
	Restarting, Failing bool
	// Lasting is true if a volume of its process outlives it.
	Lasting bool
	// Killed is the end of its grace period; zero before its deletion.
	Killed time.Time
	// Startup is the time from its creation until it last became ready; zero if it is not.
	Startup time.Duration
	// ReadySince is the time at which it last became ready; zero if it is not.
	ReadySince time.Time
}

// ListPods returns pods that are at most maxAge old.
func (c *Cluster) ListPods(ctx context.Context, maxAge time.Duration) ([]PodState, error) {
	pods, err := c.list(ctx, maxAge)
	if err != nil {
		return nil, err
	}
	out := make([]PodState, len(pods))
	for i := range pods {
		p := &pods[i]
		_, port := p.gossip()
		stopped := func(s containerStatus) bool {
			isMain := s.Name == p.main().Name
			return isMain && (s.State.Waiting != nil || s.State.Terminated != nil)
		}
		out[i] = PodState{Name: p.Metadata.Name, UID: p.Metadata.UID, IP: p.Status.PodIP,
			Annotations: p.Metadata.Annotations, Gossips: port > 0, Terminating: !p.Metadata.DeletionTimestamp.IsZero(),
			Running:   p.Status.Phase == "Running" && !slices.ContainsFunc(p.Status.ContainerStatuses, stopped),
			Unready:   p.condition("Ready").Status == "False",
			Disrupted: p.condition("DisruptionTarget").Status == "True",
			Failing:   p.condition("ContainersReady").Status == "False"}
		out[i].Killed = p.Metadata.DeletionTimestamp
		out[i].Restarting = p.Status.Phase == "Running" && !out[i].Running
		if mounts := p.mounts(); mounts != nil {
			out[i].Lasting = slices.Contains(slices.Collect(maps.Values(mounts.Lasting)), true)
		}
		if ready := p.condition("Ready"); ready.Status == "True" {
			out[i].Startup = max(ready.LastTransitionTime.Sub(p.Metadata.CreationTimestamp), 0)
			out[i].ReadySince = ready.LastTransitionTime
		}
		for _, owner := range p.Metadata.OwnerReferences {
			if owner.Kind == "StatefulSet" {
				out[i].Set, out[i].Revision = owner.Name, p.Metadata.Labels["controller-revision-hash"]
			}
		}
	}
	return out, nil
}
