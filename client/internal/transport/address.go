package transport

import (
	"net"
	"net/url"
	"strconv"
)

// Host returns the host of host:port; "" if the address is invalid.
func Host(addr string) string {
	host, _, _ := net.SplitHostPort(addr)
	return host
}

// Port returns the port of host:port; 0 if the address is invalid.
func Port(addr string) int {
	_, port, _ := net.SplitHostPort(addr)
	n, _ := strconv.Atoi(port)
	return n
}

// HostOfURL returns the host of a URL; "" if it is invalid.
func HostOfURL(base string) string {
	u, err := url.Parse(base)
	if err != nil {
		return ""
	}
	return u.Hostname()
}

// IsLoopback reports whether a host means the machine that uses it.
func IsLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// FromHere translates an address in the configuration of a process on a host, whose loopback is not that of this
// machine.
func FromHere(host, addr string) string {
	if IsLoopback(Host(addr)) && !IsLoopback(host) {
		return net.JoinHostPort(host, strconv.Itoa(Port(addr)))
	}
	return addr
}
