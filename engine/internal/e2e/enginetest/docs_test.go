package enginetest

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestDocumentedCluster runs the commands that docs/configuration/cluster.md shows for a cluster of three nodes, on other loopback
// addresses. Every node accepts spans as soon as it is ready, and finds those of the others.
func TestDocumentedCluster(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("needs several loopback addresses")
	}
	text, err := os.ReadFile("../../../../docs/configuration/cluster.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n## A cluster\n")
	_, section, _ = strings.Cut(section, "```sh\n")
	script, _, ok := strings.Cut(section, "```")
	if !ok {
		t.Fatal("docs/configuration/cluster.md has no commands for a cluster")
	}
	network := fmt.Sprintf("127.%d.%d.", 1+rand.IntN(250), rand.IntN(250))
	script = strings.NewReplacer("127.0.0.", network, " &\n", ` & pids="$pids $!"`+"\n").Replace(script)
	shell := exec.Command("sh", "-c", script+"read -r line; kill $pids; wait") // until standard input ends
	shell.Dir = t.TempDir()
	shell.Env = append(os.Environ(), "PATH="+filepath.Dir(tempod(t))+":"+os.Getenv("PATH"))
	log, err := os.Create(filepath.Join(shell.Dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	shell.Stdout, shell.Stderr = log, log
	stdin, err := shell.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		stdin.Close()
		shell.Wait() //nolint:errcheck // the status of a stopped tempod
		if t.Failed() {
			out, _ := os.ReadFile(log.Name())
			t.Logf("%s", out)
		}
	}()

	rng := rand.New(rand.NewPCG(8, 9))
	var sent []*traffic
	for n := range 3 {
		host := fmt.Sprint(network, n+1)
		until(t, host+" is ready", func() error {
			resp, err := http.Get("http://" + host + ":3200/ready")
			if err != nil {
				return err
			}
			defer resp.Body.Close()
			if resp.StatusCode != http.StatusOK {
				return fmt.Errorf("status %d", resp.StatusCode)
			}
			return nil
		})
		tr := newTraffic(t, func() string { return host + ":4318" }, "single-tenant", fmt.Sprint("node-", n))
		if err := tr.send(t.Context(), rng, 3, 4); err != nil {
			t.Fatalf("%s is ready and refuses spans: %v", host, err)
		}
		sent = append(sent, tr)
	}
	for n := range 3 {
		a := api{func() string { return fmt.Sprint("http://", network, n+1, ":3200") }, "single-tenant"}
		for _, tr := range sent {
			for _, trace := range tr.acknowledged() {
				until(t, "every node finds every trace", func() error { return a.isWhole(trace) })
			}
		}
	}
}
