package helm

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// These steps of TestGuardedDrain change nothing but the replicas of StatefulSets.

const liveStores = "--selector=app.kubernetes.io/component=live-store"

func awaitHandovers(t *testing.T, what string, accept func(string) bool) {
	t.Helper()
	await(t, what, accept, "get", "lease", "ringctl-refusal", "-o", "jsonpath={.metadata.annotations.ringctl/handovers}")
}

func noHandover(stored string) bool { return stored == "[]" }

// awaitRing waits until a page of the ring API shows what is wanted.
func awaitRing[T any](t *testing.T, l *load, path, want string, describe func(T) string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := retry(ctx, 200*time.Millisecond, func() error {
		var page T
		text, err := l.do(ctx, http.MethodGet, l.api+path, nil)
		if err == nil {
			err = json.Unmarshal(text, &page)
		}
		if got := describe(page); err != nil || got != want {
			return fmt.Errorf("%s: got %s (error: %w), want %s", path, got, err, want)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}

// takeBackScaleDown restarts the guard in the drain of a partition, and then raises the replicas again. That drain
// would take 15 minutes, which is longer than any wait here.
func takeBackScaleDown(t *testing.T, l *load) {
	t.Helper()
	awaitPartition := func(want string) {
		t.Helper()
		awaitRing(t, l, ringapi.PathPartition("livestore-partitions", 1), want,
			func(p ringapi.Partition) string { return fmt.Sprint(p.State, " ", len(p.Owners)) })
	}
	uids := func() string { return kubectl(t, "get", "pods", liveStores, "-o", "jsonpath={.items[*].metadata.uid}") }
	kubectl(t, "scale", "statefulsets", liveStores, "--replicas=2")
	kubectl(t, "rollout", "status", "statefulsets", liveStores, "--timeout=5m")
	awaitPartition("ACTIVE 3")
	before := uids()

	// All zones change while no guard runs. The controller must wait, and the next guard sees the whole change.
	scaleWithoutGuard := func(replicas string) {
		kubectl(t, "scale", "deployment", "ringctl-guard", "--replicas=0")
		kubectl(t, "wait", "--for=delete", "pods", "-l", "app.kubernetes.io/name=ringctl", "--timeout=5m")
		kubectl(t, "scale", "statefulsets", liveStores, "--replicas="+replicas)
		kubectl(t, "scale", "deployment", "ringctl-guard", "--replicas=2")
	}
	scaleWithoutGuard("1")
	awaitHandovers(t, "three drains with their end", func(out string) bool { return strings.Count(out, `"until"`) == 3 })
	awaitPartition("INACTIVE 3")
	out, err := exec.CommandContext(t.Context(), "helm", "uninstall", "ringctl").CombinedOutput()
	if want := "the guard is still needed"; err == nil || !strings.Contains(string(out), want) {
		t.Fatalf("helm uninstall during a drain: got %s (error: %v), want %q", out, err, want)
	}

	scaleWithoutGuard("2")
	awaitHandovers(t, "the end of the drains", noHandover)
	awaitPartition("ACTIVE 3")
	if got := uids(); got != before {
		t.Errorf("got the live-stores %s, want %s", got, before)
	}
}

// scaleDown removes one of the two ingesters in each zone.
func scaleDown(t *testing.T, l *load) {
	t.Helper()
	kubectl(t, "scale", "statefulsets", ingesters, "--replicas=1")
	for left := 5; left >= 3; left-- { // they stop one after the other, and each wait has its own limit
		await(t, fmt.Sprint(left, " ingesters"), func(out string) bool { return len(strings.Fields(out)) <= left },
			"get", "pods", ingesters, "-o", "name")
	}
	awaitHandovers(t, "the end of the drains", noHandover)
	awaitRing(t, l, ringapi.PatternRings+"/ingester", "3",
		func(r ringapi.Ring) string { return fmt.Sprint(len(r.Instances)) })
	await(t, "an event for each", func(out string) bool {
		lacks := func(pod string) bool { return !strings.Contains(out, zoneSet+pod) }
		return !slices.ContainsFunc([]string{"0-1", "1-1", "2-1"}, lacks)
	}, "get", "events", "--field-selector=reason=ScaleDownFinished")
}
