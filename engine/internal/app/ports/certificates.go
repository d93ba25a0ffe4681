package assembly

import (
	"crypto/tls"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/support/security"
)

// checkNodeName refuses a certificate that other nodes would refuse, because it lacks the name that they expect.
//
// Otherwise all processes would be ready, and no call would succeed.
func checkNodeName(c *config.Config, nodes *tls.Config) error {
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
