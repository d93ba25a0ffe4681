package gcs

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/buckettest"
	"github.com/ringctl/ringctl/engine/internal/bucket/rest"
)

// TestAcceptanceOnServer runs against the server in RINGCTL_TEST_GCS, http://host:port.
func TestAcceptanceOnServer(t *testing.T) {
	c := Config{Endpoint: os.Getenv("RINGCTL_TEST_GCS"), Insecure: true, Bucket: fmt.Sprintf("ringctl-test-%d", os.Getpid())}
	if c.Endpoint == "" {
		t.Skip("RINGCTL_TEST_GCS is not set")
	}
	if _, err := Open(t.Context(), c); !errors.Is(err, bucket.ErrNoBucket) || !strings.Contains(err.Error(), c.Bucket) {
		t.Fatalf("missing bucket: %v", err)
	}
	a, err := newAPI(t.Context(), &c)
	if err != nil {
		t.Fatal(err)
	}
	a.pageSize = "100"
	_, _, err = a.client.Call(t.Context(), rest.Request{Method: http.MethodPost, URL: a.host + "/storage/v1/b?project=test",
		Header: map[string]string{"Content-Type": "application/json"}, Body: fmt.Appendf(nil, `{"name": %q}`, c.Bucket)})
	if err != nil {
		t.Fatal(err)
	}
	buckettest.Run(t, func(t *testing.T) bucket.Bucket {
		b, err := rest.Open(t.Context(), a, a.client, c.Bucket, t.Name())
		if err != nil {
			t.Fatal(err)
		}
		return b
	})
}
