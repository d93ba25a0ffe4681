package kube

import (
	"bufio"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/moby/spdystream"
)

// kubeconfig has the contexts of a user, whose server is behind a gateway that selects it by a path.
const kubeconfig = `
apiVersion: v1
kind: Config
current-context: work
contexts:
- {name: work, context: {cluster: test, user: me, namespace: tempod}}
clusters:
- {name: test, cluster: {server: "%s/k8s/test/", insecure-skip-tls-verify: true}}
users:
- {name: me, user: {token: my-token}}
`

// serveAPI makes a Kubernetes API the current one, whose forwarded connections reach an address. It speaks HTTP/2 too.
func serveAPI(t *testing.T, target string) {
	t.Helper()
	pods := "/api/v1/namespaces/{namespace}/pods"
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+pods, func(w http.ResponseWriter, r *http.Request) {
		body, err := os.ReadFile(filepath.Join("testdata", r.PathValue("namespace")+".json"))
		if err != nil {
			w.WriteHeader(http.StatusForbidden)
			_, _ = io.WriteString(w, `{"kind":"Status","message":"pods is forbidden"}`)
			return
		}
		_, _ = w.Write(body)
	})
	mux.HandleFunc("GET /api/v1/namespaces/{namespace}/secrets/{name}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"data":{"name":%q}}`, base64.StdEncoding.EncodeToString([]byte(r.PathValue("namespace")+"/"+r.PathValue("name"))))
	})
	mux.HandleFunc("GET "+pods+"/{pod}/log", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "%s %s\n\x1b[31mred\x1b[0m\x1b]0;title\n", r.PathValue("pod"), r.URL.RawQuery)
	})
	mux.HandleFunc("POST "+pods+"/{pod}/portforward", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Connection", "Upgrade")
		w.Header().Set("Upgrade", "SPDY/3.1")
		w.WriteHeader(http.StatusSwitchingProtocols)
		conn, buffered, err := http.NewResponseController(w).Hijack()
		if err == nil {
			serveForward(bufferedConn{conn, buffered.Reader}, target) // the server may have read ahead
		}
	})
	serveLeases(mux)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer my-token" {
			http.Error(w, "no token", http.StatusUnauthorized)
			return
		}
		http.StripPrefix("/k8s/test", mux).ServeHTTP(w, r)
	}))
	server.TLS = &tls.Config{NextProtos: []string{"h2", "http/1.1"}}
	server.StartTLS()
	t.Cleanup(server.Close)
	file := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(file, fmt.Appendf(nil, kubeconfig, server.URL), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("KUBECONFIG", file)
}

// serveForward is the side of the kubelet: a stream for errors and one for data.
func serveForward(conn net.Conn, target string) {
	session, err := spdystream.NewConnection(conn, true)
	if err != nil {
		return
	}
	var requests sync.Map // several goroutines accept streams, so the two of a request meet in a channel
	session.Serve(func(s *spdystream.Stream) {
		_ = s.SendReply(http.Header{}, false)
		meeting, _ := requests.LoadOrStore(s.Headers().Get("Requestid"), make(chan *spdystream.Stream, 1))
		failures := meeting.(chan *spdystream.Stream)
		if s.Headers().Get("Streamtype") == "error" {
			failures <- s
			return
		}
		go func() { copyStream(s, <-failures, target) }()
	})
}

func copyStream(s, failures *spdystream.Stream, target string) {
	defer s.Close()
	defer failures.Close()
	back, err := net.Dial("tcp", target)
	if err != nil || s.Headers().Get("Port") != "7946" {
		fmt.Fprintf(failures, "error forwarding port: connect: connection refused")
		return
	}
	defer back.Close()
	go func() {
		_, _ = io.Copy(back, s)
		_ = back.(*net.TCPConn).CloseWrite()
	}()
	_, _ = io.Copy(s, back)
}

// open returns a cluster whose pods all lead to an echo server.
func open(t *testing.T, target string) *Cluster {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				_, _ = io.Copy(c, c)
			}()
		}
	}()
	serveAPI(t, l.Addr().String())
	parsed, err := ParseTarget(target)
	if err != nil {
		t.Fatal(err)
	}
	return new(Kubeconfig).Open(parsed)
}

// TestSeeds finds the gossip nodes of every chart.
func TestSeeds(t *testing.T) {
	for namespace, want := range map[string]string{
		"tempo":     "10.0.0.1:7946 10.0.0.2:7946",
		"mimir":     "10.0.1.1:7947",
		"pyroscope": "10.0.2.1:7946",
		"jsonnet":   "10.0.3.1:7946 10.0.3.2:7946",
		"tempod":    "10.0.4.2:7946 10.0.4.1:7946", // ready ones first
		"mixed":     "contains several clusters (loki, tempo): select one with --kube-selector",
		"none":      "no running pod",
		"secret":    "Forbidden: pods is forbidden",
	} {
		seeds, err := open(t, namespace).Seeds(t.Context())
		if got := strings.Join(seeds, " "); err == nil && got != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %s, %v; want %s", namespace, got, err, want)
		}
	}
}

