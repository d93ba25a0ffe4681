package azure

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// TestIdentityEndpoint uses the managed identity of a container app to delete a blob with snapshots.
func TestIdentityEndpoint(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/identity":
			fmt.Fprintf(w, `{"access_token": "of-%s", "expires_on": "%d"}`, r.FormValue("client_id"), time.Now().Add(time.Hour).Unix())
		case r.Header.Get("Authorization") != "Bearer of-app":
			http.Error(w, r.Header.Get("Authorization"), http.StatusForbidden)
		case r.Method == http.MethodDelete && r.Header.Get("X-Ms-Delete-Snapshots") != "include":
			http.Error(w, "SnapshotsPresent", http.StatusConflict)
		default:
			fmt.Fprint(w, "<EnumerationResults/>")
		}
	}))
	defer server.Close()
	t.Setenv("IDENTITY_ENDPOINT", server.URL+"/identity")
	t.Setenv("IDENTITY_HEADER", "mock")
	b, err := Open(t.Context(), Config{Account: "a", Container: "c", Endpoint: server.Listener.Addr().String(), ManagedIdentity: true, UserAssignedID: "app"})
	if err != nil {
		t.Fatal(err)
	}
	if err := b.Delete(t.Context(), "blob"); err != nil {
		t.Error(err)
	}
}

func TestTokenNeedsTLS(t *testing.T) {
	for _, c := range []struct {
		config Config
		want   string // in the URL or in the error
	}{
		{Config{Endpoint: "blob.core.cloud.example", ManagedIdentity: true}, "https://a.blob.core.cloud.example/c"},
		{Config{Endpoint: "core.cloud.example", ManagedIdentity: true}, `begins with "blob."`},
		{Config{Endpoint: "core.cloud.example", Key: "a2V5"}, `begins with "blob."`},
		{Config{Endpoint: "gateway.example:443", ManagedIdentity: true}, "without TLS"},
		{Config{Endpoint: "azurite.example:10000", Key: "a2V5"}, "http://azurite.example:10000/a/c"},
	} {
		c.config.Account = "a"
		c.config.Container = "c"
		a, err := newAPI(&c.config) // it sends no request
		got := fmt.Sprint(err)
		if err == nil {
			got = a.url
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.config.Endpoint, got, c.want)
		}
	}
}
