package security

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/internal/support/textfile"
)

// The validity of the certificates for test clusters.
const (
	authorityValidity = 10 * 365 * 24 * time.Hour
	nodeValidity      = 365 * 24 * time.Hour
)

// WriteCertificates creates a node certificate in dir, valid for the hosts and for [NodeName], and returns its
// configuration. It uses the authority in dir, or creates one. Existing node certificates are replaced.
func WriteCertificates(dir string, hosts []string) (Config, error) {
	cfg := Config{CertPath: filepath.Join(dir, "node.pem"), KeyPath: filepath.Join(dir, "node.key"), CAPath: filepath.Join(dir, "ca.pem"), ServerName: NodeName}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return cfg, err
	}
	now := time.Now()
	ca, caKey, err := authority(cfg.CAPath, filepath.Join(dir, "ca.key"), now)
	if err != nil {
		return cfg, err
	}
	template := nodeTemplate(NodeName, now.Add(-time.Hour), now.Add(nodeValidity))
	for _, h := range append([]string{"localhost", "127.0.0.1", "::1"}, hosts...) {
		if ip := net.ParseIP(h); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, h)
		}
	}
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return cfg, err
	}
	node, err := issue(template, ca, public, caKey)
	if err != nil {
		return cfg, err
	}
	return cfg, errors.Join(writeKey(cfg.KeyPath, private), writePEM(cfg.CertPath, "CERTIFICATE", node.Raw, 0o644))
}

// NodeName is the name in all certificates of [WriteCertificates].
const NodeName = clusterName

// authority returns the certificate authority in the files, or creates it.
func authority(certPath, keyPath string, now time.Time) (*x509.Certificate, ed25519.PrivateKey, error) {
	certPEM, err := textfile.Read(certPath)
	if errors.Is(err, fs.ErrNotExist) {
		return newAuthority(certPath, keyPath, now)
	}
	if err != nil {
		return nil, nil, err
	}
	keyPEM, err := textfile.Read(keyPath)
	if err != nil {
		return nil, nil, err
	}
	cert, key := decodePEM(certPEM), decodePEM(keyPEM)
	ca, err := x509.ParseCertificate(cert)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", certPath, err)
	}
	parsed, err := x509.ParsePKCS8PrivateKey(key)
	signer, ok := parsed.(ed25519.PrivateKey)
	if err != nil || !ok {
		return nil, nil, fmt.Errorf("%s contains no ed25519 key (%w)", keyPath, errors.Join(err))
	}
	return ca, signer, nil
}

func newAuthority(certPath, keyPath string, now time.Time) (*x509.Certificate, ed25519.PrivateKey, error) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "tempod test authority"}, NotBefore: now.Add(-time.Hour), NotAfter: now.Add(authorityValidity),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
	}
	ca, err := issue(template, template, public, private)
	if err != nil {
		return nil, nil, err
	}
	return ca, private, errors.Join(writeKey(keyPath, private), writePEM(certPath, "CERTIFICATE", ca.Raw, 0o644))
}

func decodePEM(b []byte) []byte {
	if block, _ := pem.Decode(b); block != nil {
		return block.Bytes
	}
	return nil
}

func writeKey(path string, key ed25519.PrivateKey) error {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	return writePEM(path, "PRIVATE KEY", der, 0o600)
}

// writePEM replaces a file atomically, because running processes reload it.
func writePEM(path, kind string, der []byte, mode fs.FileMode) error {
	tmp := path + ".new"
	if err := os.WriteFile(tmp, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), mode); err != nil {
		return err
	}
	return os.Rename(tmp, path)
}
