package gossip

import "net"

// bestAddress returns the first private address of the preferred family, else its first global one. Without either it
// takes the other family, which a listener on every interface accepts too. It returns nil if there is none.
func bestAddress(addrs []net.Addr, preferIPv4 bool) (best net.IP) {
	bestRank := 0
	for _, a := range addrs {
		n, ok := a.(*net.IPNet)
		if !ok || !n.IP.IsGlobalUnicast() {
			continue
		}
		rank := 1
		if n.IP.IsPrivate() {
			rank++
		}
		if (n.IP.To4() != nil) == preferIPv4 {
			rank += 2
		}
		if rank > bestRank {
			best, bestRank = shortIP(n.IP), rank
		}
	}
	return best
}
