package azure

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/buckettest"
	"github.com/ringctl/ringctl/engine/internal/bucket/rest"
	"github.com/ringctl/ringctl/engine/internal/bucket/s3"
)

// TestAcceptanceOnServer runs against the server in RINGCTL_TEST_AZURE, http://account:key@host:port.
func TestAcceptanceOnServer(t *testing.T) {
	where := os.Getenv("RINGCTL_TEST_AZURE")
	if where == "" {
		t.Skip("RINGCTL_TEST_AZURE is not set")
	}
	u, err := url.Parse(where)
	if err != nil {
		t.Fatal(err)
	}
	key, _ := u.User.Password()
	c := Config{Account: u.User.Username(), Key: s3.Secret(key), Endpoint: u.Host, Container: fmt.Sprintf("ringctl-test-%d", os.Getpid())}
	if _, err := Open(t.Context(), c); !errors.Is(err, bucket.ErrNoBucket) || !strings.Contains(err.Error(), c.Container) {
		t.Fatalf("missing container: %v", err)
	}
	wrong := c
	wrong.Key = "d3Jvbmc="
	if _, err := Open(t.Context(), wrong); !errors.Is(err, bucket.ErrDenied) {
		t.Fatalf("wrong key: %v", err)
	}
	a, err := newAPI(&c)
	if err != nil {
		t.Fatal(err)
	}
	a.pageSize = "100"
	if _, _, err := a.client.Call(t.Context(), rest.Request{Method: http.MethodPut, URL: a.url + "?restype=container"}); err != nil {
		t.Fatal(err)
	}
	buckettest.Run(t, func(t *testing.T) bucket.Bucket {
		b, err := rest.Open(t.Context(), a, a.client, "container "+a.url, t.Name())
		if err != nil {
			t.Fatal(err)
		}
		return b
	})
}

func TestDirectoriesOfAHierarchicalNamespaceAreNoObjects(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		const blob = "<Blob><Name>%s</Name><Properties><ResourceType>%s</ResourceType></Properties></Blob>"
		fmt.Fprintf(w, "<Results><Blobs>"+blob+blob+"</Blobs></Results>", "a", "directory", "a/b", "file")
	}))
	defer server.Close()
	a, err := newAPI(&Config{Account: "mock", Key: "bW9jaw==", Endpoint: server.Listener.Addr().String(), Container: "c"})
	if err != nil {
		t.Fatal(err)
	}
	if got, _, err := a.List(t.Context(), "", ""); len(got) != 1 || got[0].Name != "a/b" {
		t.Errorf("got %v and %v, want only a/b", got, err)
	}
}
