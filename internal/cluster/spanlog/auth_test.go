package spanlog

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/ringctl/ringctl/internal/support/security"
)

// TestAuthentication logs in over TLS with each mechanism: at the real Kafka of RINGCTL_TEST_KAFKA_SASL, else at a fake one.
func TestAuthentication(t *testing.T) {
	for _, mechanism := range []string{"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"} {
		t.Run(mechanism, func(t *testing.T) {
			cfg := DefaultConfig()
			cfg.Topic, cfg.Partitions, cfg.TLSEnabled = "auth-"+mechanism, 1, true
			cfg.Address, cfg.TLSCAPath = os.Getenv("RINGCTL_TEST_KAFKA_SASL"), os.Getenv("RINGCTL_TEST_KAFKA_CA")
			if cfg.Address == "" {
				if mechanism == "OAUTHBEARER" {
					t.Skip("needs a real Kafka: set RINGCTL_TEST_KAFKA_SASL")
				}
				cfg.Address, cfg.TLSCAPath = secured(t, mechanism)
			}
			cfg.SASLMechanism, cfg.SASLUsername, cfg.SASLPassword = mechanism, "tempod", "secret"
			cfg.SASLTokenFile = filepath.Join(t.TempDir(), "token")
			if err := os.WriteFile(cfg.SASLTokenFile, []byte(token(time.Now())), 0o600); err != nil {
				t.Fatal(err)
			}
			if err := prepare(t, cfg); err != nil {
				t.Fatal(err)
			}
			cfg.SASLPassword = "wrong"
			if err := os.WriteFile(cfg.SASLTokenFile, []byte(token(time.Now().Add(-time.Hour))), 0o600); err != nil {
				t.Fatal(err)
			}
			if prepare(t, cfg) == nil {
				t.Error("no error with wrong credentials")
			}
		})
	}
}

// prepare creates the topic and writes to it.
func prepare(t *testing.T, cfg Config) error {
	c, err := alone().Open(cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := c.Prepare(ctx); err != nil {
		return err
	}
	return c.Write(ctx, "a", []Record{{Value: []byte("one")}})
}

// secured returns the address of a fake Kafka that requires TLS and a login, and the file with its certificate authority.
func secured(t *testing.T, mechanism string) (address, ca string) {
	files, err := security.WriteCertificates(t.TempDir(), []string{"127.0.0.1"})
	if err != nil {
		t.Fatal(err)
	}
	cert, err := tls.LoadX509KeyPair(files.CertPath, files.KeyPath)
	if err != nil {
		t.Fatal(err)
	}
	fake, err := kfake.NewCluster(kfake.TLS(&tls.Config{Certificates: []tls.Certificate{cert}}), kfake.EnableSASL(), kfake.Superuser(mechanism, "tempod", "secret"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)
	return strings.Join(fake.ListenAddrs(), ","), files.CAPath
}

// token returns a token without signature, which a Kafka for tests accepts for a minute.
func token(issued time.Time) string {
	part := base64.RawURLEncoding.EncodeToString
	return part([]byte(`{"alg":"none"}`)) + "." + part(fmt.Appendf(nil, `{"sub":"tempod","iat":%d,"exp":%d}`, issued.Unix(), issued.Unix()+60)) + "."
}
