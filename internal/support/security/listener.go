package security

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
)

// ListenerConfig replaces the certificates of one listener. Its keys are those of Grafana's servers and OpenTelemetry's
// receivers.
type ListenerConfig struct {
	CertFile     string `yaml:"cert_file,omitempty"`
	KeyFile      string `yaml:"key_file,omitempty"`
	ClientCAFile string `yaml:"client_ca_file,omitempty"`
	// ClientAuth is the name of a tls.ClientAuthType. Empty: clients need a certificate if there is a ClientCAFile.
	ClientAuth   string     `yaml:"client_auth_type,omitempty"`
	MinVersion   string     `yaml:"min_version,omitempty"`
	CipherSuites SuiteNames `yaml:"cipher_suites,omitempty"` // accepted cipher suites, as a list or with commas
	// CAFile and ServerName verify the certificates of other nodes on the gRPC port.
	CAFile     string `yaml:"ca_file,omitempty"`
	ServerName string `yaml:"server_name,omitempty"`
	// The others are also for the gRPC port only, see [Calls].
	ComponentNames string `yaml:"component_names,omitempty"`
	CallCertFile   string `yaml:"call_cert_file,omitempty"`
	CallKeyFile    string `yaml:"call_key_file,omitempty"`
	SkipVerify     bool   `yaml:"insecure_skip_verify,omitempty"`
}

// SuiteNames holds comma-separated names of cipher suites. A file may have them as a list.
type SuiteNames string

// UnmarshalYAML implements the interface of package yaml.
func (s *SuiteNames) UnmarshalYAML(decode func(any) error) error {
	var names []string
	if decode(&names) != nil {
		return decode((*string)(s))
	}
	*s = SuiteNames(strings.Join(names, ","))
	return nil
}

// clientAuthTypes maps each type to whether it requires a certificate. Those that accept any certificate verify it here.
var clientAuthTypes = map[string]bool{"NoClientCert": false, "RequestClientCert": false, "VerifyClientCertIfGiven": false,
	"RequireAnyClientCert": true, "RequireClientCert": true, "RequireAndVerifyClientCert": true}

// Over returns the configuration of the listener: c with the certificates of l, or c if l has none.
func (l *ListenerConfig) Over(c Config) Config {
	if l == nil || l.CertFile == "" {
		return c
	}
	required := clientAuthTypes[l.ClientAuth] || l.ClientAuth == "" && l.ClientCAFile != ""
	own := Config{CertPath: l.CertFile, KeyPath: l.KeyFile, CAPath: cmp.Or(l.ClientCAFile, l.CAFile, c.CAPath),
		ServerName: cmp.Or(l.ServerName, c.ServerName),
		MinVersion: cmp.Or(l.MinVersion, c.MinVersion), CipherSuites: cmp.Or(string(l.CipherSuites), c.CipherSuites),
		ClientAuth: required, Anonymous: !required}
	own.Calls = Calls{CertPath: l.CallCertFile, KeyPath: l.CallKeyFile, ComponentNames: l.ComponentNames,
		SkipVerify: l.SkipVerify}
	if l.CAFile != own.CAPath {
		own.Calls.CAPath = l.CAFile
	}
	if l.ComponentNames != "" || l.SkipVerify { // callers then need only a certificate of the authority, as in Tempo
		own.ServerName = ""
	}
	return own
}

// Validate checks the settings without reading files.
func (l *ListenerConfig) Validate() error {
	if l == nil || *l == (ListenerConfig{}) {
		return nil
	}
	if l.CertFile == "" || l.KeyFile == "" {
		return errors.New("cert_file and key_file are required")
	}
	if _, ok := clientAuthTypes[l.ClientAuth]; !ok && l.ClientAuth != "" {
		return fmt.Errorf("unknown client_auth_type %q, want RequireAndVerifyClientCert, VerifyClientCertIfGiven or NoClientCert", l.ClientAuth)
	}
	if clientAuthTypes[l.ClientAuth] && l.ClientCAFile == "" && l.CAFile == "" {
		return fmt.Errorf("client_auth_type %s needs client_ca_file, because certificates are always verified", l.ClientAuth)
	}
	if (l.CallCertFile == "") != (l.CallKeyFile == "") {
		return errors.New("call_cert_file and call_key_file must be set together")
	}
	return l.Over(Config{}).Validate()
}
