package helm

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// useNamespace creates a namespace, in which kubectl and helm work until the test ends.
func useNamespace(t *testing.T, name string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(file, []byte(kubectl(t, "config", "view", "--flatten")), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("KUBECONFIG", file)
	kubectl(t, "create", "namespace", name)
	kubectl(t, "config", "set-context", "--current", "--namespace", name)
}

// await repeats a command of kubectl until its output is accepted, and returns that output.
func await(t *testing.T, what string, accept func(string) bool, args ...string) (out string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := retry(ctx, 200*time.Millisecond, func() error {
		text, err := exec.CommandContext(t.Context(), "kubectl", args...).CombinedOutput()
		if out = string(text); err != nil || !accept(out) {
			return fmt.Errorf("waiting for %s: got %q (error: %w)", what, out, err)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	return out
}

// drainNode drains a node, uncordons it, and returns the output of the drain. As the manual says, it repeats a drain
// whose request has reached a guard that was killed.
func drainNode(ctx context.Context, t *testing.T, node string) (output string) {
	ctx, cancel := context.WithTimeout(ctx, 2*patience)
	defer cancel()
	for again := true; again; {
		out, err := exec.CommandContext(ctx, "kubectl", "drain", node, "--ignore-daemonsets", "--delete-emptydir-data",
			"--force").CombinedOutput() // other tests leave pods without a controller
		output += string(out)
		again = err != nil && ctx.Err() == nil && strings.Contains(string(out), "failed calling webhook")
		if err != nil && !again {
			t.Errorf("drain %s: %v\n%s", node, err, output)
		}
	}
	if out, err := exec.Command("kubectl", "uncordon", node).CombinedOutput(); err != nil {
		t.Errorf("uncordon %s: %v\n%s", node, err, out)
	}
	return output
}

// drainAll drains all nodes at the same time and calls meanwhile. It returns the output of the drains when all pods are
// ready again.
func drainAll(t *testing.T, meanwhile func()) string {
	t.Helper()
	nodes := strings.Fields(kubectl(t, "get", "nodes", "-o", "name"))
	kubectl(t, append([]string{"cordon"}, nodes...)...) // no pod escapes to a node whose drain starts a moment later
	outputs := make([]string, len(nodes))
	var drains sync.WaitGroup
	t.Cleanup(drains.Wait)
	for i, node := range nodes {
		drains.Go(func() { outputs[i] = drainNode(t.Context(), t, node) })
	}
	meanwhile()
	drains.Wait()
	if t.Failed() {
		t.FailNow()
	}
	kubectl(t, "rollout", "status", "statefulsets,deployments", "--timeout=5m")
	return strings.Join(outputs, "")
}

// TestGuardedDrain drains all nodes at once under load, first with the guard and then without. The two ingesters of a
// zone cannot return before their node is drained, so the drains end only if the guard lets a whole zone go at once.
// With the guard, it also deletes, updates and scales down the ingesters, and takes back a scale-down of live-stores.
func TestGuardedDrain(t *testing.T) {
	needsCluster(t)
	startS3(t)
	useNamespace(t, "guarded")
	defer dump(t)
	installChart(t, "ringctl", "ringctl", "--set", "enforce=true,deletions=enforce,rollouts=enforce,scaleDowns=enforce",
		"--set-json", `tolerations=[{"key": "node.kubernetes.io/unschedulable", "operator": "Exists"}]`)
	install(t, "traces", "-f", "testdata/guarded.yaml")
	if got := kubectl(t, "get", "poddisruptionbudgets", "-o", "jsonpath={..metadata.name}"); got != "ringctl-guard" {
		t.Fatalf("got the disruption budgets %q, want only that of the guard's own pods", got)
	}
	// Without idle connections, no request fails because a server closes one.
	client := &http.Client{Timeout: time.Minute, Transport: &http.Transport{DisableKeepAlives: true}}
	receiver := "http://" + address(t, "traces-tempod-distributor", "4318")
	api := "http://" + address(t, "traces-tempod", "3200")
	startLoads := func() (loads []*load) {
		for _, tenant := range []string{"replicated", "partitions"} {
			awaitTrace(t, &load{tenant: tenant, receiver: receiver, api: api, http: client})
			loads = append(loads, startLoad(t, client, tenant, receiver, api, 1))
		}
		for _, l := range loads {
			l.awaitAcks(t, 30)
			l.next()
		}
		return loads
	}
	failures := func(when string, l *load) (writes, queries, wrong int) {
		s := l.next()
		writes, queries = s.retried, s.partial+s.wrong
		t.Logf("%s, tenant %s: %d of %d writes failed at least once (%v), and %d of %d queries (%v)",
			when, l.tenant, writes, s.acked+s.failed, s.refused, queries, s.read, s.missing)
		return writes, queries, s.wrong
	}
	uids := func() []string {
		return strings.Fields(kubectl(t, "get", "pods", "-l", "app.kubernetes.io/name=tempod",
			"-o", "jsonpath={.items[*].metadata.uid}"))
	}

	await(t, "the answer to a dry run", func(out string) bool { return strings.Contains(out, "ringctl guard would let") },
		"drain", "--selector=topology.kubernetes.io/zone=zone-0", "--ignore-daemonsets", "--delete-emptydir-data",
		"--force", "--dry-run=server")

	before, loads, began := uids(), startLoads(), time.Now()
	output := drainAll(t, func() { killGuard(t) })
	t.Logf("the drains took %.0f s", time.Since(began).Seconds())
	deleteTwoZones(t)
	restartAllZones(t)
	rollOutOnDelete(t)
	for _, l := range loads {
		if writes, queries, _ := failures("with the guard", l); writes+queries > 0 {
			t.Errorf("tenant %s: %d writes and %d queries failed, want none", l.tenant, writes, queries)
		}
	}
	began = time.Now()
	takeBackScaleDown(t, loads[0])
	scaleDown(t, loads[0])
	t.Logf("the scale-downs took %.0f s", time.Since(began).Seconds())
	for _, l := range loads {
		l.verify(t) // while keys move, a query may say that it is partial
		if writes, _, wrong := failures("in the scale-downs", l); writes+wrong > 0 {
			t.Errorf("tenant %s: in the scale-downs, %d writes failed and %d queries lacked spans without saying so, want none",
				l.tenant, writes, wrong)
		}
	}
	if slices.ContainsFunc(uids(), func(uid string) bool { return slices.Contains(before, uid) }) {
		t.Error("a pod was not replaced")
	}
	if want := "denied the request: ring ingester: "; !strings.Contains(output, want) {
		t.Errorf("the drains printed\n%s\nwant %q", output, want)
	}

	kubectl(t, "label", "namespace", "guarded", "ringctl/guard=off")
	loads = startLoads()
	drainAll(t, func() {})
	failed := 0
	for _, l := range loads {
		l.stop()
		writes, queries, _ := failures("without the guard", l)
		failed += writes + queries
	}
	if failed == 0 {
		t.Error("no request failed without the guard, so the test proves nothing")
	}
	kubectl(t, "label", "namespace", "guarded", "ringctl/guard-")
	run(t, "helm", "uninstall", "traces")
	kubectl(t, "wait", "--for=delete", "pods", "-l", "app.kubernetes.io/name=tempod", "--timeout=5m")
	run(t, "helm", "uninstall", "ringctl")
	kubectl(t, "delete", "namespace", "guarded", "--wait=false")
}

// killGuard waits until an ingester has a lease, and kills a replica of the guard that has granted one.
func killGuard(t *testing.T) {
	t.Helper()
	// Drains replace the guard's pods too. If the log of the grant has gone with its pod, that of the next zone follows.
	granted := func(line string) bool {
		return strings.Contains(line, `"pod":"traces-tempod-ingester-`) && strings.Contains(line, `"cause":"safe"`)
	}
	anyGranted := func(log string) bool { return slices.ContainsFunc(strings.Split(log, "\n"), granted) }
	lines := strings.Split(await(t, "the eviction of an ingester", anyGranted,
		"logs", "-l", "app.kubernetes.io/name=ringctl", "--tail=-1", "--prefix", "--ignore-errors"), "\n")
	pod := strings.Split(lines[slices.IndexFunc(lines, granted)], "/")[1] // [pod/NAME/guard] LINE
	kubectl(t, "delete", "pod", pod, "--grace-period=0", "--force", "--ignore-not-found")
	t.Log("killed", pod)
}
