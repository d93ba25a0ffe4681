package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// statefulSet is the part of a StatefulSet that is needed.
type statefulSet struct {
	Metadata struct {
		Name                string
		Generation          int64
		Labels, Annotations map[string]string
		OwnerReferences     []struct{ Controller bool }
		DeletionTimestamp   time.Time
	}
	Spec struct {
		Replicas, MinReadySeconds int

		Ordinals       struct{ Start int }
		UpdateStrategy struct {
			Type          string
			RollingUpdate struct{ Partition int }
		}
	}
	Status struct {
		ObservedGeneration               int64
		UpdateRevision                   string
		ReadyReplicas, AvailableReplicas int
	}
}

// apps returns the API path of a kind of workloads.
func (c *Cluster) apps(kind string) string {
	return "/apis/apps/v1/namespaces/" + url.PathEscape(c.target.Namespace) + "/" + kind
}

// StatefulSet describes which pods a StatefulSet wants, and who replaces them.
type StatefulSet struct {
	ManualSet
	// Wanted are the ordinals of its pods, and Updated those that are to have its Revision.
	Wanted, Updated Ordinals
	// Manual is true for the update strategy OnDelete, and Operated if an operator owns it.
	Manual, Operated bool
	Annotations      map[string]string
	// Lagging is true while its status describes an earlier spec, so that any of its pods may be outdated.
	Lagging bool
	// MinReady is the time for which a new pod has to be ready before the next one is replaced.
	MinReady time.Duration
}

// StatefulSets returns by name those that are not deleted, at most maxAge old. Without the permission to list them, it
// reads those of the given names.
func (c *Cluster) StatefulSets(ctx context.Context, maxAge time.Duration, names ...string) (map[string]StatefulSet,
	error) {
	api, err := c.connect()
	if err != nil {
		return nil, err
	}
	sets, code, err := c.sets.Get(ctx, api, c.apps("statefulsets"), maxAge)
	for i := 0; denied(code) && i < len(names) && (i == 0 || err == nil); i++ {
		var s statefulSet
		var status int
		if status, err = api.Get(ctx, c.apps("statefulsets/"+url.PathEscape(names[i])), &s); status == http.StatusNotFound {
			err = nil
			continue
		}
		s.Metadata.Name = names[i]
		sets = append(sets, s)
	}
	if err != nil {
		return nil, fmt.Errorf("read StatefulSets: %w", err)
	}
	out := map[string]StatefulSet{}
	for _, s := range sets {
		if !s.Metadata.DeletionTimestamp.IsZero() {
			continue
		}
		_, grouped := s.Metadata.Labels["rollout-group"]
		first, kept := s.Spec.Ordinals.Start, s.Spec.UpdateStrategy.RollingUpdate.Partition
		ready := s.Status.ReadyReplicas
		if s.Spec.MinReadySeconds > 0 {
			ready = s.Status.AvailableReplicas
		}
		out[s.Metadata.Name] = StatefulSet{
			ManualSet: ManualSet{s.Status.UpdateRevision, ready >= s.Spec.Replicas, grouped},
			Lagging:   s.Status.ObservedGeneration < s.Metadata.Generation,
			MinReady:  time.Duration(s.Spec.MinReadySeconds) * time.Second,
			Wanted:    Ordinals{first, s.Spec.Replicas}, Updated: Ordinals{first + kept, s.Spec.Replicas - kept},
			Manual: s.Spec.UpdateStrategy.Type == "OnDelete", Annotations: s.Metadata.Annotations,
			Operated: slices.Contains(s.Metadata.OwnerReferences, struct{ Controller bool }{true})}
	}
	return out, nil
}

// denied reports whether a status shows that the caller cannot read something.
func denied(code int) bool { return code == http.StatusForbidden || code == http.StatusNotFound }

