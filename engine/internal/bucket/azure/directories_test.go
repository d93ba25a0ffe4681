package azure

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
)

func TestTheDirectoryOfABlockGoesWithItsLastObject(t *testing.T) {
	const block = "t/11111111-1111-4111-8111-111111111111"
	var mu sync.Mutex
	entries := map[string]string{"t": "directory", block: "directory", block + "/a": "file", block + "/b": "file"}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if r.Method == http.MethodDelete {
			delete(entries, strings.TrimPrefix(r.URL.Path, "/a/c/"))
			return
		}
		fmt.Fprint(w, "<EnumerationResults><Blobs>")
		for name, kind := range entries {
			if strings.HasPrefix(name, r.FormValue("prefix")) {
				fmt.Fprintf(w, "<Blob><Name>%s</Name><Properties><ResourceType>%s</ResourceType></Properties></Blob>",
					name, kind)
			}
		}
		fmt.Fprint(w, "</Blobs></EnumerationResults>")
	}))
	defer server.Close()
	a, err := newAPI(&Config{Account: "a", Container: "c", Key: "a2V5", Endpoint: server.Listener.Addr().String()})
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := a.List(t.Context(), "", ""); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		name string
		want int
	}{{"/a", 3}, {"/b", 1}} {
		err := a.Delete(t.Context(), block+step.name)
		mu.Lock()
		if err != nil || len(entries) != step.want {
			t.Errorf("after %s: got %v and %v, want %d entries", step.name, entries, err, step.want)
		}
		mu.Unlock()
	}
}
