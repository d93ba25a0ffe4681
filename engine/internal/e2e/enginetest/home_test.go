package enginetest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// TestHomePageLinks follows every link of the home page.
func TestHomePageLinks(t *testing.T) {
	t.Parallel()
	n := single(t, t.TempDir(), "")
	n.launch()
	n.ready()
	code, body, err := n.get("/?format=json")
	if err != nil || code != http.StatusOK {
		t.Fatalf("%d %v", code, err)
	}
	var home struct {
		Ready bool
		Facts map[string]string
		Links []struct{ Path, Title string }
	}
	if err := json.Unmarshal([]byte(body), &home); err != nil {
		t.Fatal(err)
	}
	if !home.Ready || home.Facts["target"] != "all" || home.Facts["otlp-http"] != n.addr("otlp-http") {
		t.Errorf("%+v", home)
	}
	var paths []string
	for _, l := range home.Links {
		paths = append(paths, l.Path)
		if strings.HasPrefix(l.Path, "http://") { // of another listener
			continue
		}
		if code, body, err := n.get(l.Path); err != nil || code != http.StatusOK {
			t.Errorf("%s (%s): %d %s (%v)", l.Path, l.Title, code, body, err)
		}
	}
	for _, want := range []string{"/ingester/ring", "/partition-ring", "/memberlist", "/metrics", "/api/search"} {
		if !slices.Contains(paths, want) {
			t.Errorf("no link to %s", want)
		}
	}
	if code, _, err := n.get("/nothing"); err != nil || code != http.StatusNotFound {
		t.Errorf("an unknown path: %d (%v)", code, err)
	}
}

// TestHomePageHasTheHeadline also covers a process without gossip, which reads its own pages instead.
func TestHomePageHasTheHeadline(t *testing.T) {
	t.Parallel()
	const inMemory = "{kvstore: {store: inmemory}}"
	for name, config := range map[string]string{
		"gossip": "",
		"no gossip": strings.ReplaceAll("distributor: {ring: X}\ningester: {lifecycler: {ring: X}}\nquerier: {ring: X}\n"+
			"live_store: {ring: X, partition_ring: X}\nbackend_worker: {ring: X}\nblock_builder: {ring: X}\n"+
			"metrics_generator: {ring: X, partition_ring: X}\n", "X", inMemory),
	} {
		n := single(t, t.TempDir(), config)
		n.launch()
		if gossips := n.addr("gossip") != ""; gossips != (name == "gossip") {
			t.Fatalf("%s: got the gossip address %q", name, n.addr("gossip"))
		}
		until(t, name, func() error {
			const want = "<b>OK</b> writes and queries work, but cannot lose any process</p>"
			if _, body, err := n.get("/"); err != nil || !strings.Contains(body, want) {
				_, shown, _ := strings.Cut(body, "<main>")
				return fmt.Errorf("got %.300q (%w), want %q", shown, err, want)
			}
			return nil
		})
	}
}
