package kube

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/kubeapi"
)

// clusterAt returns a namespace whose API server is a handler.
func clusterAt(t *testing.T, handler http.HandlerFunc) *Cluster {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	api := &kubeapi.Client{URL: server.URL, HTTP: server.Client()}
	return (&Kubeconfig{servers: map[string]*apiServer{"": {api: api}}}).Open(Target{Namespace: "traces"})
}

func TestPodEnd(t *testing.T) {
	event := func(kind, uid, status string) string {
		return fmt.Sprintf(`{"type": %q, "object": {"metadata": {"uid": %q}, "spec": {"containers": [{"name": "main"}]},
			"status": {"containerStatuses": [{"name": "sidecar", "state": {"terminated": {}}}, {"name": "main", %s}]}}}`,
			kind, uid, status)
	}
	const runs, killed = `"state": {}`, `"state": {"terminated": {"exitCode": 137}}`
	own := event("MODIFIED", "first", runs)
	for history, want := range map[string]string{
		own + event("MODIFIED", "first", `"state": {"terminated": {}}`): "exit code 0",
		own + event("DELETED", "first", killed):                         "exit code 137",
		own + event("DELETED", "first", runs):                           "its pod was deleted before",
		event("ADDED", "second", `"state": {"terminated": {}}`): "its pod was replaced before ringctl " +
			"could read the exit code",
		event("MODIFIED", "first", `"restartCount": 1, `+runs):             "its container restarted",
		`{"type": "ERROR", "object": {"code": 410, "message": "too old"}}`: "its exit code was missed",
		`{"type": "ERROR", "object": {"code": 500}}`:                       "error",
		own: "error",
	} {
		c := clusterAt(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.RawQuery == "fieldSelector=metadata.name%3Da-0&resourceVersion=7&watch=1" {
				fmt.Fprint(w, history)
			}
		})
		exit, got, err := c.PodEnd(t.Context(), model.PodBookmark{Pod: "a-0", UID: "first", Version: "7"})
		if err != nil {
			got = "error"
		} else if exit != nil {
			got = fmt.Sprint("exit code ", exit.Code)
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %q (error: %v), want %q", history, got, err, want)
		}
	}
}

func TestHookAndProbeBehindIstio(t *testing.T) {
	originals, _ := json.Marshal(`{"/app-health/main/livez": {"httpGet": {"path": "/ready", "port": 80}},
		"/app-lifecycle/main/prestopz": {"httpGet": {"path": "/ingester/shutdown", "port": 80}}}`)
	main := `{"name": "main", "ports": [{"containerPort": 7946}],
		"livenessProbe": {"httpGet": {"path": "/app-health/main/livez"}, "periodSeconds": 5},
		"lifecycle": {"preStop": {"httpGet": {"path": "/app-lifecycle/main/prestopz"}}}}`
	sidecar := `{"name": "istio-proxy", "env": [{"name": "ISTIO_KUBE_APP_PROBERS", "value": ` + string(originals) + `}]}`
	for _, spec := range []string{`"containers": [` + sidecar + `,` + main + `]`,
		`"initContainers": [` + sidecar + `], "containers": [` + main + `]`} {
		var p pod
		err := json.Unmarshal([]byte(`{"spec": {`+spec+`}}`), &p)
		if got := p.lifecycle(); got.PreStop != "/ingester/shutdown" || got.Liveness != 10*time.Second || err != nil {
			t.Errorf("%s: got %+v (error: %v), want the original hook and a probe that acts after 10s", spec, got, err)
		}
	}
}

func TestStatusOfAStatefulSetMayLag(t *testing.T) {
	c := clusterAt(t, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"items": [{"metadata": {"name": "a", "generation": 2},
			"spec": {"replicas": 1, "minReadySeconds": 30},
			"status": {"observedGeneration": 1, "readyReplicas": 1}}]}`)
	})
	sets, err := c.StatefulSets(t.Context(), 0)
	if got := sets["a"]; !got.Lagging || got.Ready || got.MinReady != 30*time.Second || err != nil {
		t.Errorf("got %+v (error: %v), want a lagging one that is not ready before 30s", got, err)
	}
}
