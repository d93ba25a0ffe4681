package ports

import (
	"crypto/tls"
	"log/slog"
	"net"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/support/httpserve"
)

// Unauthenticated returns, by name, the ports beyond loopback on which this process accepts other nodes without
// authentication. The cluster is nil if no ring is gossiped.
func (p *Ports) Unauthenticated(cluster *gossip.Cluster) map[string]string {
	ports := map[string]string{}
	add := func(name string, addr net.Addr) {
		if a, ok := addr.(*net.TCPAddr); ok && !a.IP.IsLoopback() {
			ports[name] = a.String()
		}
	}
	anonymous := func(conf *tls.Config) bool { return conf == nil || conf.ClientAuth != tls.RequireAndVerifyClientCert }
	if anonymous(p.NodeTLS.Nodes()) || p.NodeTLS.AcceptsPlain() {
		add("gRPC", p.GRPC.Addr())
	}
	if cluster != nil && !p.cfg.Memberlist.TLSEnabled && (anonymous(p.TLS.Nodes()) || p.TLS.AcceptsPlain()) {
		add("gossip", cluster.ListenAddr())
	}
	return ports
}

// WarnUnauthenticated logs the ports that stay open while tls.mode introduces a secret or certificates.
func (p *Ports) WarnUnauthenticated(cluster *gossip.Cluster) {
	if p.cfg.TLS.TrustedNetwork {
		return
	}
	for name, addr := range p.Unauthenticated(cluster) {
		p.log.Warn("this port accepts every host as a node of the cluster, which can read and write the spans "+
			"of all tenants; finish the steps of tls.mode", "port", name, "addr", addr)
	}
}

// WarnOpenAPI logs that other hosts can query without a credential, as in a cluster or in the image, unless someone has
// chosen the address of the API.
func WarnOpenAPI(cfg *config.Config, api net.Addr, log *slog.Logger) {
	needsToken, isChosen := cfg.Tenants.TokenFile != "", cfg.Server.HTTPAddress != ""
	if !cfg.Has(config.TargetFrontend) || needsToken || isChosen || httpserve.OnLoopback(api) {
		return
	}
	log.Warn("the HTTP API accepts queries from other hosts without a token; to confirm or change this, set "+
		"server.http_listen_address (127.0.0.1 for this machine only), or tenants.token_file", "addr", api)
}
