package transport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/cluster/kv"
)

func TestStoreCredentialsTravelInPlainTextOnlyOnRequest(t *testing.T) {
	t.Setenv("CONSUL_HTTP_TOKEN", "token")
	t.Setenv("CONSUL_HTTP_TOKEN_FILE", "")
	for address, wantRefusal := range map[string]bool{
		"store.invalid:1": true, "http://store.invalid:1": false, "https://store.invalid:1": false, "localhost:1": false,
	} {
		// Consul's client connects only for a request.
		err := NewKVServer("consul", []string{address}, nil).Use(t.Context(), func(kv.Store) error { return nil })
		if (err != nil) != wantRefusal {
			t.Errorf("%s: got %v, want a refusal: %t", address, err, wantRefusal)
		}
	}
	t.Setenv("ETCDCTL_USER", "user:password")
	err := NewKVServer("etcd", []string{"store.invalid:1"}, nil).Use(t.Context(), func(kv.Store) error { return nil })
	if !strings.Contains(fmt.Sprint(err), "in plain text") {
		t.Errorf("etcd: got %v, want a refusal", err)
	}
}
