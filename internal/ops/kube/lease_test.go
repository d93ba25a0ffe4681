package kube

import (
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// serveLeases is the API of Leases. Like Kubernetes, it refuses a write that is based on another version.
func serveLeases(mux *http.ServeMux) {
	const leases = "/apis/coordination.k8s.io/v1/namespaces/tempo/leases"
	var mu sync.Mutex
	all := map[string]leaseObject{}
	mux.HandleFunc("GET "+leases+"/{name}", func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		stored := all[r.PathValue("name")]
		if stored.Kind == "" {
			w.WriteHeader(http.StatusNotFound)
		}
		_ = json.NewEncoder(w).Encode(stored)
	})
	write := func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		var l leaseObject
		err := json.NewDecoder(r.Body).Decode(&l)
		if err != nil || l.Metadata.ResourceVersion != all[l.Metadata.Name].Metadata.ResourceVersion {
			w.WriteHeader(http.StatusConflict)
			return
		}
		l.Metadata.ResourceVersion += "1"
		all[l.Metadata.Name] = l
	}
	mux.HandleFunc("POST "+leases, write)
	mux.HandleFunc("PUT "+leases+"/{name}", write)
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

func TestLastRefusal(t *testing.T) {
	c := open(t, "tempo")
	if got := c.LastRefusal(t.Context()); got != nil {
		t.Errorf("got %+v before any refusal", got)
	}
	for _, r := range []model.Refusal{{Pod: "first", At: time.Unix(1, 0)},
		{Pod: "last", At: time.Unix(3, 0), Reason: "no\x1b[31m quorum"}, {Pod: "delayed", At: time.Unix(2, 0)}} {
		if err := c.StoreRefusal(t.Context(), r); err != nil {
			t.Fatal(err)
		}
	}
	if got := c.LastRefusal(t.Context()); got == nil || got.Pod != "last" || got.Reason != "no quorum" {
		t.Errorf("got %+v, want that of the pod last, with the reason as plain text", got)
	}
}

func TestHandoversShareTheLeaseOfTheRefusal(t *testing.T) {
	c := open(t, "tempo")
	h := model.Handover{ID: "ingester-3", Waits: "a\x1b[31m wait", Gap: model.Duration(time.Minute),
		At: time.Unix(1, 0).UTC()}
	err := errors.Join(c.StoreRefusal(t.Context(), model.Refusal{Pod: "first"}),
		c.UpdateHandovers(t.Context(), func(all []model.Handover) []model.Handover { return append(all, h) }),
		c.StoreRefusal(t.Context(), model.Refusal{Pod: "last"}))
	h.Waits = "a wait"
	if got := c.Handovers(t.Context()); err != nil || len(got) != 1 || got[0] != h {
		t.Errorf("got %+v (error: %v), want %+v", got, err, h)
	}
}
