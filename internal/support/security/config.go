// Package security configures TLS for all listeners and clients of a process.
//
// [Open] returns a [Source], which provides configurations for connections between nodes, where both sides authenticate,
// and for listeners that serve other clients. It reloads certificates when their files change. Without certificates, a
// shared secret authenticates the nodes, see [FromSecret]. [WriteCertificates] creates certificates for a test cluster.
package security

import (
	"crypto/tls"
	"errors"
	"fmt"
	"strings"
)

// Config names the files and rules of TLS.
type Config struct {
	CertPath string `yaml:"cert_path"`
	KeyPath  string `yaml:"key_path"`
	// CAPath contains the authorities of other nodes and of servers such as etcd. Connections between nodes then need a
	// certificate on both sides.
	CAPath string `yaml:"ca_path"`
	// ServerName is a name that the certificate of every node contains. Empty: the address at which a node is dialed.
	ServerName   string `yaml:"server_name"`
	MinVersion   string `yaml:"min_version"`   // VersionTLS12, VersionTLS13
	CipherSuites string `yaml:"cipher_suites"` // comma-separated names
	// ClientAuth requires a certificate also from clients that are not nodes, such as Grafana and senders.
	ClientAuth bool `yaml:"require_client_certificates"`
	// SecretPath authenticates and encrypts connections between nodes without certificates. The file is the same on all
	// nodes.
	SecretPath string `yaml:"cluster_secret_file"`
	// Mode introduces TLS to a running cluster: accept (also accept plain connections, and call nodes without TLS), then dial
	// (call them with TLS), then require, the default.
	Mode string `yaml:"mode"`
	// TrustedNetwork lets a node without a secret or certificates listen beyond loopback. Every host that reaches its gRPC
	// or gossip port can then read and write the spans of all tenants.
	TrustedNetwork bool `yaml:"trusted_network"`

	// Anonymous accepts nodes without a certificate.
	Anonymous bool `yaml:"-"`
	// SkipVerify accepts any certificate.
	SkipVerify bool `yaml:"-"`
	// Calls has what differs for calls to other nodes.
	Calls Calls `yaml:"-"`
}

// Validate checks the settings without reading files.
func (c Config) Validate() error {
	var errs []error
	if (c.CertPath == "") != (c.KeyPath == "") {
		errs = append(errs, errors.New("cert_path and key_path must be set together"))
	}
	if c.ClientAuth && (c.CAPath == "" || c.CertPath == "") {
		errs = append(errs, errors.New("require_client_certificates needs ca_path, cert_path and key_path"))
	}
	if c.SecretPath != "" && c.CertPath != "" {
		errs = append(errs, errors.New("cluster_secret_file is for clusters without certificates; remove it or cert_path"))
	}
	switch c.Mode {
	case "", ModeRequire:
	case ModeAccept, ModeDial:
		if c.SecretPath == "" && c.CertPath == "" {
			errs = append(errs, fmt.Errorf("mode %s needs cert_path or cluster_secret_file", c.Mode))
		}
	default:
		errs = append(errs, fmt.Errorf("unknown mode %q, want accept, dial or require", c.Mode))
	}
	_, err := c.base()
	return errors.Join(append(errs, err)...)
}

// base returns a configuration with versions and cipher suites.
func (c Config) base() (*tls.Config, error) {
	conf := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: c.ServerName, InsecureSkipVerify: c.SkipVerify, NextProtos: []string{"h2", "http/1.1"}}
	versions := map[string]uint16{"": tls.VersionTLS12, "VersionTLS10": tls.VersionTLS10, "VersionTLS11": tls.VersionTLS11,
		"VersionTLS12": tls.VersionTLS12, "VersionTLS13": tls.VersionTLS13,
		"1.0": tls.VersionTLS10, "1.1": tls.VersionTLS11, "1.2": tls.VersionTLS12, "1.3": tls.VersionTLS13} // as OpenTelemetry writes them
	v, ok := versions[c.MinVersion]
	if !ok {
		return nil, fmt.Errorf("unknown TLS version %q, want VersionTLS12 or VersionTLS13", c.MinVersion)
	}
	conf.MinVersion = v
	for name := range strings.SplitSeq(c.CipherSuites, ",") {
		if name = strings.TrimSpace(name); name == "" {
			continue
		}
		id, ok := cipherSuite(name)
		if !ok {
			return nil, fmt.Errorf("unknown cipher suite %q", name)
		}
		conf.CipherSuites = append(conf.CipherSuites, id)
	}
	return conf, nil
}

func cipherSuite(name string) (uint16, bool) {
	for _, s := range append(tls.CipherSuites(), tls.InsecureCipherSuites()...) {
		if s.Name == name {
			return s.ID, true
		}
	}
	return 0, false
}
