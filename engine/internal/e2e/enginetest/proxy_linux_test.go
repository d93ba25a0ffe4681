package enginetest

import (
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"testing"
)

// TestCallsToNodesAvoidTheProxy calls a node with the client that nodes use. Go exempts loopback from every proxy, but
// not 0.0.0.0, which leads there too.
func TestCallsToNodesAvoidTheProxy(t *testing.T) {
	t.Parallel()
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		t.Errorf("the proxy got %s %s, want nothing", r.Method, r.Host)
		w.WriteHeader(http.StatusForbidden)
	}))
	defer proxy.Close()
	dir := t.TempDir()
	_, port, _ := net.SplitHostPort(startOn(t, dir, calm).addr("grpc"))
	cmd := exec.Command(tempod(t), "backup", "--data.dir", dir, "--to", t.TempDir(), "--node", "0.0.0.0:"+port)
	cmd.Env = append(os.Environ(), "HTTPS_PROXY="+proxy.URL, "NO_PROXY=example.org")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("got %v and\n%s\nwant a complete backup", err, out)
	}
}
