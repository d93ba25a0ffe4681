package security

import (
	"os"
	"path/filepath"
	"testing"
)

// component returns the gRPC settings of a node whose certificate has a name of its own, from the authority in dir.
func component(t *testing.T, dir, name string) ListenerConfig {
	t.Helper()
	c, err := WriteCertificates(dir, []string{name})
	if err != nil {
		t.Fatal(err)
	}
	l := ListenerConfig{CertFile: filepath.Join(dir, name+".pem"), KeyFile: filepath.Join(dir, name+".key"),
		ClientCAFile: c.CAPath, ComponentNames: "live-store, ingester"}
	for from, to := range map[string]string{c.CertPath: l.CertFile, c.KeyPath: l.KeyFile} {
		if err := os.Rename(from, to); err != nil {
			t.Fatal(err)
		}
	}
	return l
}

func TestOneCertificatePerComponent(t *testing.T) {
	dir := t.TempDir()
	ingester, querier := component(t, dir, "ingester"), component(t, dir, "querier")
	stranger := component(t, t.TempDir(), "ingester")
	trusting := stranger // accepts the callers of the cluster, which do not know its authority
	trusting.ClientCAFile = querier.ClientCAFile
	knowing, careless, guest := querier, querier, stranger
	knowing.CAFile, careless.SkipVerify = stranger.ClientCAFile, true
	guest.CAFile = querier.ClientCAFile
	invited := guest
	invited.CallCertFile, invited.CallKeyFile = querier.CertFile, querier.KeyFile
	for name, c := range map[string]struct {
		from, to             ListenerConfig
		asReplica, asQuerier bool // the call succeeds
	}{
		"a listed name":              {querier, ingester, true, true},
		"another name":               {ingester, querier, false, true},
		"an unknown authority":       {querier, trusting, false, false},
		"an authority for calls":     {knowing, trusting, true, true},
		"no verification":            {careless, trusting, true, true},
		"a caller of another CA":     {guest, ingester, false, false},
		"a certificate for its call": {invited, ingester, true, true},
	} {
		from, to := open(t, c.from.Over(Config{})), open(t, c.to.Over(Config{}))
		for range 2 { // the second round may resume a session
			asQuerier, asReplica := connect(t, from.DialingQueriers(), to.Nodes()), connect(t, from.Dialing(), to.Nodes())
			if (asReplica == nil) != c.asReplica || (asQuerier == nil) != c.asQuerier {
				t.Errorf("%s: got %v and %v, want success %t and %t", name, asReplica, asQuerier, c.asReplica, c.asQuerier)
			}
		}
	}
}
