package kube

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// ServiceAccount is the directory in which Kubernetes mounts the credentials of a pod.
const ServiceAccount = "/var/run/secrets/kubernetes.io/serviceaccount"

// Inside is a [Cluster] for a process that runs in a pod of the same namespace. It needs no kubectl: it calls the API
// server with the pod's service account, and connects to other pods directly.
type Inside struct {
	*Cluster
	api *proxy
}

// OpenInside returns the cluster in the namespace of a service account, without connecting. server is the HOST:PORT of
// the API server, dir is usually [ServiceAccount], and selector is that of a [Target].
func OpenInside(server, dir, selector string) (*Inside, error) {
	namespace, err := os.ReadFile(filepath.Join(dir, "namespace"))
	if err != nil {
		return nil, fmt.Errorf("read the service account: %w", err)
	}
	ca, err := os.ReadFile(filepath.Join(dir, "ca.crt"))
	if err != nil {
		return nil, fmt.Errorf("read the service account: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(ca) {
		return nil, errors.New("read the service account: ca.crt contains no certificate")
	}
	next := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}}
	api := &proxy{http: &http.Client{Timeout: 30 * time.Second,
		Transport: accountTransport{server, filepath.Join(dir, "token"), next}}}
	running := &Kubectl{proxies: map[string]*proxy{"": api}} // this proxy never ends, so kubectl never starts
	return &Inside{running.Open(Target{Namespace: strings.TrimSpace(string(namespace)), Selector: selector}), api}, nil
}

// accountTransport does the work of `kubectl proxy`: it sends requests to the API server, with a token.
type accountTransport struct {
	server, tokenFile string
	next              http.RoundTripper
}

func (t accountTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	token, err := os.ReadFile(t.tokenFile) // each time, because Kubernetes renews it
	if err != nil {
		return nil, err
	}
	req = req.Clone(req.Context())
	req.URL.Scheme, req.URL.Host, req.Host = "https", t.server, t.server
	req.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(token)))
	return t.next.RoundTrip(req)
}

// Name returns the namespace. Unlike that of a [Cluster], it never waits for the API server.
func (c *Inside) Name() string { return c.target.Namespace }

// Dial connects to an address directly.
func (c *Inside) Dial(ctx context.Context, addr string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", addr)
}

// DialsDirectly tells a client that it also reaches what is no pod, such as the brokers of Kafka.
func (c *Inside) DialsDirectly() bool { return true }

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
}

// PodStates lists the pods anew.
func (c *Inside) PodStates(ctx context.Context) ([]PodState, error) {
	pods, err := c.list(ctx, 0)
	if err != nil {
		return nil, err
	}
	out := make([]PodState, len(pods))
	for i := range pods {
		p := &pods[i]
		container, port := p.gossip()
		stopped := func(s containerStatus) bool {
			isMain := s.Name == container || len(p.Spec.Containers) == 1
			return isMain && (s.State.Waiting != nil || s.State.Terminated != nil)
		}
		out[i] = PodState{Name: p.Metadata.Name, UID: p.Metadata.UID, IP: p.Status.PodIP,
			Annotations: p.Metadata.Annotations, Gossips: port > 0, Terminating: !p.Metadata.DeletionTimestamp.IsZero(),
			Running:   p.Status.Phase == "Running" && !slices.ContainsFunc(p.Status.ContainerStatuses, stopped),
			Unready:   slices.Contains(p.Status.Conditions, podCondition{"Ready", "False"}),
			Disrupted: slices.Contains(p.Status.Conditions, podCondition{"DisruptionTarget", "True"})}
		for _, owner := range p.Metadata.OwnerReferences {
			if owner.Kind == "StatefulSet" {
				out[i].Set, out[i].Revision = owner.Name, p.Metadata.Labels["controller-revision-hash"]
			}
		}
	}
	return out, nil
}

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
		code, _, err = c.api.do(ctx, http.MethodPost, path, body)
	}
	if err != nil && code != http.StatusConflict {
		return fmt.Errorf("create an event: %w", err)
	}
	return nil
}
