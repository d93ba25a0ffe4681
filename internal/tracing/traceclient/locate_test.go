package traceclient

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
)

// pods is a platform that only lists pods.
type pods struct {
	client.Platform
	list []model.Pod
}

func (p pods) Pods() []model.Pod { return p.list }

func TestLocateByPods(t *testing.T) {
	cl, err := client.New(client.Config{Platform: pods{list: []model.Pod{
		{Name: "tempo-distributor-0", IP: "127.0.0.1", Status: "Running"},
		{Name: "tempo-query-frontend-a", IP: "127.0.0.2", Status: "Running", HTTPPort: 3100},
		{Name: "tempo-query-frontend-b", IP: "127.0.0.3", Status: "Terminating"},
		{Name: "mimir-query-frontend-a", IP: "127.0.0.4", Status: "Running"},
	}}})
	if err != nil {
		t.Fatal(err)
	}
	s := &model.Snapshot{Nodes: []model.Node{{Addr: "127.0.0.1:7946"}}}
	if got, want := strings.Join(Locate(cl, s, RoleFrontend), " "), "http://127.0.0.2:3100"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestConfiguredReceiver(t *testing.T) {
	for protocols, want := range map[string]string{
		"{http: {endpoint: '0.0.0.0:7'}}": "http 7",
		"{http: null}":                    "http 4318",
		"{http: {tls: {cert_file: c}}}":   "https 4318",
		"{grpc: null}":                    " ",
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write([]byte("GET /status/config\n---\ndistributor: {receivers: {otlp: {protocols: " + protocols + "}}}\n"))
		}))
		scheme, port := configuredReceiver(t.Context(), Config{URLs: []string{server.URL}})
		if server.Close(); scheme+" "+port != want {
			t.Errorf("%s: got %s %s, want %s", protocols, scheme, port, want)
		}
	}
}
