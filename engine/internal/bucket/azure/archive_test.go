package azure

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

func TestAnArchivedBlobIsOutOfReach(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("comp") {
			fmt.Fprint(w, "<EnumerationResults/>")
			return
		}
		http.Error(w, "<Error><Code>BlobArchived</Code></Error>", http.StatusConflict)
	}))
	defer server.Close()
	c := Config{Container: "c", Account: "a", Key: "a2V5", Endpoint: server.Listener.Addr().String()}
	b, err := Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := b.ReadAt(t.Context(), "old", make([]byte, 1), 0); !errors.Is(err, bucket.ErrDenied) {
		t.Errorf("got %v, want %v", err, bucket.ErrDenied)
	}
}
