package settings

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/ringctl/ringctl/internal/support/security"
	"github.com/ringctl/ringctl/internal/support/textfile"
)

// fromSecret returns the configuration for clusters whose nodes share a secret.
func (t TLS) fromSecret() (*tls.Config, error) {
	if t.CA != "" || t.Cert != "" || t.Key != "" || t.ServerName != "" || t.Insecure {
		return nil, errors.New("a cluster with a secret has no certificates; remove the other TLS settings")
	}
	secret, err := textfile.Read(t.SecretFile)
	if err != nil {
		return nil, fmt.Errorf("read cluster secret: %w", err)
	}
	conf, err := security.FromSecret(secret)
	if err != nil {
		return nil, fmt.Errorf("read cluster secret: %s: %w", t.SecretFile, err)
	}
	return conf, nil
}

// Load reads the files and returns the configuration, or nil if no field is set.
func (t TLS) Load() (*tls.Config, error) {
	if t == (TLS{}) {
		return nil, nil
	}
	if t.SecretFile != "" {
		return t.fromSecret()
	}
	var ca, cert, key []byte
	var err error
	for _, f := range []struct {
		path string
		data *[]byte
	}{{t.CA, &ca}, {t.Cert, &cert}, {t.Key, &key}} {
		if f.path == "" {
			continue
		}
		*f.data, err = textfile.Read(f.path)
		if err != nil {
			return nil, fmt.Errorf("read certificates: %w", err)
		}
	}
	return t.FromPEM(ca, cert, key)
}

// FromPEM returns the configuration with an authority and a client certificate instead of those of the files. All may be empty.
func (t TLS) FromPEM(ca, cert, key []byte) (*tls.Config, error) {
	conf := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: t.ServerName, InsecureSkipVerify: t.Insecure}
	if len(ca) > 0 {
		conf.RootCAs = x509.NewCertPool()
		if !conf.RootCAs.AppendCertsFromPEM(ca) {
			return nil, errors.New("read CA: it contains no certificate")
		}
	}
	if (len(cert) == 0) != (len(key) == 0) {
		return nil, errors.New("a client certificate needs both a certificate and a key")
	}
	if len(cert) > 0 {
		pair, err := security.KeyPair(cert, key)
		if err != nil {
			return nil, fmt.Errorf("read client certificate: %w", err)
		}
		conf.Certificates = []tls.Certificate{pair}
	}
	return conf, nil
}

// FromKubeSecret returns the configuration for nodes that all use the certificate of a Kubernetes Secret. Without a server name,
// they must have the first name in it.
func (t TLS) FromKubeSecret(secret map[string][]byte) (*tls.Config, error) {
	conf, err := t.FromPEM(secret["ca.crt"], secret["tls.crt"], secret["tls.key"])
	if err == nil && len(conf.Certificates) == 0 {
		err = errors.New("it has no tls.crt and tls.key")
	}
	if err != nil {
		return nil, fmt.Errorf("read Secret %s: %w", t.KubeSecret, err)
	}
	if names := conf.Certificates[0].Leaf.DNSNames; conf.ServerName == "" && len(names) > 0 {
		conf.ServerName = names[0]
	}
	return conf, nil
}
