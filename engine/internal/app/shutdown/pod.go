package shutdown

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/support/kubeapi"
)

// stopReason says why Kubernetes stops a pod. Only the last owner of data that is scaled away has to hand it over.
type stopReason int

const (
	// restart is the default: an upgrade, an eviction, or an unknown reason. The pod comes back.
	restart stopReason = iota
	// scaleDown removes the pod for good while others stay.
	scaleDown
	// uninstall removes all pods of the StatefulSet.
	uninstall
)

func (r stopReason) String() string { return [...]string{"restart", "scale-down", "uninstall"}[r] }

// ownPod is the pod in which this process runs.
type ownPod struct {
	// URL is the base URL of the API server.
	URL string
	// Namespace and Name identify the pod. Its StatefulSet has the same name without the number at the end.
	Namespace, Name string
	// TokenFile contains the bearer token, which Kubernetes renews.
	TokenFile string
	HTTP      *http.Client
}

// openPod returns the pod of this process. It is nil outside Kubernetes and in pods without credentials. An error means
// that the credentials do not permit to read the StatefulSet.
func openPod(ctx context.Context, name string) (*ownPod, error) {
	host := os.Getenv("KUBERNETES_SERVICE_HOST")
	if _, err := os.Stat(filepath.Join(kubeapi.ServiceAccount, "namespace")); host == "" || err != nil {
		return nil, nil //nolint:nilerr,nilnil // documented
	}
	server := net.JoinHostPort(host, os.Getenv("KUBERNETES_SERVICE_PORT"))
	api, namespace, err := kubeapi.InCluster(server, kubeapi.ServiceAccount)
	if err != nil {
		return nil, fmt.Errorf("kubernetes: %w", err)
	}
	api.HTTP.Timeout = 5 * time.Second
	p := &ownPod{URL: api.URL, Namespace: namespace, Name: name, TokenFile: api.TokenFile, HTTP: api.HTTP}
	if _, err := p.statefulSet(ctx); err != nil {
		return nil, err
	}
	return p, nil
}

// Reason returns the reason why this pod is asked to stop now. A nil pod always restarts.
func (p *ownPod) Reason(ctx context.Context) stopReason {
	if p == nil {
		return restart
	}
	s, err := p.statefulSet(ctx)
	switch {
	case errors.Is(err, errGone) || err == nil && s.Metadata.DeletionTimestamp != "":
		return uninstall
	case err != nil || s.Spec.Replicas == nil:
		return restart
	case *s.Spec.Replicas == 0:
		return uninstall
	}
	_, number, _ := cutNumber(p.Name)
	if number >= s.Spec.Ordinals.Start+*s.Spec.Replicas {
		return scaleDown
	}
	return restart
}

type statefulSet struct {
	Metadata struct {
		DeletionTimestamp string `json:"deletionTimestamp"`
	} `json:"metadata"`
	Spec struct {
		Replicas *int `json:"replicas"`
		Ordinals struct {
			Start int `json:"start"`
		} `json:"ordinals"`
	} `json:"spec"`
}

// errGone reports a StatefulSet that does not exist, or a revoked permission to read it: both are removed together.
var errGone = errors.New("the StatefulSet is gone")

func (p *ownPod) statefulSet(ctx context.Context) (*statefulSet, error) {
	name, _, ok := cutNumber(p.Name)
	if !ok {
		return nil, fmt.Errorf("kubernetes: pod %s does not belong to a StatefulSet", p.Name)
	}
	var s statefulSet
	api := kubeapi.Client{URL: p.URL, TokenFile: p.TokenFile, HTTP: p.HTTP}
	switch code, err := api.Get(ctx, "/apis/apps/v1/namespaces/"+p.Namespace+"/statefulsets/"+name, &s); {
	case code == http.StatusNotFound, code == http.StatusForbidden, code == http.StatusUnauthorized:
		return nil, fmt.Errorf("kubernetes: read StatefulSet %s: %w: %w", name, err, errGone)
	case err != nil:
		return nil, fmt.Errorf("kubernetes: read StatefulSet %s: %w", name, err)
	}
	return &s, nil
}

// cutNumber divides the name of a pod into that of its StatefulSet and its number.
func cutNumber(pod string) (set string, number int, ok bool) {
	i := strings.LastIndexByte(pod, '-')
	if i <= 0 {
		return "", 0, false
	}
	number, err := strconv.Atoi(pod[i+1:])
	return pod[:i], number, err == nil
}
