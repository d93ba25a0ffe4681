package kube

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
)

const (
	// leaseName is the Lease in the namespace of the cluster. Its annotation holds the leases of all callers, so that
	// one compare-and-swap covers them.
	leaseName       = "ringctl"
	leaseAnnotation = "ringctl/leases"
	// leaseTries bounds the attempts of a compare-and-swap.
	leaseTries = 20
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
	if _, err := c.list(ctx, listInterval); err != nil { // finds the namespace
		return err
	}
	p, err := c.kubectl.proxy(c.target.Context)
	if err != nil {
		return err
	}
	leases := "/apis/coordination.k8s.io/v1/namespaces/" + url.PathEscape(c.target.Namespace) + "/leases"
	for range leaseTries {
		if code, err := updateLease(ctx, p, leases, update); code != http.StatusConflict {
			return err
		}
	}
	return errors.New("other callers changed the Lease at every attempt")
}

// updateLease makes one attempt and returns the status of its last request.
func updateLease(ctx context.Context, p *proxy, leases string, update func([]byte) ([]byte, error)) (int, error) {
	l := leaseObject{APIVersion: "coordination.k8s.io/v1", Kind: "Lease"}
	l.Metadata.Name = leaseName
	method, path := http.MethodPut, leases+"/"+leaseName
	code, body, err := p.do(ctx, http.MethodGet, path, nil)
	if code == http.StatusNotFound {
		method, path, err = http.MethodPost, leases, nil
	} else if err == nil {
		err = json.Unmarshal(body, &l)
	}
	if err != nil {
		return code, fmt.Errorf("read: %w", err)
	}
	var value []byte
	if value, err = update(append(value, l.Metadata.Annotations[leaseAnnotation]...)); err != nil || value == nil {
		return code, err
	}
	if l.Metadata.Annotations == nil {
		l.Metadata.Annotations = map[string]string{}
	}
	l.Metadata.Annotations[leaseAnnotation] = string(value)
	if body, err = json.Marshal(l); err != nil {
		return code, err
	}
	code, _, err = p.do(ctx, method, path, body)
	return code, err
}
