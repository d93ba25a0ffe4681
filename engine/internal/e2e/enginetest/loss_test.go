package enginetest

import (
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestLossIsListedAndAccepted damages the last acknowledged export of a single process.
func TestLossIsListedAndAccepted(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	n := single(t, dir, calm+withAdminToken(t, ""))
	n.launch()
	n.ready()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "lost")
	if err := tr.send(t.Context(), rand.New(rand.NewPCG(5, 6)), 3, 5); err != nil {
		t.Fatal(err)
	}
	n.kill()
	b := read(t, lastSegment(t, dir))
	b[len(b)-1] ^= 1
	if err := os.WriteFile(lastSegment(t, dir), b, 0o600); err != nil {
		t.Fatal(err)
	}
	n.launch()
	n.ready()
	expectSearch := func(want int) {
		t.Helper()
		if status, body, _ := n.get("/api/search?q=%7B%7D"); status != want {
			t.Fatalf("got %d %s, want %d", status, body, want)
		}
	}
	expectSearch(http.StatusServiceUnavailable)
	a, list := api{n.http, ""}, traceapi.LossList{}
	a.administer(t, "GET", traceapi.Losses, "", nil, http.StatusOK, &list)
	if len(list.Losses) != 1 || list.Losses[0].Bytes == 0 || len(list.Missing) > 0 {
		t.Fatalf("got %+v, want one loss", list)
	}
	path, req := traceapi.Losses+"/"+list.Losses[0].Instance, traceapi.AcceptRequest{Reason: "new disk"}
	a.administer(t, "DELETE", path, "", req, http.StatusUnauthorized, nil)
	a.administer(t, "DELETE", path, traceAdminToken, req, http.StatusOK, nil)
	expectSearch(http.StatusOK)
	n.kill()
	n.launch()
	n.ready()
	expectSearch(http.StatusOK)
}

// TestADamagedReplicaNeedsNoOperator damages the last export on one of three disks.
func TestADamagedReplicaNeedsNoOperator(t *testing.T) {
	testsize.OnlyLong(t)
	c := newCluster(t)
	for _, zone := range []string{"a", "b", "c"} {
		c.add("all", "tempod-"+zone+"-0", zone)
	}
	for _, n := range c.nodes {
		until(t, "it sees all three", func() error { return ringComplete(n, "/ingester/ring", 3) })
		n.ready()
	}
	victim := c.nodes[1]
	tr := newTraffic(t, func() string { return c.nodes[0].addr("otlp-http") }, byRing, "damaged")
	if err := tr.send(t.Context(), rand.New(rand.NewPCG(5, 6)), 3, 5); err != nil {
		t.Fatal(err)
	}
	tr.checkReplicated(victim.http, 3)
	dir := filepath.Join(c.dir, victim.name)
	until(t, "the disk has counted the export", func() error {
		_, err := os.Stat(filepath.Join(dir, "wal", "ingester", "disk-count"))
		return err
	})
	victim.kill()
	if err := os.Truncate(lastSegment(t, dir), 30); err != nil {
		t.Fatal(err)
	}
	c.launch(victim)
	victim.ready()
	c.nodes[0].kill()
	api{victim.http, byRing}.allWhole(t, tr.acknowledged())
}
