package s3_test

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket/s3"
)

// redirect sends the requests for any host to a server of the test, and records them.
type redirect struct {
	to   string
	mu   sync.Mutex
	seen []*http.Request
}

func (r *redirect) RoundTrip(req *http.Request) (*http.Response, error) {
	r.mu.Lock()
	r.seen = append(r.seen, req)
	r.mu.Unlock()
	req = req.Clone(req.Context())
	req.URL.Host = r.to
	return http.DefaultTransport.RoundTrip(req)
}

// upload writes and reads an object with changed settings, and returns the requests that carried its content.
func upload(t *testing.T, size int, change func(*s3.Config)) []*http.Request {
	t.Helper()
	c := newServer(t, nil)
	r := &redirect{to: c.Endpoint}
	change(&c)
	b, err := s3.OpenWith(t.Context(), c, r)
	if err != nil {
		t.Fatal(err)
	}
	want, got := bytes.Repeat([]byte("abc"), size/3), make([]byte, size/3*3)
	if err := b.Put(t.Context(), "a", bytes.NewReader(want), int64(len(want))); err != nil {
		t.Fatal(err)
	}
	if _, err := b.ReadAt(t.Context(), "a", got, 0); err != nil || !bytes.Equal(got, want) {
		t.Fatalf("the object has changed: %v", err)
	}
	return slices.DeleteFunc(r.seen, func(r *http.Request) bool { return r.Method != http.MethodPut })
}

func TestSettingsReachTheStore(t *testing.T) {
	for name, value := range map[string]string{"AWS_ACCESS_KEY_ID": "ENV", "AWS_SECRET_ACCESS_KEY": "mock", "AWS_PROFILE": "",
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull} {
		t.Setenv(name, value)
	}
	const amazon, private = "s3.us-east-1.amazonaws.com", "bucket.vpce-1a2b-3c4d.s3.us-east-1.vpce.amazonaws.com"
	for want, change := range map[string]func(*s3.Config){
		"X-Amz-Storage-Class:[STANDARD_IA]": func(c *s3.Config) { c.StorageClass = "STANDARD_IA" },
		"X-Amz-Tagging:[team=a]":            func(c *s3.Config) { c.Tags = &map[string]string{"team": "a"} },
		"X-Amz-Meta-Team:[a]":               func(c *s3.Config) { c.Metadata = &map[string]string{"team": "a"} },
		"Authorization:[AWS key:":           func(c *s3.Config) { c.SignatureV2 = true },
		"Credential=ENV/":                   func(c *s3.Config) { c.NativeAuth, c.AccessKey, c.SecretKey = true, "", "" },
		"//" + amazon + "/traces/a":         func(c *s3.Config) { c.Endpoint, c.ForcePathStyle, c.LookupType = amazon, false, 2 },
		"//s3.dualstack.us-east-1.":         func(c *s3.Config) { c.Endpoint, c.DualStack = amazon, true },
		"//" + private:                      func(c *s3.Config) { c.Endpoint = private },
	} {
		put := upload(t, 3, change)[0]
		if got := fmt.Sprint(put.URL, put.Header); !strings.Contains(got, want) {
			t.Errorf("request %s lacks %s", got, want)
		}
	}
}

func TestGoogleGetsParts(t *testing.T) {
	if puts := upload(t, 11<<20, func(c *s3.Config) { c.Endpoint, c.PartSize = "storage.googleapis.com", 5<<20 }); len(puts) != 3 {
		t.Errorf("%d requests, want 3 parts", len(puts))
	}
}

func TestPolicyLimitedToPrefix(t *testing.T) {
	c := newServer(t, func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasPrefix(r.URL.Path, "/traces/tempo/") || strings.HasPrefix(r.URL.Query().Get("prefix"), "tempo/") {
				next.ServeHTTP(w, r)
			} else {
				deny(w, r)
			}
		})
	})
	c.Prefix, c.Region = "tempo", "" // the policy denies the request for the region too
	if err := open(t, c).Put(t.Context(), "a", strings.NewReader("x"), 1); err != nil {
		t.Error(err)
	}
}