// HasRolloutOperator reports whether the namespace has Grafana's rollout-operator, by the image or the name of a
// container. Its Deployment counts also without pods, because scaling it to zero is a way to pause it.
func (c *Cluster) HasRolloutOperator(ctx context.Context) (bool, error) {
	api, err := c.connect()
	if err != nil {
		return false, err
	}
	var deployments struct {
		Items []struct{ Spec struct{ Template pod } }
	}
	if code, err := api.Get(ctx, c.apps("deployments"), &deployments); err != nil && !denied(code) {
		return false, fmt.Errorf("list Deployments: %w", err)
	}
	runs := func(p pod) bool {
		return slices.ContainsFunc(p.Spec.Containers, func(c container) bool {
			return strings.Contains(c.Name+" "+c.Image, "rollout-operator")
		})
	}
	found := slices.ContainsFunc(c.pods.Last(), runs)
	for _, d := range deployments.Items {
		found = found || runs(d.Spec.Template)
	}
	return found, nil
}

// Recreates reports whether a StatefulSet wants a pod with this name, so that the pod returns after a deletion.
func (c *Inside) Recreates(ctx context.Context, pod string) (bool, error) {
	name, numbered := strings.CutSuffix(strings.TrimRight(pod, "0123456789"), "-")
	if !numbered || name == "" {
		return false, nil
	}
	wanted, err := c.Wanted(ctx, name)
	return wanted != nil && wanted.Has(pod), err
}

// Ordinals are the numbers of the pods that a StatefulSet wants.
type Ordinals struct{ First, Count int }

// Has reports whether the name of a pod ends in one of the numbers.
func (o Ordinals) Has(pod string) bool {
	n, err := strconv.Atoi(pod[strings.LastIndexByte(pod, '-')+1:])
	return err == nil && o.First <= n && n < o.First+o.Count
}

// Wanted returns the ordinals of a StatefulSet; nil if it is deleted.
func (c *Inside) Wanted(ctx context.Context, name string) (*Ordinals, error) {
	sets, err := c.StatefulSets(ctx, 0, name)
	if set, found := sets[name]; found {
		return &set.Wanted, nil
	}
	return nil, err
}

// ManualSet is a StatefulSet whose outdated pods Kubernetes does not replace by itself.
type ManualSet struct {
	// Revision is that of the pods which it creates now.
	Revision string
	// Ready is true if it has as many ready pods as it wants. A pod counts after minReadySeconds.
	Ready bool
	// Grouped is true if it has the label by which Grafana's rollout-operator finds its work. Charts set that label also
	// if they do not install the operator.
	Grouped bool
}

// Evict asks for the eviction of a pod, but not of a successor with its name. All webhooks and its disruption budget
// must agree. A pod that is gone already is no error.
func (c *Inside) Evict(ctx context.Context, pod PodState) error {
	type object = map[string]any
	body, err := json.Marshal(object{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": object{"name": pod.Name},
		"deleteOptions": object{"preconditions": object{"uid": pod.UID}}})
	code := 0
	if err == nil {
		code, _, err = c.api.Do(ctx, http.MethodPost, c.path("/"+url.PathEscape(pod.Name)+"/eviction"), body)
	}
	if err != nil && code != http.StatusNotFound && code != http.StatusConflict {
		return fmt.Errorf("evict pod %s: %w", pod.Name, err)
	}
	return nil
}

// Delete is [Inside.Evict] without regard to disruption budgets, as in a scale-down.
func (c *Inside) Delete(ctx context.Context, pod PodState) error {
	body, err := json.Marshal(map[string]any{"preconditions": map[string]string{"uid": pod.UID}})
	code := 0
	if err == nil {
		code, _, err = c.api.Do(ctx, http.MethodDelete, c.path("/"+url.PathEscape(pod.Name)), body)
	}
	if err != nil && code != http.StatusNotFound && code != http.StatusConflict {
		return fmt.Errorf("delete pod %s: %w", pod.Name, err)
	}
	return nil
}
