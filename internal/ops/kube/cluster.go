package kube

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/kubeapi"
	"github.com/ringctl/ringctl/internal/support/naming"
)

// listInterval bounds the age of a list of pods.
const listInterval = 5 * time.Second

// Cluster is the gossip cluster in a namespace.
type Cluster struct {
	kubeconfig *Kubeconfig
	pods       kubeapi.List[pod]
	sets       kubeapi.List[statefulSet]
	secrets    clusterSecrets

	mu     sync.Mutex
	target Target
}

// Name returns [CONTEXT/]NAMESPACE.
func (c *Cluster) Name() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.target.String()
}

// Seeds returns the gossip addresses of all running pods.
func (c *Cluster) Seeds(ctx context.Context) ([]string, error) {
	pods, err := c.list(ctx, listInterval)
	if err != nil {
		return nil, err
	}
	return members(pods, c.target)
}

// Pods describes the pods as listed last.
func (c *Cluster) Pods() []model.Pod {
	pods, version := c.pods.LastWithVersion()
	out := make([]model.Pod, len(pods))
	for i := range pods {
		out[i] = pods[i].summary()
		out[i].Bookmark = pods[i].bookmark(version)
	}
	return out
}

// connect returns the client of the API server. From then on, the namespace is known and does not change.
func (c *Cluster) connect() (*kubeapi.Client, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s, err := c.kubeconfig.server(c.target.Context)
	if err != nil {
		return nil, err
	}
	if c.target.Namespace == "" {
		c.target.Namespace = s.namespace
	}
	return s.api, nil
}

// list returns the pods. The list is at most as old as maxAge.
func (c *Cluster) list(ctx context.Context, maxAge time.Duration) ([]pod, error) {
	api, err := c.connect()
	if err != nil {
		return nil, err
	}
	pods, _, err := c.pods.Get(ctx, api, c.selectedPods(), maxAge)
	if err != nil {
		return nil, fmt.Errorf("list the pods of namespace %s: %w", c.target, err)
	}
	return pods, nil
}

func (c *Cluster) selectedPods() string {
	if c.target.Selector == "" {
		return c.path("")
	}
	return c.path("?labelSelector=" + url.QueryEscape(c.target.Selector))
}

// path returns the API path of the pods, or of something below them.
func (c *Cluster) path(below string) string {
	return "/api/v1/namespaces/" + url.PathEscape(c.target.Namespace) + "/pods" + below
}

// Secret returns the values of a Secret in the namespace.
func (c *Cluster) Secret(ctx context.Context, name string) (map[string][]byte, error) {
	api, err := c.connect()
	if err != nil {
		return nil, err
	}
	var secret struct{ Data map[string][]byte }
	path := "/api/v1/namespaces/" + url.PathEscape(c.target.Namespace) + "/secrets/" + url.PathEscape(name)
	if _, err := api.Get(ctx, path, &secret); err != nil {
		return nil, fmt.Errorf("read Secret %s: %w", name, err)
	}
	return secret.Data, nil
}

// Dial connects to a port of a pod by the address that the pod has in its cluster.
func (c *Cluster) Dial(ctx context.Context, addr string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	p, err := c.find(ctx, host)
	if err != nil {
		return nil, err
	}
	switch {
	case p == nil:
		return nil, fmt.Errorf("no pod of namespace %s has the address %s", c.Name(), naming.Printable(host))
	case p.Status.Phase != "Running":
		return nil, fmt.Errorf("pod %s is %s: %w", p.Metadata.Name, strings.ToLower(p.Status.Phase), syscall.ECONNREFUSED)
	}
	server, err := c.kubeconfig.server(c.target.Context)
	if err != nil {
		return nil, err
	}
	conn, err := forward(ctx, server, c.path("/"+p.Metadata.Name+"/portforward"), port)
	if err != nil {
		return nil, fmt.Errorf("forward a connection to port %s of pod %s: %w", port, p.Metadata.Name, err)
	}
	return c.authenticate(ctx, conn, p, port)
}

// find returns the pod with an IP address; nil if there is none. Pods that have ended keep their address in the list.
func (c *Cluster) find(ctx context.Context, ip string) (*pod, error) {
	var found *pod
	for _, maxAge := range []time.Duration{listInterval, time.Second} {
		pods, err := c.list(ctx, maxAge)
		if err != nil {
			return nil, err
		}
		found = withIP(pods, ip)
		if found != nil {
			break
		}
	}
	return found, nil
}

// withIP prefers a running pod.
func withIP(pods []pod, ip string) (found *pod) {
	for i := range pods {
		if p := &pods[i]; p.Status.PodIP == ip && (found == nil || p.Status.Phase == "Running") {
			found = p
		}
	}
	return found
}

// Log returns the last lines that the gossip node in a pod has logged. If previous is true, they are those of the process
// before the last restart.
func (c *Cluster) Log(ctx context.Context, name string, lines int, previous bool) ([]string, error) {
	pods, err := c.list(ctx, listInterval)
	if err != nil {
		return nil, err
	}
	query := url.Values{"tailLines": {strconv.Itoa(lines)}}
	if previous {
		query.Set("previous", "true")
	}
	for i := range pods {
		if pods[i].Metadata.Name == name {
			if container, port := pods[i].gossip(); port > 0 {
				query.Set("container", container)
			}
		}
	}
	api, err := c.connect()
	if err != nil {
		return nil, err
	}
	_, body, err := api.Do(ctx, http.MethodGet, c.path("/"+url.PathEscape(name)+"/log?"+query.Encode()), nil)
	if err != nil {
		return nil, fmt.Errorf("read the log of pod %s: %w", name, err)
	}
	var out []string
	for line := range strings.Lines(string(body)) {
		out = append(out, printableLine(line))
	}
	return out, nil
}

// colors are the escape sequences in the logs of many programs.
var colors = regexp.MustCompile("\x1b\\[[0-9;]*m")

// printableLine removes what could control a terminal from a line of a log.
func printableLine(line string) string {
	line = strings.ReplaceAll(colors.ReplaceAllString(strings.TrimRight(line, "\r\n"), ""), "\t", " ")
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return utf8.RuneError
		}
		return r
	}, line)
}
