package client_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// TestMemberlistPage reads the whole state, including tombstones, from the page that all dskit products serve.
func TestMemberlistPage(t *testing.T) {
	now := time.Now()
	d := clienttest.Edit(clienttest.Ring("ingester", 3, 8, now), "ingester-2", func(i *ring.Instance) { i.State, i.Tokens = ring.Left, nil })
	mux := http.NewServeMux()
	mux.HandleFunc("/memberlist", func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Query().Get("downloadKey") == ingester:
			_, _ = w.Write(ring.EncodeValue(d))
		case r.Header.Get("Accept") != "application/json":
			t.Errorf("asked for %q", r.Header.Get("Accept"))
		default:
			fmt.Fprintf(w, `{"Now":"2026-01-01T00:00:00Z","SortedMembers":[{"Name":"m-0","Addr":"10.0.0.1","Port":7946,"Meta":"","State":0,"PMin":1,"PMax":5,"PCur":2},{"Name":"m-1","Addr":"10.0.0.2","Port":7946,"Meta":"AQEBYQ==","State":1}],"Store":{"%s":{"Version":5,"CodecID":"ringDesc","Deleted":false,"UpdateTime":"0001-01-01T00:00:00Z"}}}`, ingester)
		}
	})
	server := httptest.NewServer(mux)
	defer server.Close()
	c := dial(t, client.Config{HTTP: []string{server.URL + "/"}})
	s, err := c.Snapshot(t.Context())
	must(t, err)
	r, _ := s.Ring("ingester")
	if s.Mode != model.HTTP || r == nil || len(r.Instances) != 2 || len(r.Tombstones) != 1 {
		t.Fatalf("%s %+v", s.Mode, r)
	}
	if len(s.Nodes) != 2 || s.Nodes[1].Zone != "a" || s.Nodes[1].State != "suspect" || s.Nodes[0].Addr != "10.0.0.1:7946" {
		t.Errorf("%+v", s.Nodes)
	}
	if _, err := c.PlanForget(t.Context(), client.ForgetRequest{Ring: "ingester", IDs: []string{"ingester-0"}}); model.CodeOf(err) != model.CodeRefused {
		t.Errorf("a change over HTTP: %v", err)
	}
}

// TestSeveralServers reads the same cluster through two servers that do not tell their gossip names. It is not split, and it has no
// quorum to lose when a server cannot be read. The page of Cortex names no codecs.
func TestSeveralServers(t *testing.T) {
	value := ring.EncodeValue(clienttest.Ring("ingester", 4, 8, time.Now()))
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path != "/memberlist":
			http.NotFound(w, r)
		case r.URL.RawQuery != "":
			_, _ = w.Write(value)
		default:
			fmt.Fprintf(w, `{"SortedMembers":[{"Name":"m-0","Addr":"10.0.0.1","Port":7946},{"Name":"m-1","Addr":"10.0.0.2","Port":7946}],"Store":{"%s":{}}}`, ingester)
		}
	})
	a, b := httptest.NewServer(handler), httptest.NewServer(handler)
	defer a.Close()
	defer b.Close()
	c := dial(t, client.Config{HTTP: []string{a.URL, b.URL}})
	views, err := c.Views(t.Context())
	must(t, err)
	if islands := model.Islands(views); len(islands) != 1 || len(views) != 2 {
		t.Errorf("%d views in islands %v", len(views), islands)
	}
	if r, ok := views[0].Ring("ingester"); !ok || r.Product != "cortex" {
		t.Errorf("ring %+v", r)
	}
	b.Close()
	views, _ = c.Views(t.Context())
	res, err := model.CanStop(views, model.StopRequest{IDs: []string{"ingester-0"}})
	if err != nil || res.OK {
		t.Errorf("a server cannot be read: %+v, %v", res, err)
	}
}

