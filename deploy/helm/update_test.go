package helm

import (
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// These steps of TestGuardedDrain stop the ingesters of its three zones in other ways than by a drain.

const (
	ingesters = "--selector=app.kubernetes.io/component=ingester"
	zoneSet   = "traces-tempod-ingester-zone-"
)

// awaitIdleGuard waits until the guard would let a pod of each zone go, so that it holds no lease on an ingester.
func awaitIdleGuard(t *testing.T) {
	t.Helper()
	kubectl(t, "wait", "--for=jsonpath={.status.readyReplicas}=2", "statefulsets", ingesters, "--timeout=5m")
	await(t, "the end of all leases", func(out string) bool { return strings.Count(out, "guard would let") == 6 },
		"delete", "pods", ingesters, "--dry-run=server")
}

func deleteTwoZones(t *testing.T) {
	t.Helper()
	awaitIdleGuard(t)
	out, err := exec.CommandContext(t.Context(), "kubectl", "delete", "pod", zoneSet+"0-0", zoneSet+"1-0").CombinedOutput()
	if err == nil || strings.Count(string(out), "denied the request: ring ingester: ") != 1 {
		t.Errorf("got %s (error: %v), want one deletion and one refusal", out, err)
	}
}

func restartAllZones(t *testing.T) {
	t.Helper()
	awaitIdleGuard(t)
	began := time.Now()
	kubectl(t, "rollout", "restart", "statefulsets", ingesters)
	kubectl(t, "rollout", "status", "statefulsets", ingesters, "--timeout=10m")
	t.Logf("the rolling updates took %.0f s", time.Since(began).Seconds())
}

// inGuard returns the arguments of kubectl that run a subcommand of ringctl guard in one of the guard's pods.
func inGuard(command string) []string {
	return []string{"exec", "deployment/ringctl-guard", "--", "/ringctl", "guard", command}
}

// rollOutOnDelete starts a rollout while the guard is paused. After the first zone, it switches the guard off and kills
// it, and then lets its successors finish.
func rollOutOnDelete(t *testing.T) {
	t.Helper()
	awaitIdleGuard(t)
	kubectl(t, inGuard("pause")...)
	began := time.Now()
	for _, zone := range []string{"0", "1", "2"} {
		kubectl(t, "patch", "statefulset", zoneSet+zone, "--type=merge", "--patch", `{"spec": {
			"updateStrategy": {"type": "OnDelete", "rollingUpdate": null},
			"template": {"metadata": {"annotations": {"version": "next"}}}}}`)
	}
	versions := []string{"get", "pods", ingesters, "-o", "jsonpath={..annotations.version}"}
	await(t, "the plan", regexp.MustCompile(`"total":[6-9]`).MatchString,
		"get", "lease", "ringctl-refusal", "-o", "jsonpath={.metadata.annotations.ringctl/guard}")
	if got := kubectl(t, versions...); got != "" {
		t.Errorf("got the new pods %q while the guard is paused, want none", got)
	}
	await(t, "a preview of six pods", func(out string) bool { return strings.Contains(out, "6 pods in about") },
		inGuard("preview")...)
	kubectl(t, inGuard("resume")...)
	await(t, "the first zone", func(out string) bool { return strings.Count(out, "next") >= 2 }, versions...)
	kubectl(t, "label", "namespace", "guarded", "ringctl/guard=off")
	kubectl(t, "delete", "pods", "-l", "app.kubernetes.io/name=ringctl", "--grace-period=0", "--force")
	kubectl(t, "rollout", "status", "deployment/ringctl-guard", "--timeout=5m")
	kubectl(t, "label", "namespace", "guarded", "ringctl/guard-")
	await(t, "six new pods", func(out string) bool { return strings.Count(out, "next") == 6 }, versions...)
	awaitIdleGuard(t)
	t.Logf("the rollout by the guard took %.0f s", time.Since(began).Seconds())
	// A replica that comes late reports the rest of a batch, so count only those of two pods.
	batches := slices.DeleteFunc(strings.Split(kubectl(t, "get", "events", "--field-selector=reason=PodReplaced",
		"-o", `jsonpath={range .items[*]}{.message}{"\n"}{end}`), "\n"),
		func(message string) bool { return strings.Count(message, zoneSet) != 2 })
	if slices.Sort(batches); len(slices.Compact(batches)) != 3 {
		t.Errorf("got the batches %q, want one for each zone", batches)
	}
	// Later steps wait with kubectl rollout status, which needs this strategy.
	for _, zone := range []string{"0", "1", "2"} {
		kubectl(t, "patch", "statefulset", zoneSet+zone, "--patch", `{"spec": {"updateStrategy": {"type": "RollingUpdate"}}}`)
	}
}
