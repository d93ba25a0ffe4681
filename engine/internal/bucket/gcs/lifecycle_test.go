package gcs

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

func TestLifecycleRulesAreThoseThatDeleteCurrentObjects(t *testing.T) {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /storage/v1/b/traces", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"lifecycle": {"rule": [
			{"action": {"type": "Delete"}, "condition": {"age": 7, "matchesPrefix": ["a/", "b/"]}},
			{"action": {"type": "Delete"}, "condition": {"age": 7, "isLive": false}},
			{"action": {"type": "SetStorageClass"}, "condition": {"age": 7}},
			{"action": {"type": "Delete"}, "condition": {"age": 0, "matchesSuffix": [".log"]}}]}}`)
	})
	server := httptest.NewServer(mux)
	defer server.Close()
	got, err := LifecycleRules(t.Context(), Config{Bucket: "traces", Endpoint: server.URL, Insecure: true})
	want := []bucket.LifecycleRule{
		{Name: "1", Days: 7, Prefix: "a/"}, {Name: "1", Days: 7, Prefix: "b/"}, {Name: "4", Suffix: ".log"},
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
}