// TestRingPages reads the ring pages of a server that does not use gossip.
func TestRingPages(t *testing.T) {
	now := time.Now().UTC().Truncate(time.Second)
	mux := http.NewServeMux()
	mux.HandleFunc("/memberlist", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintln(w, "This instance doesn't use memberlist.")
	})
	mux.HandleFunc("/ingester/ring", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"shards":[{"id":"a","state":"ACTIVE","address":"10.0.0.1:9095","timestamp":%q,"registered_timestamp":"0001-01-01T00:00:00Z","read_only":false,"read_only_updated_timestamp":"0001-01-01T00:00:00Z","zone":"z","tokens":[7,3]},
			{"id":"b","state":"UNHEALTHY","address":"10.0.0.2:9095","timestamp":%q,"registered_timestamp":"0001-01-01T00:00:00Z","read_only":false,"read_only_updated_timestamp":"0001-01-01T00:00:00Z","zone":"z","tokens":null}],"now":%q}`,
			now.Format(time.RFC3339), now.Add(-time.Hour).Format(time.RFC3339), now.Format(time.RFC3339))
	})
	mux.HandleFunc("/partition-ring", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"partitions":[{"id":0,"corrupted":false,"state":2,"state_timestamp":"2025-08-21T18:20:53Z","state_change_locked":true,"owner_ids":["a"],"tokens":[1,2]},{"id":9,"corrupted":true,"state":0,"state_timestamp":"0001-01-01T00:00:00Z","state_change_locked":false,"owner_ids":["b"],"tokens":null}]}`)
	})
	server := httptest.NewServer(mux)
	defer server.Close()
	s, err := dial(t, client.Config{HTTP: []string{server.URL}}).Snapshot(t.Context())
	must(t, err)
	r, _ := s.Ring("ingester")
	if r == nil || r.HealthyCount != 1 || r.Instances[1].Health != model.Unhealthy || r.Tokens != 2 || r.Instances[0].TokenValues[0] != 3 {
		t.Fatalf("%+v", r)
	}
	p, _ := s.PartitionRing("livestore-partitions")
	if p == nil || len(p.Partitions) != 1 || !p.Partitions[0].Locked || p.Partitions[0].State != "ACTIVE" || len(p.Orphans) != 1 {
		t.Errorf("%+v", p)
	}
	if s.Note == "" {
		t.Error("nothing says that this is less than the whole state")
	}
}

func TestNothingOverHTTP(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	for _, url := range []string{server.URL, "not a url", "ftp://x"} {
		if _, err := dial(t, client.Config{HTTP: []string{url}}).Snapshot(t.Context()); model.CodeOf(err) != model.CodeNoView {
			t.Errorf("%s: %v", url, err)
		}
	}
}

// FuzzPages: whatever a server answers, nothing panics.
func FuzzPages(f *testing.F) {
	f.Add([]byte(`{"SortedMembers":[{"Name":"a","Addr":"b","Port":1,"Meta":"AQEBYQ==","State":9}],"Store":{"collectors/ring":{"CodecID":"ringDesc"}}}`), []byte("\xff"))
	f.Add([]byte(`{"shards":[{"id":"a","state":"ACTIVE","tokens":[2,1]}],"partitions":[{"id":1,"owner_ids":["x"]}]}`), []byte(""))
	f.Fuzz(func(t *testing.T, page, value []byte) {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.RawQuery != "" {
				_, _ = w.Write(value)
				return
			}
			_, _ = w.Write(page)
		}))
		defer server.Close()
		c, err := client.New(client.Config{HTTP: []string{server.URL}})
		if err != nil {
			t.Fatal(err)
		}
		if s, err := c.Snapshot(context.Background()); err == nil && s == nil {
			t.Error("neither a snapshot nor an error")
		}
	})
}

// Cortex names a state that dskit does not have. No state that ringctl does not know counts as ACTIVE.
func TestStatesOfRingPages(t *testing.T) {
	for state, want := range map[string]string{
		"ACTIVE":   "ACTIVE, read-only false, owns true, is read true",
		"READONLY": "ACTIVE, read-only true, owns false, is read true",
		"RETIRED":  "-1, read-only false, owns true, is read false",
	} {
		mux := http.NewServeMux()
		mux.HandleFunc("/ingester/ring", func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"shards":[{"id":"a","state":%q,"timestamp":%[2]q,"tokens":[7]},{"id":"b","state":"ACTIVE","timestamp":%[2]q,"tokens":[2147483648]}]}`,
				state, time.Now().Format(time.RFC3339))
		})
		server := httptest.NewServer(mux)
		t.Cleanup(server.Close)
		s, err := dial(t, client.Config{HTTP: []string{server.URL}}).Snapshot(t.Context())
		must(t, err)
		i := s.Rings[0].Instances[0]
		if got := fmt.Sprintf("%s, read-only %t, owns %t, is read %t", i.State, i.ReadOnly, i.Ownership > 0, i.CountsForRead); got != want {
			t.Errorf("%s: got %s, want %s", state, got, want)
		}
	}
}

// TestViewsNameTheURLsThatFailed checks that a caller learns each reason even if no server responds.
func TestViewsNameTheURLsThatFailed(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	urls := []string{server.URL + "/a", server.URL + "/b"}
	c, err := client.New(client.Config{HTTP: urls})
	if err != nil {
		t.Fatal(err)
	}
	_, err = c.Views(t.Context())
	some, ok := errors.AsType[*client.UnreachableError](err)
	if !ok || model.CodeOf(err) != model.CodeNoView || !slices.Equal(some.Names(), urls) {
		t.Errorf("got %v, want no view and an UnreachableError for %v", err, urls)
	}
}
