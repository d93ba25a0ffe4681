// Package kube reads and reaches the pods of a Kubernetes namespace with the kubectl and the credentials of the user.
//
// Start with [Kubectl.Open]. The [Cluster] it returns finds the gossip nodes of Tempo, Mimir, Loki, Pyroscope and tempod,
// and is the [client.Platform] of a client. All requests pass through one `kubectl proxy`, which listens on a Unix socket
// that only the user can open.
package kube

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"

	"github.com/ringctl/ringctl/internal/support/kubeapi"
)

// Kubectl runs kubectl. Close ends all its processes.
type Kubectl struct {
	// Path is the program; "" is kubectl on the PATH.
	Path string

	mu      sync.Mutex
	proxies map[string]*proxy // by Kubernetes context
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
func (k *Kubectl) Open(t Target) *Cluster { return &Cluster{kubectl: k, target: t} }

// Close ends all processes.
func (k *Kubectl) Close() {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, p := range k.proxies {
		p.stop()
	}
	k.proxies = nil
}

// command returns a call of kubectl with a Kubernetes context.
func (k *Kubectl) command(kubeContext string, args ...string) *exec.Cmd {
	path := k.Path
	if path == "" {
		path = "kubectl"
	}
	if kubeContext != "" {
		args = append([]string{"--context=" + kubeContext}, args...)
	}
	return exec.Command(path, args...)
}

// namespace returns the current namespace of a Kubernetes context.
func (k *Kubectl) namespace(kubeContext string) (string, error) {
	cmd := k.command(kubeContext, "config", "view", "--minify", "--output=jsonpath={..namespace}")
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", failure("config view", err, stderr.String())
	}
	if len(out) == 0 {
		return "default", nil
	}
	return string(out), nil
}

// proxy is a running `kubectl proxy`.
type proxy struct {
	dir, socket string
	cmd         *exec.Cmd
	ended       chan struct{}
	api         *kubeapi.Client
	// indirect reports whether the API server is behind another proxy, so that this one cannot forward ports.
	indirect func() bool
}

// proxy returns the proxy for a Kubernetes context. It starts one if there is none or it has ended.
func (k *Kubectl) proxy(kubeContext string) (*proxy, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if p := k.proxies[kubeContext]; p != nil {
		select {
		case <-p.ended:
			p.stop()
		default:
			return p, nil
		}
	}
	p, err := k.startProxy(kubeContext)
	if err != nil {
		return nil, err
	}
	if k.proxies == nil {
		k.proxies = map[string]*proxy{}
	}
	k.proxies[kubeContext] = p
	return p, nil
}

func (k *Kubectl) startProxy(kubeContext string) (*proxy, error) {
	dir, err := os.MkdirTemp("", "ringctl-") // only the user can enter it
	if err != nil {
		return nil, err
	}
	p := &proxy{dir: dir, socket: filepath.Join(dir, "kubectl"), ended: make(chan struct{})}
	p.cmd = k.command(kubeContext, "proxy", "--unix-socket="+p.socket, "--accept-paths="+acceptedPaths,
		"--append-server-path") // gateways such as Rancher's select the cluster by that path
	p.indirect = sync.OnceValue(func() bool { return k.behindProxy(kubeContext) })
	var stderr bytes.Buffer
	p.cmd.Stderr = &stderr
	stdout, err := p.cmd.StdoutPipe()
	if err == nil {
		err = p.cmd.Start()
	}
	if err != nil {
		_ = os.RemoveAll(dir)
		return nil, failure("proxy", err, "")
	}
	line, err := bufio.NewReader(stdout).ReadString('\n') // "Starting to serve on …"
	go func() {
		_, _ = io.Copy(io.Discard, stdout)
		_ = p.cmd.Wait()
		close(p.ended)
	}()
	if err != nil {
		p.stop()
		return nil, failure("proxy", err, line+stderr.String())
	}
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) { return p.dial(ctx) }
	p.api = &kubeapi.Client{URL: "http://localhost", HTTP: &http.Client{Transport: &http.Transport{DialContext: dial}}}
	return p, nil
}

func (p *proxy) dial(ctx context.Context) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "unix", p.socket)
}

func (p *proxy) stop() {
	_ = p.cmd.Process.Kill()
	<-p.ended
	_ = os.RemoveAll(p.dir)
}

// acceptedPaths are the only parts of the Kubernetes API that the proxy forwards.
const acceptedPaths = `^/api/v1/namespaces/[^/]+/(pods(/[^/]+/(log|portforward))?|secrets/[^/]+)$,` +
	`^/api/v1/namespaces/[^/]+$,^/apis/apps/v1/namespaces/[^/]+/(deployments|statefulsets(/[^/]+)?)$,` +
	`^/apis/coordination\.k8s\.io/v1/namespaces/[^/]+/leases(/(` + leaseName + `|` + refusalName + `))?$`

// failure describes a failed call of kubectl.
func failure(verb string, err error, output string) error {
	if errors.Is(err, exec.ErrNotFound) {
		return errors.New("kubectl is not installed, or not on the PATH")
	}
	if output = strings.TrimSpace(output); output != "" {
		return fmt.Errorf("kubectl %s: %s", verb, output)
	}
	return fmt.Errorf("kubectl %s: %w", verb, err)
}
