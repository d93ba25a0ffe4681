package kube

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"testing"
)

// serveLeases is the API of one Lease. Like Kubernetes, it refuses a write that is based on another version.
func serveLeases(mux *http.ServeMux) {
	const leases = "/apis/coordination.k8s.io/v1/namespaces/tempo/leases"
	var mu sync.Mutex
	var stored leaseObject
	mux.HandleFunc("GET "+leases+"/ringctl", func(w http.ResponseWriter, _ *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if stored.Kind == "" {
			w.WriteHeader(http.StatusNotFound)
		}
		_ = json.NewEncoder(w).Encode(stored)
	})
	write := func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		var l leaseObject
		if json.NewDecoder(r.Body).Decode(&l) != nil || l.Metadata.ResourceVersion != stored.Metadata.ResourceVersion {
			w.WriteHeader(http.StatusConflict)
			return
		}
		stored = l
		stored.Metadata.ResourceVersion += "1"
	}
	mux.HandleFunc("POST "+leases, write)
	mux.HandleFunc("PUT "+leases+"/ringctl", write)
}

// TestUpdateLeases checks that concurrent callers lose no update, also while the Lease is created.
func TestUpdateLeases(t *testing.T) {
	const callers = 8
	c := open(t, "tempo")
	add := func(value []byte) ([]byte, error) { return append(value, 'x'), nil }
	var wg sync.WaitGroup
	for range callers {
		wg.Go(func() {
			if err := c.UpdateLeases(t.Context(), add); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	var got string
	err := c.UpdateLeases(t.Context(), func(value []byte) ([]byte, error) { got = string(value); return nil, nil })
	if want := strings.Repeat("x", callers); err != nil || got != want {
		t.Errorf("stored %q, %v; want %q", got, err, want)
	}
	if err := open(t, "mimir").UpdateLeases(t.Context(), add); err == nil {
		t.Error("got no error from an API that refuses the Lease")
	}
}
