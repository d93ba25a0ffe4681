package enginetest

import (
	"math/rand/v2"
	"net/http"
	"os"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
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
