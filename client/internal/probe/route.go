package probe

import (
	"net"
	"slices"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
)

// route describes which addresses of a cluster mean the same on this machine.
type route struct{ loopback, network bool }

func (r route) reaches(host string) bool {
	if transport.IsLoopback(host) {
		return r.loopback
	}
	return r.network && host != ""
}

// routeTo derives the route from the addresses that have responded. If these are all on loopback and no process runs on
// this machine, they are tunnels, and other addresses of the cluster may belong to unrelated hosts here.
func routeTo(views []*model.Snapshot) route {
	var r route
	for _, v := range views {
		host := transport.Host(v.Addr)
		if v.Mode == model.HTTP {
			host = transport.HostOfURL(v.Addr)
		}
		r.loopback, r.network = r.loopback || transport.IsLoopback(host), r.network || !transport.IsLoopback(host)
	}
	r.network = r.network || runsHere(views[0])
	return r
}

// runsHere reports whether a process has a network address of this machine.
func runsHere(s *model.Snapshot) bool {
	hosts := map[string]bool{}
	for _, n := range s.Nodes {
		hosts[transport.Host(n.Addr)] = hosts[transport.Host(n.Addr)] || !n.Guest
	}
	for i := 0; len(s.Nodes) == 0 && i < len(s.Rings); i++ {
		for _, in := range s.Rings[i].Instances {
			hosts[transport.Host(in.Addr)] = true
		}
	}
	own, _ := net.InterfaceAddrs() // without them, the processes stay unknown
	return slices.ContainsFunc(own, func(a net.Addr) bool {
		n, ok := a.(*net.IPNet)
		return ok && !n.IP.IsLoopback() && hosts[n.IP.String()]
	})
}
