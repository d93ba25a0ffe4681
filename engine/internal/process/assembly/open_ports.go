package assembly

import (
	"crypto/tls"
	"net"
)

// openPorts returns the ports beyond loopback on which this process accepts other nodes without authentication, by name.
func (e *Engine) openPorts() map[string]string {
	ports := map[string]string{}
	add := func(name string, addr net.Addr) {
		if a, ok := addr.(*net.TCPAddr); ok && !a.IP.IsLoopback() {
			ports[name] = a.String()
		}
	}
	anonymous := func(conf *tls.Config) bool { return conf == nil || conf.ClientAuth != tls.RequireAndVerifyClientCert }
	if anonymous(e.nodeTLS.Nodes()) || e.nodeTLS.AcceptsPlain() {
		add("gRPC", e.grpc.Addr())
	}
	if c := e.rings.cluster; c != nil && !e.cfg.Memberlist.TLSEnabled && (anonymous(e.tls.Nodes()) || e.tls.AcceptsPlain()) {
		add("gossip", c.ListenAddr())
	}
	return ports
}

// warnUnauthenticated logs the open ports.
func (e *Engine) warnUnauthenticated() {
	for name, addr := range e.openPorts() {
		e.log.Warn("this port accepts every host as a node of the cluster, which can read and write the spans of all tenants; "+
			"configure tls.cluster_secret_file or certificates", "port", name, "addr", addr)
	}
}
