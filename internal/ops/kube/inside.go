package kube

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/support/kubeapi"
)

// ServiceAccount is the directory in which Kubernetes mounts the credentials of a pod.
const ServiceAccount = kubeapi.ServiceAccount

// Inside is a [Cluster] for a process that runs in a pod of the same namespace. It calls the API
// server with the pod's service account, and connects to other pods directly.
type Inside struct {
	*Cluster
	api *kubeapi.Client
}

// OpenInside returns the cluster in the namespace of a service account, without connecting. server is the HOST:PORT of
// the API server, dir is usually [ServiceAccount], and selector is that of a [Target].
func OpenInside(server, dir, selector string) (*Inside, error) {
	api, namespace, err := kubeapi.InCluster(server, dir)
	if err != nil {
		return nil, err
	}
	own := &Kubeconfig{servers: map[string]*apiServer{"": {api: api}}}
	return &Inside{own.Open(Target{Namespace: namespace, Selector: selector}), api}, nil
}

// Watch spares the listing of pods and StatefulSets while they do not change, until ctx ends. It calls changed when a
// StatefulSet may have changed.
func (c *Inside) Watch(ctx context.Context, changed func()) {
	var wg sync.WaitGroup
	wg.Go(func() { c.pods.Watch(ctx, c.api, c.selectedPods(), func() {}) })
	c.sets.Watch(ctx, c.api, c.apps("statefulsets"), changed)
	wg.Wait()
}

// Name returns the namespace. Unlike that of a [Cluster], it never waits for the API server.
func (c *Inside) Name() string { return c.target.Namespace }

// Dial connects to an address directly.
func (c *Inside) Dial(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	host, port, _ := net.SplitHostPort(addr) // the dialer has checked it
	pods, _ := c.pods.LastWithVersion()      // a dial must not wait for the API server
	return c.authenticate(ctx, conn, withIP(pods, host), port)
}

// DialsDirectly tells a client that it also reaches what is no pod, such as the brokers of Kafka.
func (c *Inside) DialsDirectly() bool { return true }

// PodEvent is a Kubernetes event about a pod.
type PodEvent struct {
	Pod, UID string
	// Source names the component, and Reason is one word in UpperCamelCase.
	Source, Reason, Message string
	Warning                 bool
	// OncePer, if set, limits the events with this pod and reason to one in each such period, from all callers.
	OncePer time.Duration
}

// Record creates an event.
func (c *Inside) Record(ctx context.Context, e PodEvent) error {
	kind, now := "Normal", time.Now().UTC().Format(time.RFC3339)
	if e.Warning {
		kind = "Warning"
	}
	type object = map[string]string
	metadata := object{"generateName": "ringctl-"}
	if e.OncePer > 0 { // the API server refuses a second event with one name
		sum := sha256.Sum256(fmt.Appendln(nil, e.Source, e.Pod, e.Reason, time.Now().Truncate(e.OncePer).Unix()))
		metadata = object{"name": fmt.Sprintf("ringctl-%x", sum[:8])}
	}
	code := 0
	body, err := json.Marshal(map[string]any{
		"metadata": metadata,
		"involvedObject": object{"apiVersion": "v1", "kind": "Pod", "namespace": c.target.Namespace,
			"name": e.Pod, "uid": e.UID},
		"source": object{"component": e.Source}, "type": kind, "reason": e.Reason, "message": e.Message,
		"count": 1, "firstTimestamp": now, "lastTimestamp": now,
	})
	if err == nil {
		path := "/api/v1/namespaces/" + url.PathEscape(c.target.Namespace) + "/events"
		code, _, err = c.api.Do(ctx, http.MethodPost, path, body)
	}
	if err != nil && code != http.StatusConflict {
		return fmt.Errorf("create an event: %w", err)
	}
	return nil
}
