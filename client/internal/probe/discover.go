package probe

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// DefaultHTTPPort is the HTTP port of tempod and Tempo.
const DefaultHTTPPort = 3200

// The default ports of all products.
const (
	defaultGossipPort = 7946
	defaultGRPCPort   = 9095
	// maxPortShift bounds the distance from the defaults at which processes on one host are expected to have moved all
	// their ports alike.
	maxPortShift = 100
)

var errOtherProcess = errors.New("no HTTP port belongs to the process")

// httpPorts returns the ports at which the process with an address may serve HTTP. usual is the default of the port in
// that address.
func (r *round) httpPorts(addr string, usual int) []int {
	pr, host := r.prober, transport.Host(addr)
	ports := slices.Clone(pr.HTTPPorts)
	if pr.HTTPPort != 0 {
		ports = append(ports, pr.HTTPPort)
	}
	if port := pr.podPort(host); port != 0 {
		ports = append(ports, port)
	}
	if len(ports) > 0 {
		return ports
	}
	for _, base := range pr.URLs {
		if u, err := url.Parse(base); err == nil && u.Port() != "" {
			ports = append(ports, transport.Port(u.Host))
		}
	}
	shift := transport.Port(addr) - usual
	near := max(shift, -shift) < maxPortShift
	for _, port := range usualHTTPPorts(pr.Product, r.views[0].Products) {
		switch {
		case near:
			ports = append(ports, port, port+shift)
		case !transport.IsLoopback(host): // on this machine, the usual port probably belongs to another cluster
			ports = append(ports, port)
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// usualHTTPPorts returns the ports in the defaults and charts of a product, or of all products.
func usualHTTPPorts(stated string, detected []string) []int {
	if len(detected) == 1 {
		stated = cmp.Or(stated, detected[0])
	}
	return product.Collect(product.Candidates(stated), func(p *product.Product) []int { return p.HTTPPorts })
}

// search reads all ports of a host at once and returns the first process that read accepts.
func (r *round) search(ctx context.Context, host string, ports []int,
	read func(ctx context.Context, base string) (*model.Process, error)) (*model.Process, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var (
		wg    sync.WaitGroup
		mu    sync.Mutex
		found *model.Process
		errs  = []error{errOtherProcess}
	)
	for _, port := range ports {
		for _, base := range r.prober.baseURLs(net.JoinHostPort(host, strconv.Itoa(port))) {
			wg.Go(func() {
				p, err := read(ctx, base)
				mu.Lock()
				defer mu.Unlock()
				if errs = append(errs, err); err == nil {
					found = p
					cancel()
				}
			})
		}
	}
	if wg.Wait(); found == nil {
		return nil, errors.Join(errs...)
	}
	return found, nil
}

// findProcess finds the HTTP port of a node and reads its process.
func (r *round) findProcess(ctx context.Context, n *model.Node) (*model.Process, error) {
	pr := r.prober
	if n.Instance != "" && n.HTTPPort != 0 {
		return r.search(ctx, transport.Host(n.Addr), []int{n.HTTPPort}, pr.readTempod)
	}
	if known := r.sameProcess(n); known != nil {
		return pr.readProcess(ctx, known.URL, known)
	}
	ports := r.httpPorts(n.Addr, defaultGossipPort)
	return r.search(ctx, transport.Host(n.Addr), ports, func(ctx context.Context, base string) (*model.Process, error) {
		p, err := pr.readProcess(ctx, base, nil)
		switch {
		case err != nil:
			return nil, err
		case gossipsAt(p, n):
			return p, nil
		case product.Named(p.Product).Native && (len(pr.URLs) > 0 || p.Config.ClusterLabel() == pr.Net.Label):
			return p, nil
		}
		return nil, errOtherProcess
	})
}

// sameProcess returns the process of a node from the last round if it cannot have restarted: a restart changes the
// random suffix of its name. Decisions read all settings again.
func (r *round) sameProcess(n *model.Node) *model.Process {
	if r.timeout > quickProbe || model.TrimNodeSuffix(n.Name) == n.Name {
		return nil
	}
	for _, p := range r.prober.Last().Processes {
		if p.Name == n.Name && p.Node == n.Addr {
			return p
		}
	}
	return nil
}

// findInstance finds the HTTP port of an instance and reads its process.
func (r *round) findInstance(ctx context.Context, e ringEntry) (*model.Process, error) {
	host := transport.Host(e.addr)
	ports, port := r.httpPorts(e.addr, defaultGRPCPort), transport.Port(e.addr)
	hasHTTPPort := func(p *product.Product) bool {
		own := p.OwnRing(e.key)
		return own != nil && own.RegistersHTTPPort && (p.Name == r.prober.Product || slices.Contains(p.HTTPPorts, port))
	}
	if slices.ContainsFunc(product.Candidates(r.prober.Product), hasHTTPPort) && !slices.Contains(ports, port) {
		ports = append(ports, port)
	}
	return r.search(ctx, host, ports,
		func(ctx context.Context, base string) (*model.Process, error) {
			p, err := r.prober.readProcess(ctx, base, nil)
			if err != nil {
				return nil, err
			}
			if p.Host = host; !p.Registers(e.key, e.id, e.addr) {
				return nil, errOtherProcess
			}
			return p, nil
		})
}

// gossipsAt reports whether the configuration of a process permits the address of a node.
func gossipsAt(p *model.Process, n *model.Node) bool {
	host, port := p.Config.Text("memberlist.advertise_addr"), p.Config.Text("memberlist.advertise_port")
	if host == "" { // the advertised port counts only with an address
		host, port = transport.Host(n.Addr), p.Config.Text("memberlist.bind_port")
	}
	return net.JoinHostPort(host, port) == n.Addr
}

// isNode reports whether a process that may be behind a tunnel is a node.
func isNode(p *model.Process, n *model.Node) bool {
	if n.Instance != "" {
		return slices.Contains(p.Instances, n.Instance)
	}
	return gossipsAt(p, n) && (p.Config.Text("memberlist.advertise_addr") != "" ||
		transport.HostOfURL(p.URL) == transport.Host(n.Addr))
}

func setNode(p *model.Process, n *model.Node) *model.Process {
	p.Name, p.Node, p.Host = n.Name, n.Addr, transport.Host(n.Addr)
	return p
}

// tempodURL returns the base URL that a node publishes; "" if it has none.
func tempodURL(n *model.Node, https bool) string {
	if n.HTTPPort == 0 {
		return ""
	}
	u := url.URL{Scheme: "http", Host: net.JoinHostPort(transport.Host(n.Addr), strconv.Itoa(n.HTTPPort))}
	if https {
		u.Scheme = "https"
	}
	return u.String()
}

// podPort returns the HTTP port of the pod with an address; 0 if it is unknown.
func (pr *Prober) podPort(ip string) int {
	if pr.Pods != nil {
		for _, p := range pr.Pods() {
			if p.IP == ip && p.HTTPPort > 0 {
				return p.HTTPPort
			}
		}
	}
	return 0
}

// baseURLs returns the URLs at which a server that was found by gossip may serve HTTP. Its certificates need not cover
// HTTP.
func (pr *Prober) baseURLs(hostPort string) []string {
	secure := func(base string) bool { return strings.HasPrefix(base, "https:") }
	if pr.Net.TLS == nil && !slices.ContainsFunc(pr.URLs, secure) {
		return []string{"http://" + hostPort}
	}
	return []string{"https://" + hostPort, "http://" + hostPort}
}
