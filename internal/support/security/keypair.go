package security

import (
	"bytes"
	"crypto/tls"
	"errors"

	"github.com/ringctl/ringctl/internal/support/textfile"
)

var errPassphrase = errors.New("the key is encrypted with a passphrase, which is not supported; " +
	"decrypt the key with: openssl pkey -in FILE -out NEW_FILE")

// KeyPair is [tls.X509KeyPair] with a clear error for a key that has a passphrase.
func KeyPair(cert, key []byte) (tls.Certificate, error) {
	pair, err := tls.X509KeyPair(cert, key)
	if err == nil {
		return pair, nil
	}
	// The first mark belongs to PKCS #8, and the second to OpenSSL's older format.
	if bytes.Contains(key, []byte("BEGIN ENCRYPTED PRIVATE KEY")) || bytes.Contains(key, []byte("4,ENCRYPTED")) {
		return pair, errPassphrase
	}
	return pair, err
}

// LoadKeyPair is [KeyPair] for files.
func LoadKeyPair(certPath, keyPath string) (tls.Certificate, error) {
	cert, err := textfile.Read(certPath)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := textfile.Read(keyPath)
	if err != nil {
		return tls.Certificate{}, err
	}
	return KeyPair(cert, key)
}
