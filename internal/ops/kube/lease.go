package kube

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/kubeapi"
)

const (
	leaseName   = "ringctl"
	refusalName = "ringctl-refusal"
	// leaseTries bounds the attempts of a compare-and-swap.
	leaseTries = 20
)

// storedValue is an annotation of a Lease in the namespace of the cluster.
type storedValue struct{ lease, annotation string }

var (
	// storedLeases holds the leases of all callers, so that one compare-and-swap covers them.
	storedLeases = storedValue{leaseName, "ringctl/leases"}
	// storedRefusal has a Lease of its own, so that many refusals cannot make a grant lose its compare-and-swap.
	storedRefusal = storedValue{refusalName, "ringctl/refusal"}
	// storedHandovers are kept in the same Lease, so reading them needs no further permission.
	storedHandovers = storedValue{refusalName, "ringctl/handovers"}
	storedGuard     = storedValue{refusalName, "ringctl/guard"}
)

// leaseObject is the part of a Kubernetes Lease that is needed.
type leaseObject struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Metadata   struct {
		Name            string            `json:"name"`
		ResourceVersion string            `json:"resourceVersion,omitempty"`
		Labels          map[string]string `json:"labels,omitempty"`
		Annotations     map[string]string `json:"annotations"`
	} `json:"metadata"`
}

// UpdateLeases replaces the leases of the namespace by compare-and-swap. update returns nil for no change.
func (c *Cluster) UpdateLeases(ctx context.Context, update func(value []byte) ([]byte, error)) error {
	return c.update(ctx, storedLeases, update)
}

// UpdateRollout is [Cluster.UpdateLeases] for the progress of ringctl rollout in a ring.
func (c *Cluster) UpdateRollout(ctx context.Context, ring string, update func(value []byte) ([]byte, error)) error {
	annotation := fmt.Sprintf("ringctl/rollout-%.8x", sha256.Sum256([]byte(c.target.Selector+ring)))
	return c.update(ctx, storedValue{leaseName, annotation}, update)
}

// LastRefusal returns the last refusal of the namespace's guard; nil if there is none, or if it cannot be read.
func (c *Cluster) LastRefusal(ctx context.Context) *model.Refusal {
	var r model.Refusal
	if c.update(ctx, storedRefusal, func(value []byte) ([]byte, error) { return nil, json.Unmarshal(value, &r) }) != nil {
		return nil
	}
	r.Pod, r.Ring, r.Reason = printableLine(r.Pod), printableLine(r.Ring), printableLine(r.Reason)
	return &r
}

// StoreRefusal sets the result of [Cluster.LastRefusal], unless another replica of the guard has stored a later one.
func (c *Cluster) StoreRefusal(ctx context.Context, r model.Refusal) error {
	return c.update(ctx, storedRefusal, func(value []byte) ([]byte, error) {
		var stored model.Refusal
		if json.Unmarshal(value, &stored) == nil && stored.At.After(r.At) {
			return nil, nil
		}
		return json.Marshal(r)
	})
}

// Handovers returns those of the namespace's guard; none if they cannot be read.
func (c *Cluster) Handovers(ctx context.Context) (all []model.Handover) {
	_ = c.UpdateHandovers(ctx, func(stored []model.Handover) []model.Handover { all = stored; return stored })
	for i := range all {
		h := &all[i]
		for _, text := range []*string{&h.Ring, &h.ID, &h.Pod, &h.Waits} {
			*text = printableLine(*text)
		}
	}
	return all
}

// UpdateHandovers replaces the handovers of the namespace's guard by compare-and-swap, unless update returns the same.
// update may change its argument, and may be called again.
func (c *Cluster) UpdateHandovers(ctx context.Context, update func([]model.Handover) []model.Handover) error {
	return c.update(ctx, storedHandovers, func(value []byte) ([]byte, error) {
		var stored []model.Handover
		if len(value) > 0 {
			if err := json.Unmarshal(value, &stored); err != nil {
				return nil, fmt.Errorf("read the annotation %s of Lease %s: %w", storedHandovers.annotation, refusalName, err)
			}
		}
		if next := update(slices.Clone(stored)); !slices.Equal(next, stored) {
			return json.Marshal(next)
		}
		return nil, nil
	})
}

func (c *Cluster) update(ctx context.Context, v storedValue, update func([]byte) ([]byte, error)) error {
	if _, err := c.list(ctx, listInterval); err != nil { // finds the namespace
		return err
	}
	api, err := c.connect()
	if err != nil {
		return err
	}
	leases := "/apis/coordination.k8s.io/v1/namespaces/" + url.PathEscape(c.target.Namespace) + "/leases"
	for range leaseTries {
		if code, err := v.update(ctx, api, leases, update); code != http.StatusConflict {
			return err
		}
	}
	return errors.New("other callers changed the Lease at every attempt")
}

// update makes one attempt and returns the status of its last request.
func (v storedValue) update(ctx context.Context, api *kubeapi.Client, leases string,
	update func([]byte) ([]byte, error)) (int, error) {
	l := leaseObject{APIVersion: "coordination.k8s.io/v1", Kind: "Lease"}
	l.Metadata.Name = v.lease
	method, path := http.MethodPut, leases+"/"+v.lease
	code, body, err := api.Do(ctx, http.MethodGet, path, nil)
	if code == http.StatusNotFound {
		method, path, err = http.MethodPost, leases, nil
	} else if err == nil {
		err = json.Unmarshal(body, &l)
	}
	if err != nil {
		return code, fmt.Errorf("read: %w", err)
	}
	var value []byte
	if value, err = update(append(value, l.Metadata.Annotations[v.annotation]...)); err != nil || value == nil {
		return code, err
	}
	if l.Metadata.Annotations == nil {
		l.Metadata.Annotations = map[string]string{}
	}
	l.Metadata.Annotations[v.annotation] = string(value)
	if body, err = json.Marshal(l); err != nil {
		return code, err
	}
	code, _, err = api.Do(ctx, method, path, body)
	return code, err
}
