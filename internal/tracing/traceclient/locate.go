package traceclient

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// RoleFrontend is the role of the processes that serve the query API.
const RoleFrontend = "query-frontend"

const defaultOTLPPort = "4318"

// processes returns the processes with a role and a known URL, the ready ones first.
func processes(s *model.Snapshot, role string) []*model.Process {
	found := slices.DeleteFunc(slices.Clone(s.Probes().Processes), func(p *model.Process) bool {
		return p.URL == "" || !p.Runs(role) || (p.Product != "" && !product.Named(p.Product).ServesTraces)
	})
	slices.SortStableFunc(found, func(a, b *model.Process) int { return min(len(a.NotReady), 1) - min(len(b.NotReady), 1) })
	return found
}

// Locate returns the base URLs of the processes with a role. Some are neither gossip nodes nor instances, such as the
// query-frontend of Tempo; a platform finds those by the names of their pods.
func Locate(cl *client.Client, s *model.Snapshot, role string) []string {
	var urls []string
	for _, p := range processes(s, role) {
		urls = append(urls, p.URL)
	}
	cfg := cl.Config()
	if len(urls) > 0 || cfg.Platform == nil {
		return urls
	}
	scheme := "http://"
	if slices.ContainsFunc(s.Probes().Processes, func(p *model.Process) bool { return strings.HasPrefix(p.URL, "https:") }) {
		scheme = "https://"
	}
	pods := cfg.Platform.Pods()
	for _, pod := range pods {
		// A namespace can also contain the query-frontends of other installations.
		release, _, named := strings.Cut(pod.Name, role)
		sibling := func(p model.Pod) bool {
			return strings.HasPrefix(p.Name, release) && slices.ContainsFunc(s.Nodes, func(n model.Node) bool {
				return strings.HasPrefix(n.Addr, net.JoinHostPort(p.IP, ""))
			})
		}
		if named && pod.Status == "Running" && pod.IP != "" && slices.ContainsFunc(pods, sibling) {
			urls = append(urls, scheme+net.JoinHostPort(pod.IP, strconv.Itoa(cmp.Or(pod.HTTPPort, cfg.HTTPPort, client.DefaultHTTPPort))))
		}
	}
	return urls
}

// LocateReceivers returns the base URLs of the distributors' OTLP/HTTP receivers. It never guesses a port, because spans
// would go to whatever listens there. cfg describes how to reach the processes.
func LocateReceivers(ctx context.Context, cfg Config, s *model.Snapshot) []string {
	const enough = 3
	var urls []string
	for _, p := range processes(s, "distributor") {
		u, err := url.Parse(p.URL)
		if err != nil || len(urls) == enough {
			continue
		}
		port := ""
		if p.Report == nil {
			u.Scheme, port = configuredReceiver(ctx, Config{URLs: []string{p.URL}, TLS: cfg.TLS, Dial: cfg.Dial, Timeout: dialTimeout})
		} else if p.Report.OTLPPort != 0 {
			port = strconv.Itoa(p.Report.OTLPPort)
		}
		if port != "" {
			urls = append(urls, fmt.Sprintf("%s://%s", u.Scheme, net.JoinHostPort(u.Hostname(), port)))
		}
	}
	return urls
}

// configuredReceiver reads the OTLP/HTTP receiver from the configuration of Tempo. The port is "" if there is none.
func configuredReceiver(ctx context.Context, cfg Config) (scheme, port string) {
	c := New(cfg)
	defer c.Close()
	resp, err := c.Do(ctx, Request{Path: "/status/config"})
	if err != nil {
		return "", ""
	}
	page := string(resp.Body)
	if _, rest, titled := strings.Cut(page, "\n---\n"); titled {
		page = rest
	}
	var settings struct {
		Distributor struct {
			Receivers struct {
				OTLP struct {
					Protocols map[string]struct {
						Endpoint string
						TLS      map[string]any
					}
				}
			}
		}
	}
	if yaml.Unmarshal([]byte(page), &settings) != nil {
		return "", ""
	}
	receiver, enabled := settings.Distributor.Receivers.OTLP.Protocols["http"]
	if !enabled {
		return "", ""
	}
	if _, port, err = net.SplitHostPort(receiver.Endpoint); err != nil {
		port = defaultOTLPPort
	}
	if len(receiver.TLS) > 0 {
		return "https", port
	}
	return "http", port
}
