package rings

import (
	"cmp"
	"context"
	"log/slog"
	"net"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
)

// ReachableHost returns the host that a process without gossip registers in the rings: the one it listens on, or else
// an address of the machine, preferably a private one of IPv4. It is "" if the machine has none.
func ReachableHost(listen string, own []net.Addr) string {
	if listen != "" && !net.ParseIP(listen).IsUnspecified() {
		return listen
	}
	host := ""
	for _, a := range own {
		switch n, ok := a.(*net.IPNet); {
		case !ok || !n.IP.IsGlobalUnicast():
		case n.IP.IsPrivate() && n.IP.To4() != nil:
			return n.IP.String()
		case host == "":
			host = n.IP.String()
		}
	}
	return host
}

// machineAddrs returns the addresses of a network interface, or of all if the name is empty. It returns none after an
// error.
func machineAddrs(name string) []net.Addr {
	if name == "" {
		all, _ := net.InterfaceAddrs()
		return all
	}
	i, err := net.InterfaceByName(name)
	if err != nil {
		return nil
	}
	addrs, _ := i.Addrs()
	return addrs
}

// resolveHost returns the IP addresses of a host, or none after an error.
func resolveHost(host string) []net.IP {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	ips, _ := net.DefaultResolver.LookupIP(ctx, "ip", host)
	return ips
}

// ChooseHosts returns the configured host for the rings, and the IP address that gossip advertises. Each is "" if the
// usual choice applies.
//
// Gossip follows the host of the rings only to an address of this machine on which it listens. Another address belongs
// to a proxy or to NAT, which may not forward the gossip port.
func ChooseHosts(
	cfg *config.Config, addrsOf func(name string) []net.Addr, resolve func(string) []net.IP, log *slog.Logger,
) (inRings, inGossip string) {
	inRings, _ = config.Announced(cfg)
	inGossip = cfg.Memberlist.AdvertiseAddr
	isOpen := func(listen string) bool { return listen == "" || net.ParseIP(listen).IsUnspecified() }
	names := cfg.Instance.Interfaces()
	if inRings == "" && len(names) > 0 && isOpen(cmp.Or(cfg.Server.GRPCAddress, cfg.ListenHost())) {
		for _, name := range names {
			inRings = cmp.Or(inRings, ReachableHost("", addrsOf(name)))
		}
		if inRings == "" {
			log.Warn("no interface of instance.interface_names has an address, so another address is announced",
				"names", names)
		}
	}
	isBound := slices.ContainsFunc(cfg.Memberlist.BindAddr, func(a string) bool { return !isOpen(a) })
	if inRings == "" || inGossip != "" || isBound || !cfg.Clustered() || !config.Gossips(cfg) {
		return inRings, inGossip
	}
	own := addrsOf("")
	for _, ip := range resolve(inRings) {
		isAt := func(a net.Addr) bool { n, ok := a.(*net.IPNet); return ok && n.IP.Equal(ip) }
		if ip.IsGlobalUnicast() && slices.ContainsFunc(own, isAt) {
			return inRings, ip.String()
		}
	}
	log.Info("instance.addr is not the address of a network interface here, so gossip announces another address; "+
		"if other nodes cannot reach that one, set memberlist.advertise_addr", "addr", inRings)
	return inRings, ""
}
