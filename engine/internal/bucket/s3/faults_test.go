package s3_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/s3"
)

// Only the store itself can say that an object is missing, whatever the status of a response is.
func TestWhatCountsAsAMissingObject(t *testing.T) {
	for name, c := range map[string]struct {
		respond         http.HandlerFunc
		listingWorks    bool
		present, absent error
	}{
		"Ceph":                    {deny, true, bucket.ErrDenied, bucket.ErrNotFound},
		"no permission at all":    {deny, false, bucket.ErrDenied, bucket.ErrDenied},
		"a proxy without a route": {http.NotFound, false, bucket.ErrNotTheStore, bucket.ErrNotTheStore},
		"a store with a bare 404": {http.NotFound, true, bucket.ErrNotTheStore, bucket.ErrNotFound},
	} {
		var fails atomic.Bool
		b := open(t, newServer(t, func(next http.Handler) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if !fails.Load() || (c.listingWorks && r.URL.Query().Has("list-type")) {
					next.ServeHTTP(w, r)
				} else {
					c.respond(w, r)
				}
			})
		}))
		if err := b.Put(t.Context(), "ab", strings.NewReader("x"), 1); err != nil {
			t.Fatal(err)
		}
		fails.Store(true)
		for object, want := range map[string]error{"ab": c.present, "a": c.absent} {
			_, getErr := bucket.ReadAll(t.Context(), b, object, 1)
			_, readErr := b.ReadAt(t.Context(), object, make([]byte, 1), 0)
			_, statErr := b.Stat(t.Context(), object)
			for _, err := range []error{getErr, readErr, statErr} {
				if !errors.Is(err, want) || errors.Is(err, bucket.ErrNotFound) != errors.Is(want, bucket.ErrNotFound) {
					t.Errorf("%s: got %v, want %v", name, err, want)
				}
			}
		}
		if err := b.Delete(t.Context(), "ab"); err == nil {
			t.Errorf("%s: a deletion that has not happened has no error", name)
		}
	}
}

func TestAClosedConnectionIsAnOutage(t *testing.T) {
	c := newServer(t, func(http.Handler) http.Handler {
		return http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	})
	c.MaxRetries = 1
	if b, err := s3.Open(t.Context(), c); b == nil || !errors.Is(err, bucket.ErrDown) {
		t.Errorf("got %v, want a bucket and an outage", err)
	}
}

// The environment names a mock as the service of the role, and switches the metadata service off.
func TestAFailingRoleServiceIsNamed(t *testing.T) {
	var status atomic.Int64
	roles := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(int(status.Load()))
		fmt.Fprintf(w, `{"AccessKeyId":"ROLE","SecretAccessKey":"s","Token":"t","Expiration":%q}`,
			time.Now().Add(time.Hour).Format(time.RFC3339))
	}))
	defer roles.Close()
	forgetCredentials(t)
	t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", roles.URL)
	c := newServer(t, func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !strings.Contains(r.Header.Get("Authorization"), "Credential=ROLE/") {
				t.Error("got a request without the signature of the role")
			}
			next.ServeHTTP(w, r)
		})
	})
	c.AccessKey, c.SecretKey = "", ""
	for code, isOutage := range map[int]bool{http.StatusServiceUnavailable: true, http.StatusForbidden: false} {
		status.Store(int64(code))
		_, err := s3.Open(t.Context(), c)
		checkError(t, err, err, "AWS credentials", fmt.Sprint("status ", code))
		if errors.Is(err, bucket.ErrDown) != isOutage {
			t.Errorf("status %d: got %v, want an outage: %t", code, err, isOutage)
		}
	}
	status.Store(http.StatusOK)
	open(t, c)
}

// The environment switches the metadata service off.
func TestSourcesOfCredentials(t *testing.T) {
	minioKeys := map[string]string{"MINIO_ROOT_USER": "MINIO", "MINIO_ROOT_PASSWORD": "mock"}
	awsKeys := map[string]string{"AWS_ACCESS_KEY": "AWS", "AWS_SECRET_KEY": "mock"}
	for _, c := range []struct {
		variables []map[string]string
		want      string // the access key, or "" for no signature
	}{
		{nil, ""},
		{[]map[string]string{minioKeys}, "MINIO"},
		{[]map[string]string{minioKeys, awsKeys}, "AWS"},
	} {
		t.Run(c.want, func(t *testing.T) {
			forgetCredentials(t)
			for _, variables := range c.variables {
				for name, value := range variables {
					t.Setenv(name, value)
				}
			}
			put := upload(t, 3, func(c *s3.Config) {
				c.AccessKey = ""
				c.SecretKey = ""
			})[0]
			_, signature, _ := strings.Cut(put.Header.Get("Authorization"), "Credential=")
			if got, _, _ := strings.Cut(signature, "/"); got != c.want {
				t.Errorf("got the access key %q, want %q", got, c.want)
			}
		})
	}
}

// forgetCredentials hides the variables, the files and the role of this machine from a test.
func forgetCredentials(t *testing.T) {
	t.Helper()
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") || strings.HasPrefix(name, "MINIO_") {
			t.Setenv(name, "")
		}
	}
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	t.Setenv("AWS_CONFIG_FILE", os.DevNull)
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", os.DevNull)
}
