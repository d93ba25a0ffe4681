package gcs

import (
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

func TestObjectsGetTheirProperties(t *testing.T) {
	uploads := make(chan []string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			_, params, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
			parts, got := multipart.NewReader(r.Body, params["boundary"]), []string{r.URL.Query().Get("uploadType")}
			for part, err := parts.NextPart(); err == nil; part, err = parts.NextPart() {
				text, _ := io.ReadAll(part)
				got = append(got, string(text))
			}
			uploads <- got
		}
		fmt.Fprint(w, "{}")
	}))
	defer server.Close()
	b, err := Open(t.Context(), Config{Bucket: "b", Endpoint: server.URL, Insecure: true, CacheControl: "no-store", Metadata: &map[string]string{"team": "a"}})
	if err != nil {
		t.Fatal(err)
	}
	if err := b.Put(t.Context(), "x", strings.NewReader("\xff\r\n"), 3); err != nil {
		t.Fatal(err)
	}
	want := []string{"multipart", `{"name":"x","cacheControl":"no-store","metadata":{"team":"a"}}`, "\xff\r\n"}
	if got := <-uploads; !slices.Equal(got, want) {
		t.Errorf("uploaded %q, want %q", got, want)
	}
}
