package security

import (
	"encoding/pem"
	"errors"
	"testing"
)

func TestKeyWithPassphrase(t *testing.T) {
	for key, want := range map[*pem.Block]bool{
		{Type: "ENCRYPTED PRIVATE KEY"}: true,
		{Type: "PRIVATE KEY"}:           false,

		{Type: "RSA PRIVATE KEY", Headers: map[string]string{"Proc-Type": "4,ENCRYPTED"}}: true,
	} {
		if _, err := KeyPair(nil, pem.EncodeToMemory(key)); err == nil || errors.Is(err, errPassphrase) != want {
			t.Errorf("%s: got %v, want an error that names the passphrase: %t", key.Type, err, want)
		}
	}
}
