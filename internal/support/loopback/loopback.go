// Package loopback recognizes the addresses whose traffic stays on this machine.
package loopback

import (
	"net"
	"strings"
)

// Is reports whether a host, with or without a port, is this machine by its spelling. It resolves no name.
func Is(address string) bool {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		host = strings.Trim(address, "[]")
	}
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}

// FirstRemote returns the first address that may be another machine; "" if there is none.
func FirstRemote(addresses ...string) string {
	for _, address := range addresses {
		if !Is(address) {
			return address
		}
	}
	return ""
}
