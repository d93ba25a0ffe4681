package kube

import (
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/support/security"
)

// openInside returns a cluster in the namespace traces, whose API server accepts only the token of its account.
func openInside(t *testing.T, api http.HandlerFunc) *Inside {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer secret" {
			http.Error(w, "wrong token", http.StatusUnauthorized)
			return
		}
		api(w, r)
	}))
	t.Cleanup(server.Close)
	dir, ca := t.TempDir(), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	for name, text := range map[string]string{"namespace": "traces", "token": "secret\n", "ca.crt": string(ca)} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c, err := OpenInside(server.Listener.Addr().String(), dir, "")
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestPodStates(t *testing.T) {
	const spec = `"spec": {"containers": [{"name": "side"}, {"name": "main", "ports": [{"containerPort": 7946}]}]}`
	const waiting = `"status": {"phase": "Running", "containerStatuses": [{"name": %q, "state": {"waiting": {}}}]}`
	c := openInside(t, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"items": [
			{"metadata": {"name": "crashing", "uid": "1"}, `+spec+`, `+waiting+`},
			{"metadata": {"name": "sidecar", "uid": "2", "annotations": {"a": "b"}}, `+spec+`, `+waiting+`},
			{"metadata": {"name": "pending", "uid": "3"},
				"status": {"phase": "Pending", "conditions": [{"type": "Ready", "status": "False"}]}},
			{"metadata": {"name": "deleted", "uid": "4", "deletionTimestamp": "2026-01-01T00:00:00Z"},
				"status": {"phase": "Running", "podIP": "10.0.0.1"}}]}`, "main", "side")
	})
	got, err := c.ListPods(t.Context(), 0)
	want := []PodState{
		{Name: "crashing", UID: "1", Gossips: true, Restarting: true},
		{Name: "sidecar", UID: "2", Annotations: map[string]string{"a": "b"}, Gossips: true, Running: true},
		{Name: "pending", UID: "3", Unready: true},
		{Name: "deleted", UID: "4", IP: "10.0.0.1", Running: true, Terminating: true,
			Killed: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)},
	}
	if err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %+v, %v\nwant %+v", got, err, want)
	}
}

func TestRecreates(t *testing.T) {
	c := openInside(t, func(w http.ResponseWriter, r *http.Request) {
		switch strings.TrimPrefix(r.URL.Path, "/apis/apps/v1/namespaces/traces/statefulsets/") {
		case "ingester":
			fmt.Fprint(w, `{"spec": {"replicas": 2, "ordinals": {"start": 5}}}`)
		case "forbidden":
			w.WriteHeader(http.StatusForbidden)
		default:
			w.WriteHeader(http.StatusNotFound)
		}
	})
	for pod, want := range map[string]bool{"ingester-4": false, "ingester-5": true, "ingester-6": true,
		"ingester-7": false, "ingester-": false, "ingester": false, "querier-5d9f-24567": false} {
		if got, err := c.Recreates(t.Context(), pod); got != want || err != nil {
			t.Errorf("%s: got %t, %v; want %t", pod, got, err, want)
		}
	}
	if _, err := c.Recreates(t.Context(), "forbidden-0"); err == nil {
		t.Error("got no error for a StatefulSet that cannot be read")
	}
}

func TestRecord(t *testing.T) {
	requests := make(chan string, 1)
	c := openInside(t, func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		requests <- r.Method + " " + r.URL.Path + " " + string(body)
	})
	if err := c.Record(t.Context(), PodEvent{Pod: "ingester-0", UID: "1", Warning: true}); err != nil {
		t.Fatal(err)
	}
	got := <-requests
	for _, want := range []string{"POST /api/v1/namespaces/traces/events ", `"type":"Warning"`,
		`"kind":"Pod","name":"ingester-0","namespace":"traces","uid":"1"`} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %s in it", got, want)
		}
	}
}

func TestRecordOncePerPeriod(t *testing.T) {
	var names sync.Map
	var created atomic.Int32
	c := openInside(t, func(w http.ResponseWriter, r *http.Request) {
		var event struct{ Metadata struct{ Name string } }
		if err := json.NewDecoder(r.Body).Decode(&event); err != nil {
			t.Error(err)
		}
		if _, exists := names.LoadOrStore(event.Metadata.Name, true); exists {
			w.WriteHeader(http.StatusConflict)
			return
		}
		created.Add(1)
	})
	for _, pod := range []string{"a", "a", "b"} {
		if err := c.Record(t.Context(), PodEvent{Pod: pod, OncePer: 1e6 * time.Hour}); err != nil {
			t.Fatal(err)
		}
	}
	if got := created.Load(); got != 2 {
		t.Errorf("got %d events, want one for each of the 2 pods", got)
	}
}

// A pod gets TLS on its gossip port if it mounts the cluster secret, and no other connection does.
func TestTheClusterSecretIsFoundThroughThePods(t *testing.T) {
	secret := []byte("the secret of this cluster")
	conf, err := security.FromSecret(secret)
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	node := httptest.NewUnstartedServer(nil)
	node.Listener = security.OptionalTLS(l, conf)
	node.Start()
	defer node.Close()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	for name, c := range map[string]struct {
		volume, gossipPort string
		ownTLS             bool
		want               string
	}{
		"the gossip port":        {"cluster-secret", port, false, "*tls.Conn <nil>"},
		"another port":           {"cluster-secret", "7946", false, "*net.TCPConn <nil>"},
		"a pod without a secret": {"config", port, false, "*net.TCPConn <nil>"},
		"a caller with its TLS":  {"cluster-secret", port, true, "*net.TCPConn <nil>"},
	} {
		cluster := openInside(t, func(w http.ResponseWriter, r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/secrets/ours") {
				fmt.Fprintf(w, `{"data": {"token": %q}}`, base64.StdEncoding.EncodeToString(secret))
				return
			}
			fmt.Fprintf(w, `{"items": [{"status": {"phase": "Running", "podIP": "127.0.0.1"}, "spec": {
				"containers": [{"ports": [{"name": "gossip", "containerPort": %s}]}],
				"volumes": [{"name": %q, "secret": {"secretName": "ours"}}]}}]}`, c.gossipPort, c.volume)
		})
		if c.ownTLS {
			cluster.UseOwnTLS()
		}
		if _, err := cluster.Seeds(t.Context()); err != nil {
			t.Fatal(err)
		}
		conn, err := cluster.Dial(t.Context(), l.Addr().String())
		if got := fmt.Sprintf("%T %v", conn, err); got != c.want {
			t.Fatalf("%s: got %s, want %s", name, got, c.want)
		}
		conn.Close()
	}
}
