package config

import (
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/support/security"
)

// EtcdConfig configures the client of an etcd cluster.
type EtcdConfig struct {
	Endpoints []string `yaml:"endpoints"`
	Username  string   `yaml:"username"`
	Password  Secret   `yaml:"password"`

	// AllowPlainText lets the password travel to other machines without TLS. A file sets it with tls_enabled: false.
	AllowPlainText bool `yaml:"-"`

	TLSEnabled   bool   `yaml:"tls_enabled"`              // use TLS with the following keys instead of the tls block
	CertPath     string `yaml:"tls_cert_path"`            // file with the client certificate
	KeyPath      string `yaml:"tls_key_path"`             // file with its key
	CAPath       string `yaml:"tls_ca_path"`              // file with the authorities; empty: those of the system
	ServerName   string `yaml:"tls_server_name"`          // name in the certificates of the servers
	SkipVerify   bool   `yaml:"tls_insecure_skip_verify"` // accept any certificate
	CipherSuites string `yaml:"tls_cipher_suites"`        // comma-separated names
	MinVersion   string `yaml:"tls_min_version"`          // VersionTLS12, VersionTLS13
}

// TLS returns the settings that apply with TLSEnabled.
func (c *EtcdConfig) TLS() security.Config {
	return security.Config{CertPath: c.CertPath, KeyPath: c.KeyPath, CAPath: c.CAPath, ServerName: c.ServerName,
		SkipVerify: c.SkipVerify, CipherSuites: c.CipherSuites, MinVersion: c.MinVersion}
}

// etcd refuses TLS settings with which the connection would remain plain.
func (p *problems) etcd(key string, c *EtcdConfig) {
	plain := func(endpoint string) bool { return strings.HasPrefix(endpoint, "http://") }
	p.check(c.TLSEnabled || c.TLS() == security.Config{MinVersion: c.MinVersion}, "%s: the tls_* keys need tls_enabled", key)
	p.check(!c.TLSEnabled || !slices.ContainsFunc(c.Endpoints, plain), "%s: tls_enabled does not apply to http:// endpoints", key)
	err := c.TLS().Validate()
	p.check(err == nil, "%s: %v", key, err)
}
