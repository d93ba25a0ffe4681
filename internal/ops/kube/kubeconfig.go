// Package kube reads and reaches the pods of a Kubernetes namespace with the credentials of the user.
//
// Start with [Kubeconfig.Open]. The [Cluster] it returns finds the gossip nodes of Tempo, Mimir, Loki, Pyroscope and
// tempod, and is the [client.Platform] of a client.
package kube

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"

	_ "k8s.io/client-go/plugin/pkg/client/auth/oidc" // the one provider of credentials that is no program of its own
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/ringctl/ringctl/internal/support/kubeapi"
)

// Kubeconfig reaches the API servers that kubectl would reach: those in $KUBECONFIG or ~/.kube/config, or the server of
// the pod in which the process runs. The zero value is ready to use.
type Kubeconfig struct {
	mu      sync.Mutex
	servers map[string]*apiServer // by Kubernetes context
}

// Target names the pods of one cluster.
type Target struct {
	// Context is the Kubernetes context, and Namespace the namespace; "" selects the current ones.
	Context, Namespace string
	// Selector is a label selector, for namespaces with several clusters.
	Selector string
}

// ParseTarget reads [CONTEXT/]NAMESPACE. Names of contexts can contain slashes.
func ParseTarget(s string) (Target, error) {
	t := Target{Namespace: s}
	if i := strings.LastIndexByte(s, '/'); i >= 0 {
		t = Target{Context: s[:i], Namespace: s[i+1:]}
	}
	if t.Namespace == "" || strings.ContainsAny(t.Namespace, " \t") {
		return t, fmt.Errorf("invalid Kubernetes namespace %q: use [CONTEXT/]NAMESPACE", s)
	}
	return t, nil
}

// String returns [CONTEXT/]NAMESPACE.
func (t Target) String() string {
	if t.Context == "" {
		return t.Namespace
	}
	return t.Context + "/" + t.Namespace
}

// Open returns a cluster without connecting.
func (k *Kubeconfig) Open(t Target) *Cluster { return &Cluster{kubeconfig: k, target: t} }

// apiServer is the API server of one Kubernetes context.
type apiServer struct {
	api *kubeapi.Client
	// upgrades speaks only HTTP/1.1, because HTTP/2 cannot upgrade a connection to forward a port.
	upgrades  *http.Client
	namespace string // the current one of the context
}

// server returns the API server of a Kubernetes context.
func (k *Kubeconfig) server(kubeContext string) (*apiServer, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if s := k.servers[kubeContext]; s != nil {
		return s, nil
	}
	s, err := loadServer(kubeContext)
	if clientcmd.IsEmptyConfig(err) {
		return nil, errNoKubeconfig
	}
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig: %w", err)
	}
	if k.servers == nil {
		k.servers = map[string]*apiServer{}
	}
	k.servers[kubeContext] = s
	return s, nil
}

var errNoKubeconfig = errors.New("no Kubernetes cluster is configured; set KUBECONFIG, or create ~/.kube/config")

func loadServer(kubeContext string) (*apiServer, error) {
	files := clientcmd.NewDefaultClientConfigLoadingRules()
	chosen := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(files,
		&clientcmd.ConfigOverrides{CurrentContext: kubeContext})
	cfg, err := chosen.ClientConfig()
	if err != nil {
		return nil, err
	}
	namespace, _, err := chosen.Namespace()
	if err != nil {
		return nil, err
	}
	if cfg.ExecProvider != nil { // it would take keys away from the dashboard and from confirmations
		cfg.ExecProvider.StdinUnavailable = true
	}
	// The URL keeps its path, by which gateways such as Rancher's select the cluster.
	base, _, err := rest.DefaultServerUrlFor(cfg)
	if err != nil {
		return nil, err
	}
	requests, err := clientFor(cfg)
	if err != nil {
		return nil, err
	}
	cfg = rest.CopyConfig(cfg)
	cfg.NextProtos = []string{"http/1.1"}
	upgrades, err := clientFor(cfg)
	api := &kubeapi.Client{URL: strings.TrimSuffix(base.String(), "/"), HTTP: requests}
	return &apiServer{api: api, upgrades: upgrades, namespace: namespace}, err
}

// clientFor returns a client that follows no redirect, because its transport adds the credentials to every request.
func clientFor(cfg *rest.Config) (*http.Client, error) {
	transport, err := rest.TransportFor(cfg)
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return &http.Client{Transport: transport, CheckRedirect: stay}, err
}
