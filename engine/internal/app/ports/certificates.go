package ports

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/support/security"
)

// loadNodeTLS loads the certificates of the process, and those with which it calls other nodes.
func (p *Ports) loadNodeTLS() (err error) {
	p.TLS, err = security.Open(p.cfg.TLS, p.log)
	if err != nil {
		return err
	}
	p.NodeTLS, err = p.listenerTLS(p.cfg.Server.GRPCTLS)
	if err != nil {
		return fmt.Errorf("server.grpc_tls_config: %w", err)
	}
	return nil
}

// listenerTLS returns the certificates of a listener: its own, or those of the process.
func (p *Ports) listenerTLS(l *security.ListenerConfig) (*security.Source, error) {
	if l == nil || l.CertFile == "" {
		return p.TLS, nil
	}
	s, err := security.Open(l.Over(p.cfg.TLS), p.log)
	p.certificates = append(p.certificates, s)
	return s, err
}

// CheckNodeName refuses a certificate that other nodes would refuse, because it lacks the name that they expect.
//
// Otherwise all processes would be ready, and no call would succeed.
func CheckNodeName(c *config.Config, nodes *tls.Config) error {
	if nodes == nil || nodes.ServerName == "" || len(nodes.Certificates) == 0 || nodes.Certificates[0].Leaf == nil {
		return nil
	}
	alone := c.Has(config.TargetAll) && len(c.Memberlist.JoinMembers) == 0
	called := []string{config.TargetIngester, config.TargetLiveStore, config.TargetQuerier, config.TargetGenerator}
	verified := nodes.ClientAuth == tls.RequireAndVerifyClientCert || slices.ContainsFunc(called, c.Has)
	if alone || !verified {
		return nil
	}
	if err := nodes.Certificates[0].Leaf.VerifyHostname(nodes.ServerName); err != nil {
		return fmt.Errorf("other nodes would refuse the certificate of this node: %w; add server_name (in Tempo, "+
			"tls_server_name) to the certificates of all components, or list the names of ingesters, "+
			"live-stores and generators in server.grpc_tls_config.component_names", err)
	}
	return nil
}

// checkNodeUsage finds a certificate with which a node of a cluster cannot call others that verify their callers.
func checkNodeUsage(c *config.Config, s *security.Source) error {
	calls := s.Dialing()
	if calls == nil || !c.Clustered() || s.Nodes().ClientAuth != tls.RequireAndVerifyClientCert {
		return nil
	}
	return security.CheckUsage(calls)
}

// CertificateExpiries returns those of the listeners, and of the files with which this process calls other servers.
func (p *Ports) CertificateExpiries() (all []security.Expiry) {
	for _, s := range append([]*security.Source{p.TLS}, p.certificates...) {
		all = append(all, s.Expiries()...)
	}
	c := p.cfg
	if c.Memberlist.TLSEnabled {
		all = append(all, security.ReadExpiries(c.Memberlist.TLS.CertPath, c.Memberlist.TLS.CAPath)...)
	}
	all = append(all, security.ReadExpiries(c.Storage.Trace.S3.TLSCertPath, c.Storage.Trace.S3.TLSCAPath)...)
	all = append(all, security.ReadExpiries(c.Ingest.Kafka.TLSCertPath, c.Ingest.Kafka.TLSCAPath)...)
	slices.SortFunc(all, func(a, b security.Expiry) int {
		return cmp.Or(strings.Compare(a.Path, b.Path), a.NotAfter.Compare(b.NotAfter))
	})
	return slices.CompactFunc(all, func(a, b security.Expiry) bool { return a.Path == b.Path })
}
