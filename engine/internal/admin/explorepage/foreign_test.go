package explorepage_test

import (
	"bufio"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testbin"
)

// withFriend has the default hosts and one tenant, so that a page needs no header. The pages of friend.example may read
// and write. That shows that tempod stops the other pages, and not a rule of the browser.
const withFriend = `
server: {http_listen_port: 0, grpc_listen_port: 0, http_allowed_hosts: [FRIENDS]}
memberlist: {bind_port: 0}
distributor:
  receivers:
    zipkin: {endpoint: "auto:0", cors: {allowed_origins: ["http://friend.example:*"]}}
    otlp:
      protocols:
        grpc: {endpoint: ""}
        http: {endpoint: "auto:0", cors: {allowed_origins: ["http://friend.example:*"]}}
`

// startAlone runs tempod until the test ends, and returns the ports of its ready line by name.
func startAlone(t *testing.T, config string) map[string]string {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "tempod.yaml"), []byte(config), 0o600))
	cmd := exec.Command(testbin.EvenIfShort(t, "tempod"), "--config.file=tempod.yaml", "--stop-on-stdin-eof")
	cmd.Dir, cmd.Stderr = dir, t.Output()
	stdin, inErr := cmd.StdinPipe()
	stdout, outErr := cmd.StdoutPipe()
	must(t, errors.Join(inErr, outErr, cmd.Start()))
	t.Cleanup(func() { must(t, errors.Join(stdin.Close(), cmd.Wait())) })
	ready, err := bufio.NewReader(stdout).ReadString('\n')
	must(t, err)
	ports := map[string]string{}
	for field := range strings.FieldsSeq(ready) {
		name, address, _ := strings.Cut(field, "=")
		ports[name] = address[strings.LastIndex(address, ":")+1:]
	}
	return ports
}

// TestForeignPagesInABrowser lets a page of another origin try to read and write spans, directly and by DNS rebinding.
// It needs the same variables as [TestInABrowser].
func TestForeignPagesInABrowser(t *testing.T) {
	dir := os.Getenv("RINGCTL_TEST_BROWSER")
	if dir == "" {
		t.Skip("RINGCTL_TEST_BROWSER does not name a folder with node_modules/playwright-core")
	}
	script, err := filepath.Abs(filepath.Join("testdata", "foreign.mjs"))
	must(t, err)
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html")
	}))
	defer site.Close()
	settings, err := json.Marshal(map[string]any{
		"sitePort": site.URL[strings.LastIndex(site.URL, ":")+1:],
		"usual":    startAlone(t, strings.Replace(withFriend, "FRIENDS", "", 1)),
		"friendly": startAlone(t, strings.Replace(withFriend, "FRIENDS", "friend.example", 1)),
	})
	must(t, err)
	cmd := exec.CommandContext(t.Context(), "node", script, string(settings))
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	must(t, err)
}
