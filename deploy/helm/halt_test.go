package helm

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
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

// haltAfterAFailedUpload is a step of TestGuardedDrain. The bucket hangs, and an ingester is killed during its upload
// while no guard runs. The next guard must find that out, and keep the other zones.
func haltAfterAFailedUpload(t *testing.T) {
	t.Helper()
	awaitIdleGuard(t)
	const victim = zoneSet + "0-0"
	bucket := []string{"--namespace=default", "--selector=app=s3"}
	uid := []string{"get", "pod", victim, "--ignore-not-found", "-o", "jsonpath={.metadata.uid}"}
	before := kubectl(t, uid...)
	func() {
		signalPod(t, "STOP", bucket...)
		defer signalPod(t, "CONT", bucket...)
		kubectl(t, "delete", "pod", victim, "--wait=false")
		kubectl(t, "scale", "deployment", "ringctl-guard", "--replicas=0")
		kubectl(t, "delete", "pods", "-l", "app.kubernetes.io/name=ringctl", "--grace-period=0", "--force")
		signalPod(t, "KILL", victim)
		await(t, "the end of "+victim, func(out string) bool { return out != before }, uid...)
	}()
	kubectl(t, "scale", "deployment", "ringctl-guard", "--replicas=2")

	await(t, "the halt", func(out string) bool { return strings.Contains(out, "exit code 137") },
		"get", "lease", "ringctl-refusal", "-o", "jsonpath={.metadata.annotations.ringctl/guard}")
	kubectl(t, "rollout", "status", "deployment/ringctl-guard", "--timeout=5m")
	awaitHandovers(t, "the end of its handover", noHandover)
	await(t, "a refusal for the next zone", func(out string) bool {
		return strings.Contains(out, "would refuse") && strings.Contains(out, "upload of pod "+victim+" is not confirmed")
	}, "delete", "pod", zoneSet+"1-0", "--dry-run=server")
	kubectl(t, inGuard("resume")...)
	awaitIdleGuard(t)
}
