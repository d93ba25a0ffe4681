package security

import (
	"bytes"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"math/big"
	"time"
)

const (
	minSecret       = 16 // bytes
	clusterName     = "node.tempod"
	secretAuthority = "tempod cluster"
)

// FromSecret returns a configuration for both sides of connections between nodes that share a secret. The secret
// determines the key of a certificate authority, with which each process issues its own certificate. Nodes with another
// secret are refused and cannot read the traffic.
func FromSecret(secret []byte) (*tls.Config, error) {
	ca, err := authorityOf(secret)
	if err != nil {
		return nil, err
	}
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	node, err := issue(nodeTemplate(clusterName, ca.NotBefore, ca.NotAfter), ca.Certificate, public, ca.key)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	pool.AddCert(ca.Certificate)
	return &tls.Config{
		MinVersion: tls.VersionTLS13, ServerName: clusterName, NextProtos: []string{"h2"},
		Certificates: []tls.Certificate{{Certificate: [][]byte{node.Raw}, PrivateKey: private, Leaf: node}},
		RootCAs:      pool, ClientCAs: pool, ClientAuth: tls.RequireAndVerifyClientCert,
	}, nil
}

// fromTwoSecrets is FromSecret for a node that also works with the nodes that still have a former secret. It trusts
// both authorities. The others trust it because it also presents the new authority, signed by the former one.
func fromTwoSecrets(secret, formerSecret []byte) (*tls.Config, error) {
	conf, err := FromSecret(secret)
	if err != nil {
		return nil, err
	}
	current, err := authorityOf(secret)
	if err != nil {
		return nil, err
	}
	former, err := authorityOf(formerSecret)
	if err != nil {
		return nil, err
	}
	bridge, err := issue(authorityTemplate(), former.Certificate, current.key.Public(), former.key)
	if err != nil {
		return nil, err
	}
	conf.RootCAs.AddCert(former.Certificate) // ClientCAs is the same pool
	own := &conf.Certificates[0]
	own.Certificate = append(own.Certificate, bridge.Raw)
	return conf, nil
}

// secretIssuer issues the certificates of the nodes that share a secret.
type secretIssuer struct {
	*x509.Certificate
	key ed25519.PrivateKey
}

// authorityOf returns the same authority in all processes, because ed25519 signatures are deterministic.
func authorityOf(secret []byte) (secretIssuer, error) {
	// A secret of several lines, as "openssl rand -base64 64" prints it, is the same with the line ends of Windows.
	secret = bytes.ReplaceAll(bytes.TrimSpace(secret), []byte("\r\n"), []byte("\n"))
	if len(secret) < minSecret {
		return secretIssuer{}, fmt.Errorf("the cluster secret has %d bytes; the minimum is %d "+
			"(create one with: openssl rand -hex 32)", len(secret), minSecret)
	}
	seed, err := hkdf.Key(sha256.New, secret, nil, "tempod cluster authority", ed25519.SeedSize)
	if err != nil {
		return secretIssuer{}, err
	}
	key := ed25519.NewKeyFromSeed(seed)
	template := authorityTemplate()
	certificate, err := issue(template, template, key.Public(), key)
	return secretIssuer{certificate, key}, err
}

func authorityTemplate() *x509.Certificate {
	return &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: secretAuthority},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
}

// ExplainHandshake adds the cause to the error of a handshake with a node whose certificate comes from a cluster secret
// that the caller does not have. The error of TLS speaks only of an authority, which the user has never seen.
func ExplainHandshake(err error) error {
	refused, ok := errors.AsType[*tls.CertificateVerificationError](err)
	if !ok || refused.UnverifiedCertificates[0].Issuer.CommonName != secretAuthority {
		return err
	}
	return fmt.Errorf("the node has another cluster secret; use the same file in tls.cluster_secret_file of all "+
		"nodes and in --tls-cluster-secret of ringctl (%w)", err)
}

func nodeTemplate(name string, from, until time.Time) *x509.Certificate {
	return &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, DNSNames: []string{name}, NotBefore: from, NotAfter: until,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
}

// issue signs a certificate. It selects a random serial number if the template has none.
func issue(template, parent *x509.Certificate, public any, signer ed25519.PrivateKey) (*x509.Certificate, error) {
	if template.SerialNumber == nil {
		n, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 120))
		if err != nil {
			return nil, err
		}
		template.SerialNumber = n
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent, public, signer)
	if err != nil {
		return nil, errors.Join(errors.New("create a certificate"), err)
	}
	return x509.ParseCertificate(der)
}
