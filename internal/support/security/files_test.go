package security

import (
	"os"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/textforms"
)

func TestFilesFromWindows(t *testing.T) {
	const secret = "the first line of a secret\nand its second line\n"
	withSecret, err := FromSecret([]byte(secret))
	if err != nil {
		t.Fatal(err)
	}
	plain := certificates(t, t.TempDir())
	textforms.Each(t, func(t *testing.T, write func(string) string) {
		cfg := plain
		for _, path := range []*string{&cfg.CertPath, &cfg.KeyPath, &cfg.CAPath} {
			text, err := os.ReadFile(*path)
			if err != nil {
				t.Fatal(err)
			}
			*path = write(string(text))
		}
		if err := connect(t, open(t, cfg).Nodes(), open(t, plain).Nodes()); err != nil {
			t.Errorf("certificates: %v", err)
		}
		if err := connect(t, open(t, Config{SecretPath: write(secret)}).Nodes(), withSecret); err != nil {
			t.Errorf("cluster secret: %v", err)
		}
		if _, err := LoadKeyPair(cfg.CertPath, cfg.KeyPath); err != nil {
			t.Error(err)
		}
		if _, err := Follow(Config{CAPath: cfg.CAPath}); err != nil {
			t.Error(err)
		}
		if got := ReadExpiries(cfg.CertPath, cfg.CAPath); len(got) != 2 {
			t.Errorf("got the expiries %v, want one for each file", got)
		}
	})
}
