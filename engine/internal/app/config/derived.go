package config

import (
	"cmp"
	"net"
	"slices"
	"strings"
)

// Clustered reports whether other processes can join this one: it runs only some components, shares a KV store, or has an
// address to join or to bind.
func (c *Config) Clustered() bool {
	shared := func(s KVStoreConfig) bool { return s.Store == "consul" || s.Store == "etcd" || s.Store == StoreMulti }
	return c.Target != TargetAll || len(c.Memberlist.JoinMembers) > 0 || len(c.Memberlist.BindAddr) > 0 ||
		shared(c.Ingester.Lifecycler.Ring.KVStore) || shared(c.LiveStore.Ring.KVStore)
}

// ReplicationFactor returns the number of copies of each span on the replicated write path, if there are as many ingesters.
func (c *Config) ReplicationFactor() int {
	switch n := c.Ingester.Lifecycler.Ring.ReplicationFactor; {
	case !c.Clustered():
		return 1
	case n > 0:
		return n
	default:
		return 3
	}
}

// autoHost is the host of receivers that follow [Config.APIHost].
const autoHost = "auto"

// SetListenAddress sets the host of the HTTP API and the receivers for which the configuration names none. It is not a
// key, because the image sets it from the environment, which would override the same key in a user's file.
func SetListenAddress(c *Config, host string) { c.listenHost = strings.Trim(host, "[]") }

// APIHost returns the host of the HTTP API and the receivers, if they have no configured one. It is that of
// [SetListenAddress], or else that of [Config.ListenHost]. A cluster that was bound to loopback stays there.
func (c *Config) APIHost() string {
	host := c.ListenHost()
	if c.Clustered() && host != "" {
		return host
	}
	return cmp.Or(c.listenHost, host)
}

// ListenHost returns the host of the gRPC port, if it has no configured one: loopback for a process that is alone or
// that only processes on the same machine can join, otherwise all interfaces. The address of the API must not change
// it, because the calls between nodes bypass the tokens of tenants. Grafana does not need this port, since the HTTP
// port streams results too.
func (c *Config) ListenHost() string {
	if !c.Clustered() {
		return Loopback()
	}
	for _, a := range c.Memberlist.BindAddr {
		if ip := net.ParseIP(a); ip != nil && ip.IsLoopback() {
			return a
		}
	}
	return ""
}

// Loopback returns 127.0.0.1, or ::1 on a machine that has only that.
func Loopback() string {
	addrs, _ := net.InterfaceAddrs() // unknown: the usual one
	has := func(prefix string) bool {
		return slices.ContainsFunc(addrs, func(a net.Addr) bool { return strings.HasPrefix(a.String(), prefix) })
	}
	if has("::1/") && !has("127.") {
		return "::1"
	}
	return "127.0.0.1"
}

// listenAddress returns the address of a receiver's endpoint.
func (c *Config) listenAddress(endpoint string) string {
	if port, ok := strings.CutPrefix(endpoint, autoHost+":"); ok {
		return net.JoinHostPort(c.APIHost(), port)
	}
	return endpoint
}

// Has reports whether the process runs a target.
func (c *Config) Has(target string) bool {
	for t := range strings.SplitSeq(c.Target, ",") {
		if t = strings.TrimSpace(t); t == target || t == TargetAll {
			return true
		}
	}
	return false
}

// UsesKafka reports whether the Kafka write path is configured, at least for some tenants.
func (c *Config) UsesKafka() bool {
	return c.Ingest.Kafka.Address != "" || c.Distributor.WritePath == PathKafka || c.Overrides.Defaults.Ingestion.WritePath == PathKafka
}

// File returns the path from which the configuration was read, or "".
func (c *Config) File() string { return c.file }

// Warnings returns a line for each setting that was read under another name or has no effect.
func (c *Config) Warnings() []string { return c.warnings }

// Warn adds a line to the warnings of c.
func Warn(c *Config, line string) { c.warnings = append(c.warnings, line) }
