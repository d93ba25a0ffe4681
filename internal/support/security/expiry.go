package security

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/support/textfile"
)

// Expiry is the validity of the certificate that limits the use of a file.
type Expiry struct {
	Path                string
	NotBefore, NotAfter time.Time
}

// IsNear reports whether less than a sixth of the validity is left, and less than 30 days. Issuers such as
// cert-manager renew with a third left, so certificates that last a day cause no warning while that works.
func (x Expiry) IsNear(now time.Time) bool {
	return x.NotAfter.Sub(now) < min(x.NotAfter.Sub(x.NotBefore)/6, 30*24*time.Hour)
}

// Expiries returns those of the certificates in use, which after a failed reload are not those in the files.
func (s *Source) Expiries() []Expiry {
	if s == nil {
		return nil
	}
	s.current()
	s.mu.Lock()
	defer s.mu.Unlock()
	return append(expiries(s.cfg.CertPath, s.files[0], s.cfg.CAPath, s.files[2]),
		expiries(s.cfg.Calls.CertPath, s.files[4], s.cfg.Calls.CAPath, s.files[6])...)
}

// ReadExpiries returns those of a certificate and a CA. It skips a file that it cannot read; its user reports that.
func ReadExpiries(certPath, caPath string) []Expiry {
	cert, _ := textfile.Read(certPath)
	ca, _ := textfile.Read(caPath)
	return expiries(certPath, cert, caPath, ca)
}

// expiries takes the certificate of a chain that ends first. A bundle of CAs may have old ones that nothing needs, so
// there it takes the last to end, among the issuers of the chain if the bundle has any.
func expiries(certPath string, cert []byte, caPath string, ca []byte) (all []Expiry) {
	byEnd := func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }
	chain, roots := parseCertificates(cert), parseCertificates(ca)
	if len(chain) > 0 {
		first := slices.MinFunc(chain, byEnd)
		all = append(all, Expiry{certPath, first.NotBefore, first.NotAfter})
		isOther := func(c *x509.Certificate) bool { return !bytes.Equal(c.RawSubject, chain[len(chain)-1].RawIssuer) }
		if issuers := slices.DeleteFunc(slices.Clone(roots), isOther); len(issuers) > 0 {
			roots = issuers
		}
	}
	if len(roots) > 0 {
		last := slices.MaxFunc(roots, byEnd)
		all = append(all, Expiry{caPath, last.NotBefore, last.NotAfter})
	}
	return all
}

func parseCertificates(text []byte) (all []*x509.Certificate) {
	for part, rest := pem.Decode(text); part != nil; part, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(part.Bytes); err == nil {
			all = append(all, c)
		}
	}
	return all
}

// CheckUsage returns an error if the certificate of a configuration may not be used to call other nodes.
func CheckUsage(c *tls.Config) error {
	if c == nil || len(c.Certificates) == 0 || c.Certificates[0].Leaf == nil {
		return nil
	}
	leaf := c.Certificates[0].Leaf
	permits := func(u x509.ExtKeyUsage) bool { return u == x509.ExtKeyUsageClientAuth || u == x509.ExtKeyUsageAny }
	if len(leaf.ExtKeyUsage) == 0 || slices.ContainsFunc(leaf.ExtKeyUsage, permits) {
		return nil
	}
	return fmt.Errorf("the certificate %q lacks the extended key usage clientAuth; nodes call each other, so issue "+
		"it for both serverAuth and clientAuth", leaf.Subject)
}
