package config

import (
	"cmp"
	"net"
	"strconv"
	"strings"
)

// AnnouncedPorts replace server.grpc_listen_port in the rings, for the processes that run a component. They are
// Tempo's way to put a proxy in front of a component. 0 is not set.
type AnnouncedPorts struct {
	Ingester  int `yaml:"ingester"`          // port at which other nodes reach a process with an ingester
	LiveStore int `yaml:"live_store"`        // port at which other nodes reach a process with a live-store
	Generator int `yaml:"metrics_generator"` // port at which other nodes reach a process with a metrics-generator
}

// splitAddr parses instance.addr. Either part may be missing.
func splitAddr(addr string) (host string, port int, ok bool) {
	host, digits, err := net.SplitHostPort(addr)
	if err != nil {
		host = strings.TrimSuffix(strings.TrimPrefix(addr, "["), "]")
	} else if port, err = strconv.Atoi(digits); err != nil || port < 1 || port > 65535 {
		return "", 0, false
	}
	ip, _, _ := strings.Cut(host, "%") // without the zone of IPv6
	return host, port, net.ParseIP(ip) != nil || !strings.ContainsAny(host, ":/ []")
}

// Announced returns the configured host and port at which other nodes call this process; "" and 0 if they are not set.
func Announced(c *Config) (host string, port int) {
	host, port, _ = splitAddr(c.Instance.Addr) // Validate reports a mistake
	for _, own := range []struct {
		target string
		port   int
	}{
		{TargetIngester, c.Instance.Ports.Ingester}, {TargetLiveStore, c.Instance.Ports.LiveStore},
		{TargetGenerator, c.Instance.Ports.Generator},
	} {
		if c.Clustered() && c.Has(own.target) {
			port = cmp.Or(port, own.port)
		}
	}
	return host, port
}

func (c *Config) validateAddress(p *problems) {
	_, _, ok := splitAddr(c.Instance.Addr)
	p.check(ok, "instance.addr is not an address; use a host name or an IP address, and add :PORT only if other "+
		"nodes must call another port than server.grpc_listen_port")
	p.port("instance.ports.ingester", c.Instance.Ports.Ingester)
	p.port("instance.ports.live_store", c.Instance.Ports.LiveStore)
	p.port("instance.ports.metrics_generator", c.Instance.Ports.Generator)
}
