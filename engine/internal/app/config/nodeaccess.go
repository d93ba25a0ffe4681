package config

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/support/loopback"
	"github.com/ringctl/ringctl/internal/support/security"
)

// Gossips reports whether any ring is stored in gossip.
func Gossips(c *Config) bool {
	return slices.ContainsFunc(RingTable, func(s RingSpec) bool {
		return slices.Contains(s.KVStore(c).Stores(), "memberlist")
	})
}

// CheckNodeAccess refuses to run a node that other machines can call without a credential, unless the user has asked
// for that. Such a caller could read and write the spans of all tenants, whatever tokens the tenants have.
//
// It is no part of [Config.Validate], because commands such as backup open no port.
func CheckNodeAccess(c *Config) error {
	if c.TLS.TrustedNetwork {
		if c.TLS.SecretPath != "" {
			return errors.New("tls.trusted_network has no effect with tls.cluster_secret_file; remove one of them")
		}
		return nil
	}
	var open []string
	if !loopback.Is(cmp.Or(c.Server.GRPCAddress, c.ListenHost())) && !authenticates(c.Server.GRPCTLS.Over(c.TLS)) {
		open = append(open, "gRPC")
	}
	m := &c.Memberlist
	isLocal := !c.Clustered() || (len(m.BindAddr) > 0 && loopback.Is(m.BindAddr[0]))
	if Gossips(c) && !isLocal && !m.TLSEnabled && !authenticates(c.TLS) {
		open = append(open, "gossip")
	}
	if open == nil {
		return nil
	}
	return fmt.Errorf("every host that reaches this node by %s could read and write the spans of all tenants; set "+
		"tls.cluster_secret_file or certificates on all nodes, or set tls.trusted_network: true if only nodes and "+
		"operators can reach it", strings.Join(open, " or "))
}

// authenticates reports whether a port requires a credential from nodes, or will when tls.mode is removed.
func authenticates(c security.Config) bool {
	return c.SecretPath != "" || (c.CertPath != "" && c.CAPath != "" && !c.Anonymous)
}
