package security

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"slices"
	"testing"
	"time"
)

func TestExpiriesOfAChainAndOfItsCA(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	issue := func(name, by string, year int) []byte {
		c := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotAfter: time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC)}
		issuer := &x509.Certificate{Subject: pkix.Name{CommonName: by}}
		der, err := x509.CreateCertificate(rand.Reader, c, issuer, key.Public(), key)
		if err != nil {
			t.Fatal(err)
		}
		return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	}
	got := expiries("node.pem", slices.Concat(issue("node", "middle", 2032), issue("middle", "root", 2031)),
		"ca.pem", slices.Concat(issue("root", "root", 2020), issue("root", "root", 2035), issue("other", "other", 2040)))
	if len(got) != 2 || got[0].NotAfter.Year() != 2031 || got[1].NotAfter.Year() != 2035 {
		t.Errorf("got %v, want 2031 for the chain and 2035 for its renewed root", got)
	}
}

func TestANodeNeedsTheUsageOfAClient(t *testing.T) {
	usages := []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	for n, want := range []bool{true, false, true} {
		err := CheckUsage(&tls.Config{Certificates: []tls.Certificate{{Leaf: &x509.Certificate{ExtKeyUsage: usages[:n]}}}})
		if (err == nil) != want {
			t.Errorf("usages %v: got %v, want acceptance to be %t", usages[:n], err, want)
		}
	}
}
