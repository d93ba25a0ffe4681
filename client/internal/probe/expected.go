package probe

import (
	"context"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// probeExpected probes the processes that are in neither gossip nor a ring, such as the query-frontends of most
// products. A platform lists them; otherwise the configuration of their callers has their address.
func (r *round) probeExpected(ctx context.Context) {
	described := product.Named(r.Product())
	var expected []model.Expected
	if r.prober.Pods != nil {
		expected = r.expectedPods(described)
	} else {
		expected = r.expectedAddresses(ctx, described)
	}
	for _, e := range expected {
		r.retries[e.Addr] = func(ctx context.Context) bool { return r.probeExpectedAt(ctx, e) }
	}
	r.Expected = slices.Clone(expected)
	probeEach(ctx, r, expected, func(ctx context.Context, e model.Expected) { r.probeExpectedAt(ctx, e) })
}

// expectedPods returns the pods of the cluster's release that should run a component, and are no gossip nodes.
func (r *round) expectedPods(described *product.Product) (out []model.Expected) {
	pods, gossips, releases := r.prober.Pods(), map[string]bool{}, map[string]bool{}
	for _, n := range r.nodes {
		gossips[transport.Host(n.Addr)] = true
	}
	for _, p := range r.Processes {
		gossips[p.Host] = true
	}
	for _, p := range pods {
		releases[p.Release] = releases[p.Release] || (p.IP != "" && gossips[p.IP])
	}
	for _, p := range pods {
		runs := func(c product.Component) bool { return described.Runs(p.Component, c.Name) }
		ended := slices.Contains([]string{"Terminating", "Succeeded", "Failed", "Evicted"}, p.Status)
		if releases[p.Release] && (p.IP == "" || !gossips[p.IP]) && !ended && p.HTTPPort > 0 &&
			slices.ContainsFunc(described.Components, runs) {
			out = append(out, model.Expected{Target: p.Component, Pod: p.Name,
				Addr: net.JoinHostPort(p.IP, strconv.Itoa(p.HTTPPort))})
		}
	}
	return out
}

// expectedAddresses returns the addresses at which processes call the components that no node runs.
func (r *round) expectedAddresses(ctx context.Context, described *product.Product) (out []model.Expected) {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	for _, c := range described.Components {
		if c.Address == "" || slices.ContainsFunc(r.Processes, func(p *model.Process) bool { return p.Runs(c.Name) }) {
			continue
		}
		var settings []string
		for _, p := range r.Processes {
			if setting := p.Config.Text(c.Address); setting != "" {
				settings = append(settings, setting)
			}
		}
		slices.Sort(settings)
		for _, setting := range slices.Compact(settings) {
			for _, addr := range r.resolve(ctx, setting) {
				out = append(out, model.Expected{Target: c.Name, Addr: addr})
			}
		}
	}
	return out
}

// resolve returns the addresses behind a setting that mean the same on this machine. A name that only the cluster can
// resolve has none, which leaves its component unseen.
func (r *round) resolve(ctx context.Context, setting string) []string {
	name := strings.TrimPrefix(setting, "dns:///")
	if net.ParseIP(transport.Host(name)) == nil {
		if !r.route.network || r.prober.Net.Tunnel != nil {
			return nil
		}
		if !strings.Contains(name, "+") {
			name = "dns+" + name
		}
	}
	addrs, _ := gossip.Resolve(ctx, name) // see above
	return slices.DeleteFunc(addrs, func(addr string) bool { return !r.route.reaches(transport.Host(addr)) })
}

// probeExpectedAt probes one process, and reports whether it has responded.
func (r *round) probeExpectedAt(ctx context.Context, e model.Expected) bool {
	host, ports := transport.Host(e.Addr), []int{transport.Port(e.Addr)}
	if host == "" { // a pod that has not started
		return false
	}
	if e.Pod == "" { // the address is that of its gRPC port
		conn, err := r.prober.Net.Dial(ctx, e.Addr)
		if err != nil {
			r.fail(e.Addr, err)
			return false
		}
		_ = conn.Close() // nothing was sent
		ports = r.httpPorts(e.Addr, defaultGRPCPort)
	}
	p, err := r.search(ctx, host, ports, func(ctx context.Context, base string) (*model.Process, error) {
		p, err := r.prober.readProcess(ctx, base, nil)
		if err == nil && e.Pod == "" && !p.Runs(e.Target) {
			return nil, errOtherProcess
		}
		return p, err
	})
	if err != nil {
		if e.Pod != "" || transport.TimedOut(err) { // a refusal may mean another port
			r.fail(e.Addr, err)
		}
		return false
	}
	p.Name, p.Host = e.ID(), host
	r.add(p, true)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Expected = slices.DeleteFunc(r.Expected, func(other model.Expected) bool { return other == e })
	return true
}
