package s3_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket/s3"
)

func TestRemovingOldVersionsChangesNoObject(t *testing.T) {
	entry := func(kind, key, id, isLatest, day string) string {
		return "<" + kind + "><Key>prod/" + key + "</Key><VersionId>" + id + "</VersionId><IsLatest>" + isLatest +
			"</IsLatest><LastModified>2026-01-0" + day + "T00:00:00Z</LastModified></" + kind + ">"
	}
	usual := entry("DeleteMarker", "~index/gone", "marker", "true", "3") +
		entry("Version", "~index/gone", "hidden", "false", "2") +
		entry("Version", "~index/kept", "current", "true", "5") +
		entry("Version", "~index/kept", "earlier", "false", "4") +
		entry("Version", "~index/kept", "earliest", "false", "1")
	for _, c := range []struct {
		versioning, listing, locked string
		want                        []string
		fails                       bool
	}{
		{"Enabled", usual, "", []string{"earliest", "hidden", "earlier", "marker"}, false},
		{"Enabled", usual, "earlier", []string{"earliest", "hidden", "marker"}, true},
		{"Enabled", usual, "hidden", []string{"earliest"}, true},
		{"Enabled", usual, "earliest", nil, true},
		{"Enabled", entry("Version", "~index/kept", "unmarked", "false", "1"), "", nil, false},
		{"Enabled", usual + entry("Version", "tenant/block", "other", "false", "1"), "", nil, true},
		{"Suspended", usual, "", nil, true},
	} {
		removed := make(chan string, 4)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch query := r.URL.Query(); {
			case r.Method == http.MethodDelete && query.Get("versionId") == c.locked:
				deny(w, r)
			case r.Method == http.MethodDelete:
				removed <- query.Get("versionId")
				w.WriteHeader(http.StatusNoContent)
			case query.Has("versioning"):
				_, _ = io.WriteString(w, "<VersioningConfiguration><Status>"+c.versioning+"</Status></VersioningConfiguration>")
			case query.Has("versions") && query.Get("prefix") == "prod/~index/":
				_, _ = io.WriteString(w, "<ListVersionsResult>"+c.listing+"</ListVersionsResult>")
			default:
				_, _ = io.WriteString(w, "<ListBucketResult></ListBucketResult>")
			}
		}))
		err := s3.RemoveOldVersions(t.Context(), s3.Config{Bucket: "traces", Region: "r", Prefix: "prod",
			Endpoint: server.Listener.Addr().String(), AccessKey: "a", SecretKey: "s", Insecure: true}, "~index/")
		server.Close()
		close(removed)
		var got []string
		for id := range removed {
			got = append(got, id)
		}
		if !slices.Equal(got, c.want) || (err != nil) != c.fails {
			t.Errorf("%+v: got %v and %v", c, got, err)
		}
	}
}
