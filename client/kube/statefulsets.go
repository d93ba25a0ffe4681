package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// statefulSet is the part of a StatefulSet that is needed.
type statefulSet struct {
	Metadata struct {
		Name              string
		Labels            map[string]string
		DeletionTimestamp time.Time
	}
	Spec struct {
		Replicas       int
		Ordinals       struct{ Start int }
		UpdateStrategy struct{ Type string }
	}
	Status struct {
		UpdateRevision string
		ReadyReplicas  int
	}
}

// statefulSets decodes the StatefulSets of the namespace, or the one with a name.
func (c *Inside) statefulSets(ctx context.Context, name string, into any) (code int, err error) {
	path := "/apis/apps/v1/namespaces/" + url.PathEscape(c.target.Namespace) + "/statefulsets/" + url.PathEscape(name)
	code, body, err := c.api.do(ctx, http.MethodGet, strings.TrimSuffix(path, "/"), nil)
	if err == nil {
		err = json.Unmarshal(body, into)
	}
	return code, err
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
	var set statefulSet
	switch code, err := c.statefulSets(ctx, name, &set); {
	case code == http.StatusNotFound, !set.Metadata.DeletionTimestamp.IsZero():
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read StatefulSet %s: %w", name, err)
	}
	return &Ordinals{set.Spec.Ordinals.Start, set.Spec.Replicas}, nil
}

// ManualSet is a StatefulSet whose outdated pods Kubernetes does not replace by itself.
type ManualSet struct {
	// Revision is that of the pods which it creates now.
	Revision string
	// Ready is true if it has as many ready pods as it wants.
	Ready bool
	// Grouped is true if it has the label by which Grafana's rollout-operator finds its work. Charts set that label also
	// if they do not install the operator.
	Grouped bool
}

// ManualSets returns by name the StatefulSets with the update strategy OnDelete.
func (c *Inside) ManualSets(ctx context.Context) (map[string]ManualSet, error) {
	var list struct{ Items []statefulSet }
	if _, err := c.statefulSets(ctx, "", &list); err != nil {
		return nil, fmt.Errorf("list StatefulSets: %w", err)
	}
	out := map[string]ManualSet{}
	for _, s := range list.Items {
		_, grouped := s.Metadata.Labels["rollout-group"]
		if s.Spec.UpdateStrategy.Type == "OnDelete" && s.Status.UpdateRevision != "" {
			out[s.Metadata.Name] = ManualSet{s.Status.UpdateRevision, s.Status.ReadyReplicas >= s.Spec.Replicas, grouped}
		}
	}
	return out, nil
}

// Evict asks for the eviction of a pod, but not of a successor with its name. All webhooks and its disruption budget
// must agree. A pod that is gone already is no error.
func (c *Inside) Evict(ctx context.Context, pod PodState) error {
	type object = map[string]any
	body, err := json.Marshal(object{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": object{"name": pod.Name},
		"deleteOptions": object{"preconditions": object{"uid": pod.UID}}})
	code := 0
	if err == nil {
		code, _, err = c.api.do(ctx, http.MethodPost, c.path("/"+url.PathEscape(pod.Name)+"/eviction"), body)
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
		code, _, err = c.api.do(ctx, http.MethodDelete, c.path("/"+url.PathEscape(pod.Name)), body)
	}
	if err != nil && code != http.StatusNotFound && code != http.StatusConflict {
		return fmt.Errorf("delete pod %s: %w", pod.Name, err)
	}
	return nil
}