func TestContext(t *testing.T) {
	c := open(t, "arn:aws:eks:eu:1:cluster/prod/tempo")
	if c.target.Context != "arn:aws:eks:eu:1:cluster/prod" || c.target.Namespace != "tempo" {
		t.Errorf("%+v", c.target)
	}
	if _, err := open(t, "missing/tempo").Seeds(t.Context()); err == nil || !strings.Contains(err.Error(), `context "missing" does not exist`) {
		t.Errorf("missing context: %v", err)
	}
	current := new(Kubeconfig).Open(Target{})
	if _, err := current.Seeds(t.Context()); err != nil || current.Name() != "tempod" {
		t.Errorf("got the namespace %q and %v, want the current one", current.Name(), err)
	}
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "missing"))
	t.Setenv("KUBERNETES_SERVICE_HOST", "") // the test may run in a pod
	if _, err := new(Kubeconfig).Open(Target{Namespace: "a"}).Seeds(t.Context()); !errors.Is(err, errNoKubeconfig) {
		t.Errorf("without a kubeconfig: %v", err)
	}
	if _, err := ParseTarget("prod/"); err == nil {
		t.Error("an empty namespace is accepted")
	}
}

// TestDial sends data to a pod and back.
func TestDial(t *testing.T) {
	c := open(t, "tempod")
	conn, err := c.Dial(t.Context(), "10.0.4.1:7946")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	sent := strings.Repeat("0123456789", 100_000)
	go func() {
		_, _ = io.WriteString(conn, sent)
		_ = conn.(interface{ CloseWrite() error }).CloseWrite()
	}()
	got, err := io.ReadAll(conn)
	if err != nil || string(got) != sent {
		t.Errorf("%d of %d bytes came back: %v", len(got), len(sent), err)
	}

	idle, err := c.Dial(t.Context(), "10.0.4.1:7946")
	if err != nil {
		t.Fatal(err)
	}
	defer idle.Close()
	if err := idle.SetDeadline(time.Now().Add(10 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	var timeout net.Error
	if _, err := bufio.NewReader(idle).ReadByte(); !errors.As(err, &timeout) || !timeout.Timeout() {
		t.Errorf("after the deadline: %v", err)
	}
}

// TestRefused tells refused connections, which are evidence, from addresses that are unknown.
func TestRefused(t *testing.T) {
	c := open(t, "tempod")
	conn, err := c.Dial(t.Context(), "10.0.4.1:1")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("closed port: %v", err)
	}
	if _, err := c.Dial(t.Context(), "10.0.4.3:7946"); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("failed pod: %v", err)
	}
	if _, err := c.Dial(t.Context(), "10.9.9.9:7946"); err == nil || errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("unknown address: %v", err)
	}
}

func TestPods(t *testing.T) {
	c := open(t, "tempod")
	if _, err := c.Seeds(t.Context()); err != nil {
		t.Fatal(err)
	}
	pods, err := json.Marshal(c.Pods())
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`"name":"ingester-0","ip":"10.0.4.1","node":"node-a","status":"CrashLoopBackOff","restarts":4,"lastExit":{"reason":"OOMKilled","code":137,"at":"2026-12-01T10:00:00Z"},"httpPort":3200`,
		`"name":"ingester-1","ip":"10.0.4.2","node":"node-b","status":"Running","restarts":0,"httpPort":3200`,
		`"name":"ingester-2","ip":"10.0.4.3","node":"node-b","status":"Evicted"`,
	} {
		if !strings.Contains(string(pods), want) {
			t.Errorf("%s is missing in %s", want, pods)
		}
	}
	lines, err := c.Log(t.Context(), "ingester-0", 5, true)
	if want := []string{"ingester-0 container=tempod&previous=true&tailLines=5", "red\ufffd]0;title"}; err != nil || !slices.Equal(lines, want) {
		t.Errorf("%q, %v", lines, err)
	}
}

func TestSecret(t *testing.T) {
	values, err := open(t, "tempod").Secret(t.Context(), "node-tls")
	if err != nil || string(values["name"]) != "tempod/node-tls" {
		t.Errorf("%q, %v", values, err)
	}
}

func TestMounts(t *testing.T) {
	var p pod
	if err := json.Unmarshal([]byte(`{"spec": {
		"containers": [{"name": "sidecar"}, {"name": "loki", "ports": [{"name": "http-metrics"}],
			"volumeMounts": [{"name": "claim", "mountPath": "/var"},
			{"name": "empty", "mountPath": "/var/wal"}, {"name": "host", "mountPath": "/host"}]}],
		"volumes": [{"name": "claim", "persistentVolumeClaim": {}}, {"name": "empty", "emptyDir": {}},
			{"name": "host", "hostPath": {}}]}}`), &p); err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprint(p.mounts().Lasting), "map[/host:false /var:true /var/wal:false]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	p.Spec.Containers[1].Ports = nil
	if got := p.mounts(); got != nil {
		t.Errorf("got %v for an unknown container, want nil", got)
	}
	p.Spec.Containers, p.Spec.Volumes, p.Spec.NodeName = p.Spec.Containers[:1], nil, "node-1"
	if got := p.mounts(); got == nil || len(got.Lasting) > 0 {
		t.Errorf("got %v for a pod without volumes, want that nothing lasts", got)
	}
}
