package security

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Calls configures the calling side of connections between nodes, where it differs from the listening side. Tempo
// configures the two apart, and tempo-operator gives each component a certificate with a name of its own.
type Calls struct {
	CertPath, KeyPath string
	CAPath            string // further authorities of the nodes that are called
	// ComponentNames are separated by commas. A replica or generator must have one of them. A querier needs none, because
	// in Tempo it is the caller, and so no configuration has its name.
	ComponentNames string
	SkipVerify     bool
}

// callConfigs holds the configurations for calls to queriers and to all other nodes.
type callConfigs struct{ queriers, others *tls.Config }

// build derives the configurations from that of the listener and the content of the files.
func (c Calls) build(nodes *tls.Config, cert, key, ca []byte) (callConfigs, error) {
	if c == (Calls{}) {
		return callConfigs{nodes, nodes}, nil
	}
	conf := nodes.Clone()
	if c.CertPath != "" {
		pair, err := KeyPair(cert, key)
		if err != nil {
			return callConfigs{}, fmt.Errorf("certificate %s and key %s: %w", c.CertPath, c.KeyPath, err)
		}
		conf.Certificates = []tls.Certificate{pair}
	}
	if c.CAPath != "" {
		conf.RootCAs = nodes.RootCAs.Clone()
		if !conf.RootCAs.AppendCertsFromPEM(ca) {
			return callConfigs{}, fmt.Errorf("%s contains no certificate", c.CAPath)
		}
	}
	switch {
	case c.SkipVerify:
		conf.InsecureSkipVerify, conf.VerifyConnection = true, nil
	case c.ComponentNames != "":
		conf.InsecureSkipVerify = true // TLS knows only one name; VerifyConnection does its work
		queriers := conf.Clone()
		queriers.VerifyConnection = verifyComponent(conf.RootCAs, nil)
		names := strings.Split(strings.ReplaceAll(c.ComponentNames, " ", ""), ",")
		conf.VerifyConnection = verifyComponent(conf.RootCAs, names)
		return callConfigs{queriers, conf}, nil
	}
	return callConfigs{conf, conf}, nil
}

// verifyComponent accepts the server certificates of some authorities that have one of some names; with nil, any name.
func verifyComponent(roots *x509.CertPool, names []string) func(tls.ConnectionState) error {
	return func(c tls.ConnectionState) error {
		if len(c.PeerCertificates) == 0 {
			return errors.New("the node has no certificate")
		}
		leaf, options := c.PeerCertificates[0], x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
		for _, cert := range c.PeerCertificates[1:] {
			options.Intermediates.AddCert(cert)
		}
		if _, err := leaf.Verify(options); err != nil {
			return err
		}
		if names != nil && !slices.ContainsFunc(names, func(name string) bool { return leaf.VerifyHostname(name) == nil }) {
			return fmt.Errorf("the certificate is for %q, and not for one of the component_names %q", leaf.DNSNames, names)
		}
		return nil
	}
}

// DialingQueriers is [Source.Dialing] for calls to queriers.
func (s *Source) DialingQueriers() *tls.Config { return s.callConfigs().queriers }

func (s *Source) callConfigs() callConfigs {
	if s == nil || s.cfg.Mode == ModeAccept {
		return callConfigs{}
	}
	s.current()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.calls
}
