package azure

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/bucket/buckettest"
	"github.com/ringctl/ringctl/engine/bucket/rest"
	"github.com/ringctl/ringctl/engine/bucket/s3"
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
