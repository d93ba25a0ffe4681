package client

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/url"
	"slices"
	"strconv"
	"sync"

	"github.com/ringctl/ringctl/client/model"
)

// The default ports of all products.
const (
	defaultGossipPort = 7946
	defaultGRPCPort   = 9095
	// maxPortShift bounds the distance from the defaults at which processes on one host are expected to have moved all
	// their ports alike.
	maxPortShift = 100
)

var errOtherProcess = errors.New("no HTTP port belongs to the process")

func hostOf(addr string) string {
	host, _, _ := net.SplitHostPort(addr)
	return host
}

func portOf(addr string) int {
	_, port, _ := net.SplitHostPort(addr)
	n, _ := strconv.Atoi(port)
	return n
}

func hostOfURL(base string) string {
	u, err := url.Parse(base)
	if err != nil {
		return ""
	}
	return u.Hostname()
}

func isLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// route describes which addresses of a cluster mean the same on this machine.
type route struct{ loopback, network bool }

func (r route) reaches(host string) bool {
	if isLoopback(host) {
		return r.loopback
	}
	return r.network && host != ""
}

// routeTo derives the route from the addresses that have responded. If these are all on loopback and no process runs on
// this machine, they are tunnels, and other addresses of the cluster may belong to unrelated hosts here.
func routeTo(views []*model.Snapshot) route {
	var r route
	for _, v := range views {
		host := hostOf(v.Addr)
		if v.Mode == model.HTTP {
			host = hostOfURL(v.Addr)
		}
		r.loopback, r.network = r.loopback || isLoopback(host), r.network || !isLoopback(host)
	}
	r.network = r.network || runsHere(views[0])
	return r
}

// runsHere reports whether a process has a network address of this machine.
func runsHere(s *model.Snapshot) bool {
	hosts := map[string]bool{}
	for _, n := range s.Nodes {
		hosts[hostOf(n.Addr)] = hosts[hostOf(n.Addr)] || !n.Guest
	}
	for i := 0; len(s.Nodes) == 0 && i < len(s.Rings); i++ {
		for _, in := range s.Rings[i].Instances {
			hosts[hostOf(in.Addr)] = true
		}
	}
	own, _ := net.InterfaceAddrs() // without them, the processes stay unknown
	return slices.ContainsFunc(own, func(a net.Addr) bool {
		n, ok := a.(*net.IPNet)
		return ok && !n.IP.IsLoopback() && hosts[n.IP.String()]
	})
}

// httpPorts returns the ports at which the process with an address may serve HTTP. usual is the default of the port in
// that address.
func (r *probeRound) httpPorts(addr string, usual int) []int {
	cfg, host := &r.client.cfg, hostOf(addr)
	ports := slices.Clone(cfg.HTTPPorts)
	if cfg.HTTPPort != 0 {
		ports = append(ports, cfg.HTTPPort)
	}
	if port, err := strconv.Atoi(r.client.podPort(host)); err == nil {
		ports = append(ports, port)
	}
	if len(ports) > 0 {
		return ports
	}
	for _, base := range cfg.HTTP {
		if u, err := url.Parse(base); err == nil && u.Port() != "" {
			ports = append(ports, portOf(u.Host))
		}
	}
	shift := portOf(addr) - usual
	near := max(shift, -shift) < maxPortShift
	for _, port := range usualHTTPPorts(cfg.Product, r.views[0].Products) {
		switch {
		case near:
			ports = append(ports, port, port+shift)
		case !isLoopback(host): // on this machine, the usual port probably belongs to another cluster
			ports = append(ports, port)
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// usualHTTPPorts returns the ports of a product in its defaults and charts.
func usualHTTPPorts(product string, detected []string) []int {
	if len(detected) == 1 {
		product = cmp.Or(product, detected[0])
	}
	switch product {
	case "tempo", "tempod":
		return []int{DefaultHTTPPort, 3100}
	case "loki":
		return []int{3100}
	case "mimir", "cortex":
		return []int{8080, 9009, 80}
	case "pyroscope":
		return []int{4040}
	}
	return []int{DefaultHTTPPort, 3100, 8080, 9009, 4040}
}

// search reads all ports of a host at once and returns the first process that read accepts.
func (r *probeRound) search(ctx context.Context, host string, ports []int,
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
		for _, base := range r.client.baseURLs(net.JoinHostPort(host, strconv.Itoa(port))) {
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
func (r *probeRound) findProcess(ctx context.Context, n *model.Node) (*model.Process, error) {
	c := r.client
	if n.Instance != "" && n.HTTPPort != 0 {
		return r.search(ctx, hostOf(n.Addr), []int{n.HTTPPort}, c.readTempod)
	}
	if known := r.sameProcess(n); known != nil {
		return c.readProcess(ctx, known.URL, known)
	}
	ports := r.httpPorts(n.Addr, defaultGossipPort)
	return r.search(ctx, hostOf(n.Addr), ports, func(ctx context.Context, base string) (*model.Process, error) {
		p, err := c.readProcess(ctx, base, nil)
		switch {
		case err != nil:
			return nil, err
		case gossipsAt(p, n), p.Product == "tempod" && (len(c.cfg.HTTP) > 0 || p.Config.ClusterLabel() == c.cfg.Label):
			return p, nil
		}
		return nil, errOtherProcess
	})
}

// sameProcess returns the process of a node from the last round if it cannot have restarted: a restart changes the random
// suffix of its name. Decisions read all settings again.
func (r *probeRound) sameProcess(n *model.Node) *model.Process {
	if r.timeout > quickProbe || model.TrimNodeSuffix(n.Name) == n.Name {
		return nil
	}
	for _, p := range r.client.findings.Load().Processes {
		if p.Name == n.Name && p.Node == n.Addr {
			return p
		}
	}
	return nil
}

// findInstance finds the HTTP port of an instance and reads its process.
func (r *probeRound) findInstance(ctx context.Context, e ringEntry) (*model.Process, error) {
	host := hostOf(e.addr)
	return r.search(ctx, host, r.httpPorts(e.addr, defaultGRPCPort), func(ctx context.Context, base string) (*model.Process, error) {
		p, err := r.client.readProcess(ctx, base, nil)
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
		host, port = hostOf(n.Addr), p.Config.Text("memberlist.bind_port")
	}
	return net.JoinHostPort(host, port) == n.Addr
}

// isNode reports whether a process that may be behind a tunnel is a node.
func isNode(p *model.Process, n *model.Node) bool {
	if n.Instance != "" {
		return slices.Contains(p.Instances, n.Instance)
	}
	return gossipsAt(p, n) && (p.Config.Text("memberlist.advertise_addr") != "" || hostOfURL(p.URL) == hostOf(n.Addr))
}

func setNode(p *model.Process, n *model.Node) *model.Process {
	p.Name, p.Node, p.Host = n.Name, n.Addr, hostOf(n.Addr)
	return p
}

// tempodURL returns the base URL that a node publishes; "" if it has none.
func tempodURL(n *model.Node, https bool) string {
	if n.HTTPPort == 0 {
		return ""
	}
	u := url.URL{Scheme: "http", Host: net.JoinHostPort(hostOf(n.Addr), strconv.Itoa(n.HTTPPort))}
	if https {
		u.Scheme = "https"
	}
	return u.String()
}

// fromHere translates an address in the configuration of a process, whose loopback is not that of this machine.
func fromHere(p *model.Process, addr string) string {
	if isLoopback(hostOf(addr)) && !isLoopback(p.Host) {
		return net.JoinHostPort(p.Host, strconv.Itoa(portOf(addr)))
	}
	return addr
}
