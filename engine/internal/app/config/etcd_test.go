package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestEtcdTLS(t *testing.T) {
	for want, etcd := range map[string]EtcdConfig{
		"<nil>":                {TLSEnabled: true, Endpoints: []string{"etcd:2379"}, CAPath: "ca.pem"},
		"need tls_enabled":     {CAPath: "ca.pem"},
		"http:// endpoints":    {TLSEnabled: true, Endpoints: []string{"http://etcd:2379"}},
		"must be set together": {TLSEnabled: true, CertPath: "node.pem"},
		"unknown TLS version":  {TLSEnabled: true, MinVersion: "2"},
	} {
		c := Default(TargetAll, t.TempDir())
		c.Instance.ID, c.Distributor.Ring.KVStore.Etcd = "node-0", etcd
		if got := fmt.Sprint(c.Validate()); !strings.Contains(got, want) {
			t.Errorf("%+v: got %s, want %s", etcd, got, want)
		}
	}
}
