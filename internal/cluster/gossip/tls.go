package gossip

import (
	"errors"

	"github.com/ringctl/ringctl/internal/support/security"
)

// TLS holds the TLS settings of the gossip port. Listening and dialing use the same certificate.
type TLS struct {
	CertPath           string `yaml:"tls_cert_path"`
	KeyPath            string `yaml:"tls_key_path"`
	CAPath             string `yaml:"tls_ca_path"`
	ServerName         string `yaml:"tls_server_name"` // name in the nodes' certificates; nodes are dialed by address
	InsecureSkipVerify bool   `yaml:"tls_insecure_skip_verify"`
	CipherSuites       string `yaml:"tls_cipher_suites"` // comma separated names
	MinVersion         string `yaml:"tls_min_version"`   // VersionTLS12, VersionTLS13, …
	// ClientAuth (tempod only) requires a certificate of the same CA from dialing nodes. dskit nodes present theirs
	// on request, so mutual TLS works in mixed clusters, too.
	ClientAuth bool `yaml:"tls_require_client_certificate"`
}

// Validate checks the settings without reading files.
func (t TLS) Validate() error {
	if t.CertPath == "" || t.KeyPath == "" {
		return errors.New("tls: tls_cert_path and tls_key_path are both required, because every node listens")
	}
	if t.ClientAuth && t.CAPath == "" {
		return errors.New("tls: tls_require_client_certificate needs tls_ca_path")
	}
	return t.security().Validate()
}

func (t TLS) security() security.Config {
	return security.Config{CertPath: t.CertPath, KeyPath: t.KeyPath, CAPath: t.CAPath, ServerName: t.ServerName, MinVersion: t.MinVersion,
		CipherSuites: t.CipherSuites, SkipVerify: t.InsecureSkipVerify, Anonymous: !t.ClientAuth}
}
