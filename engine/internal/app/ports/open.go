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

// warnOpenAPI logs that other hosts can query without a credential, unless someone has chosen the address. Any
// configuration file moves the API of a single process from loopback to all interfaces.
func (e *Engine) warnOpenAPI() {
	addr, _ := e.http.Addr().(*net.TCPAddr)
	if e.frontend == nil || e.tokens != nil || e.cfg.Server.HTTPAddress != "" || addr.IP.IsLoopback() {
		return
	}
	e.log.Warn("the HTTP API listens on all interfaces, which is the default with a configuration file or in a cluster, "+
		"and queries need no token; set server.http_listen_address (127.0.0.1 for this machine only), or tenants.token_file",
		"addr", addr)
}
