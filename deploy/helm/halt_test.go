package helm

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// signalPod sends a signal to the process of the only pod that some arguments of kubectl get select. The tests share
// the PID namespace of their cluster.
func signalPod(t *testing.T, signal string, pod ...string) {
	t.Helper()
	id := kubectl(t, append([]string{"get", "-o", "jsonpath={..containerStatuses[0].containerID}", "pods"}, pod...)...)
	_, id, _ = strings.Cut(id, "://")
	groups, _ := filepath.Glob("/proc/[0-9]*/cgroup")
	for _, file := range groups {
		if text, _ := os.ReadFile(file); id != "" && strings.Contains(string(text), id) {
			run(t, "kill", "-"+signal, filepath.Base(filepath.Dir(file)))
			return
		}
	}
	t.Fatalf("got no process for the container %q of %v", id, pod)
}

// TestGuardConfirmsUploads stops ingesters without a persistent volume. After a good upload, the next zone may go. Then
// the bucket hangs, and an ingester is killed during its upload while no guard runs. The next guard must find that out.
func TestGuardConfirmsUploads(t *testing.T) {
	needsCluster(t)
	startS3(t)
	useNamespace(t, "ephemeral")
	defer dump(t)
	installChart(t, "ringctl", "ringctl", "--set", "enforce=true,deletions=enforce,replicas=1")
	install(t, "traces", "-f", "testdata/guarded.yaml", "-f", "testdata/ephemeral.yaml")
	client := &http.Client{Timeout: time.Minute, Transport: &http.Transport{DisableKeepAlives: true}}
	receiver := "http://" + address(t, "traces-tempod-distributor", "4318")
	api := "http://" + address(t, "traces-tempod", "3200")
	awaitTrace(t, &load{tenant: "shop", receiver: receiver, api: api, http: client})
	l := startLoad(t, client, "shop", receiver, api, 2)
	l.awaitAcks(t, 30)
	awaitDecision := func(zone, want string) {
		t.Helper()
		await(t, "the decision about zone "+zone, func(out string) bool { return strings.Contains(out, want) },
			"delete", "pod", zoneSet+zone+"-0", "--dry-run=server")
	}
	const allowed = "guard would let"

	awaitDecision("2", allowed)
	deletePods(t, zoneSet+"2-0")
	awaitHandovers(t, "the end of the first handover", noHandover)
	awaitDecision("0", allowed)

	killDuringUpload(t, zoneSet+"0-0")
	awaitDecision("1", "the upload of pod "+zoneSet+"0-0 is not confirmed (it has ended with exit code 137")
	awaitHandovers(t, "the end of the second handover", noHandover)
	kubectl(t, inGuard("resume")...)
	awaitDecision("1", allowed)
	l.verify(t)

	run(t, "helm", "uninstall", "traces")
	kubectl(t, "wait", "--for=delete", "pods", "-l", "app.kubernetes.io/name=tempod", "--timeout=5m")
	run(t, "helm", "uninstall", "ringctl", "--no-hooks")
	kubectl(t, "delete", "namespace", "ephemeral", "--wait=false")
}

// killDuringUpload deletes a pod while the bucket hangs, and kills its process. The guard allows the deletion, and is
// then away until the pod has gone.
func killDuringUpload(t *testing.T, pod string) {
	t.Helper()
	bucket := []string{"--namespace=default", "--selector=app=s3"}
	uid := []string{"get", "pod", pod, "--ignore-not-found", "-o", "jsonpath={.metadata.uid}"}
	before := kubectl(t, uid...)
	func() {
		signalPod(t, "STOP", bucket...)
		defer signalPod(t, "CONT", bucket...)
		kubectl(t, "delete", "pod", pod, "--wait=false")
		kubectl(t, "scale", "deployment", "ringctl-guard", "--replicas=0")
		kubectl(t, "delete", "pods", "-l", "app.kubernetes.io/name=ringctl", "--grace-period=0", "--force")
		signalPod(t, "KILL", pod)
		await(t, "the end of "+pod, func(out string) bool { return out != before }, uid...)
	}()
	kubectl(t, "scale", "deployment", "ringctl-guard", "--replicas=1")
	kubectl(t, "rollout", "status", "deployment/ringctl-guard", "--timeout=5m")
}
