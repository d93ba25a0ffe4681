package assembly

import (
	"log/slog"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/ports"
	"github.com/ringctl/ringctl/internal/support/security"
)

func TestCertificateNeedsTheNameOfNodes(t *testing.T) {
	files, err := security.WriteCertificates(t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		target, name       string
		anonymous, refused bool
	}{
		{"distributor", security.NodeName, false, false},
		{"distributor", "", false, false},
		{"distributor", "ingester.example", false, true},
		{"distributor", "ingester.example", true, false}, // no node sees its certificate
		{"querier", "ingester.example", true, true},
		{"all", "ingester.example", false, false}, // it is alone
	} {
		files.ServerName, files.Anonymous = tt.name, tt.anonymous
		certs, err := security.Open(files, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		c := config.Default(tt.target, t.TempDir())
		if err := ports.CheckNodeName(&c, certs.Dialing()); (err != nil) != tt.refused {
			t.Errorf("%+v: got %v", tt, err)
		}
	}
}
