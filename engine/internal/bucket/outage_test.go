package bucket_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/gcs"
	"github.com/ringctl/ringctl/engine/internal/bucket/s3"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func TestOpenTellsOutagesFromMistakes(t *testing.T) {
	testsize.OnlyLong(t)
	var status atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(int(status.Load()))
	}))
	defer server.Close()
	for _, c := range []struct {
		status int64 // 0: the server is gone
		down   bool
	}{{400, false}, {403, false}, {404, true}, {503, true}, {0, true}} {
		if status.Store(c.status); c.status == 0 {
			server.Close()
		}
		inS3, s3Err := s3.Open(t.Context(), s3.Config{Endpoint: strings.TrimPrefix(server.URL, "http://"), Bucket: "traces",
			Region: "test", AccessKey: "a", SecretKey: "b", Insecure: true, MaxRetries: 1})
		inGCS, gcsErr := gcs.Open(t.Context(), gcs.Config{Endpoint: server.URL, Bucket: "traces", Insecure: true})
		for _, err := range []error{s3Err, gcsErr} {
			if err == nil || errors.Is(err, bucket.ErrDown) != c.down {
				t.Errorf("status %d: got %v, want an error that is an outage: %t", c.status, err, c.down)
			}
		}
		if (inS3 != nil) != c.down || (inGCS != nil) != c.down {
			t.Errorf("status %d: got buckets %v and %v, want them only in an outage", c.status, inS3, inGCS)
		}
	}
}
