package assembly

import "net"

// reachableHost returns the host that a process without gossip registers in the rings: the one it listens on, or else an
// address of the machine, preferably a private one of IPv4. It is "" if the machine has none.
func reachableHost(listen string, own []net.Addr) string {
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
