package helm

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// mockCluster returns a kubeconfig for an API server that has only these objects, by their paths.
func mockCluster(t *testing.T, objects map[string]string) string {
	t.Helper()
	objects["/version"] = `{"major": "1", "minor": "35", "gitVersion": "v1.35.0"}`
	objects["/api"] = `{"versions": ["v1"]}`
	var groups []string
	for api, kinds := range map[string]string{
		"v1": "Secret Service ServiceAccount", "apps/v1": "Deployment StatefulSet", "policy/v1": "PodDisruptionBudget",
		"autoscaling/v2": "HorizontalPodAutoscaler", "rbac.authorization.k8s.io/v1": "Role RoleBinding",
	} {
		var resources []string
		for kind := range strings.FieldsSeq(kinds) {
			name := strings.ToLower(kind) + "s"
			resources = append(resources, fmt.Sprintf(`{"name": %q, "kind": %q, "namespaced": true}`, name, kind))
		}
		path := "/api/" + api
		if group, version, ok := strings.Cut(api, "/"); ok {
			path = "/apis/" + api
			const format = `{"name": %q, "versions": [{"groupVersion": %q, "version": %q}]}`
			groups = append(groups, fmt.Sprintf(format, group, api, version))
		}
		objects[path] = fmt.Sprintf(`{"groupVersion": %q, "resources": [%s]}`, api, strings.Join(resources, ","))
	}
	objects["/apis"] = `{"groups": [` + strings.Join(groups, ",") + `]}`
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if objects[r.URL.Path] == "" {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, objects[r.URL.Path])
	}))
	t.Cleanup(server.Close)
	file := filepath.Join(t.TempDir(), "kubeconfig")
	text := fmt.Sprintf("current-context: c\ncontexts: [{name: c, context: {cluster: c, namespace: default}}]\n"+
		"clusters: [{name: c, cluster: {server: %q}}]\n", server.URL)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestAutoscalingKeepsTheRunningPods(t *testing.T) {
	if os.Getenv("RINGCTL_TEST_HELM") == "" {
		t.Skip("set RINGCTL_TEST_HELM=1; needs helm")
	}
	t.Setenv("KUBECACHEDIR", t.TempDir())
	const (
		workloadPath   = "/apis/apps/v1/namespaces/default/statefulsets/tempod-ingester"
		autoscalerPath = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers/tempod-ingester"
		autoscaler     = `{"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler"}`
		mark           = `"tempod/keeps-replicas": "true"`
	)
	workload := func(replicas int, annotation string) string {
		return fmt.Sprintf(`{"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"annotations": {%s}}, `+
			`"spec": {"replicas": %d}}`, annotation, replicas)
	}
	for _, c := range []struct{ name, workload, autoscaler, want string }{
		{"first install", "", "", "replicas <nil>, mark <nil>"},
		{"installed with an autoscaler", workload(8, ""), autoscaler, "replicas <nil>, mark <nil>"},
		{"turned on", workload(6, ""), "", "replicas 6, mark true"},
		{"next upgrade", workload(8, mark), autoscaler, "replicas 8, mark true"},
		{"more than the maximum", workload(12, ""), "", "maxReplicas to at least 12"},
	} {
		kubeconfig := mockCluster(t, map[string]string{workloadPath: c.workload, autoscalerPath: c.autoscaler})
		out, err := exec.CommandContext(t.Context(), "helm", "template", "tempod", "tempod", "--dry-run=server",
			"--is-upgrade", "--disable-openapi-validation",
			"--kubeconfig", kubeconfig, "-f", "testdata/base.yaml", "--set", "ingester.autoscaling.enabled=true",
		).CombinedOutput()
		got := string(out)
		if err == nil {
			ingester := readRelease(t, got)["StatefulSet/ingester"]
			got = fmt.Sprintf("replicas %v, mark %v", lookup(ingester, "spec.replicas"),
				lookup(ingester, "metadata.annotations.tempod/keeps-replicas"))
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
