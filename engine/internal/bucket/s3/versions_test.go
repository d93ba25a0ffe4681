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
	entry := func(kind, key, id, isLatest string) string {
		return "<" + kind + "><Key>prod/~index/" + key + "</Key><VersionId>" + id + "</VersionId><IsLatest>" + isLatest +
			"</IsLatest></" + kind + ">"
	}
	listing := "<ListVersionsResult>" + entry("DeleteMarker", "gone", "marker", "true") +
		entry("Version", "gone", "hidden", "false") + entry("Version", "kept", "current", "true") +
		entry("Version", "kept", "earlier", "false") + "</ListVersionsResult>"
	for _, c := range []struct {
		versioning, locked string
		want               []string
		fails              bool
	}{
		{"Enabled", "", []string{"hidden", "earlier", "marker"}, false},
		{"Enabled", "hidden", nil, true},
		{"Suspended", "", nil, true},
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
				_, _ = io.WriteString(w, listing)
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
