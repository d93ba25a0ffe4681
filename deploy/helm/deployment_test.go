package helm

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"
)

var rollouts = flag.Int("rollouts", 0, "how often the tests of Deployments replace all pods")

// TestDeploymentOfIngesters replaces ingesters that have random names and emptyDir volumes. No query may fail.
func TestDeploymentOfIngesters(t *testing.T) {
	needsCluster(t)
	if *rollouts == 0 {
		t.Skip("needs -rollouts")
	}
	defer dump(t)
	const ingesters = "deployment/roll-tempod-ingester"
	startS3(t)
	install(t, "roll", "-f", "testdata/power-cut.yaml", "--set", "tempo-distributed.storage.trace.s3.prefix=roll",
		"--set", "tempo-distributed.ingester.config.flush_all_on_shutdown=true")
	defer run(t, "helm", "uninstall", "roll")
	turnIntoDeployment(t, "roll-tempod-ingester")
	kubectl(t, "rollout", "status", ingesters, "--timeout=5m")
	receiver, api := "http://"+address(t, "roll-tempod-distributor", "4318"), "http://"+address(t, "roll-tempod", "3200")
	began, first := time.Now(), &load{http: http.DefaultClient, receiver: receiver, api: api}
	awaitTrace(t, first)

	l, counts := startLoad(t, http.DefaultClient, "", receiver, api, 2), 0
	ctx, stop := context.WithCancel(t.Context())
	l.running.Go(func() {
		l.every(ctx, 500*time.Millisecond, func(ctx context.Context) {
			counts++
			if err := l.checkCount(ctx, began, len(first.acked)); err != nil {
				t.Error(err)
			}
		})
	})
	defer l.stop()
	defer stop()
	for n := range *rollouts {
		kubectl(t, "rollout", "restart", ingesters)
		kubectl(t, "rollout", "status", ingesters, "--timeout=10m")
		c := l.next()
		t.Logf("rollout %d after %.0f s: %+v", n+1, time.Since(began).Seconds(), c)
		if c.partial > 0 {
			t.Errorf("rollout %d: %d lookups have failed: %v", n+1, c.partial, c.missing)
		}
	}
	stop()
	l.verify(t)
	t.Logf("%d counts", counts)
}

// turnIntoDeployment replaces a StatefulSet by a Deployment of the same pods, with an emptyDir for their data.
func turnIntoDeployment(t *testing.T, name string) {
	t.Helper()
	var set struct {
		Spec struct {
			Replicas int
			Selector any
			Template map[string]map[string]any
		}
	}
	if err := json.Unmarshal([]byte(kubectl(t, "get", "statefulset", name, "-o", "json")), &set); err != nil {
		t.Fatal(err)
	}
	type object = map[string]any
	pod := set.Spec.Template["spec"]
	volumes, _ := pod["volumes"].([]any)
	pod["volumes"] = append(volumes, object{"name": "data", "emptyDir": object{}})
	text, err := json.Marshal(object{
		"apiVersion": "apps/v1", "kind": "Deployment", "metadata": object{"name": name},
		"spec": object{"replicas": set.Spec.Replicas, "selector": set.Spec.Selector, "template": set.Spec.Template},
	})
	file := filepath.Join(t.TempDir(), "deployment.json")
	if err := cmp.Or(err, os.WriteFile(file, text, 0o600)); err != nil {
		t.Fatal(err)
	}
	kubectl(t, "delete", "statefulset", name, "--cascade=foreground")
	kubectl(t, "apply", "-f", file)
}

// checkCount compares a count of all spans since a time with the traces of the load, plus some further traces.
func (l *load) checkCount(ctx context.Context, since time.Time, further int) error {
	acked := func() int {
		l.mu.Lock()
		defer l.mu.Unlock()
		return len(l.acked) + further
	}
	least := spansPerTrace * acked()
	text, err := l.do(ctx, http.MethodGet, l.api+"/api/metrics/query?"+url.Values{
		"q":     {"{} | count_over_time()"},
		"start": {fmt.Sprint(since.Unix() - 60)}, "end": {fmt.Sprint(time.Now().Unix() + 60)},
	}.Encode(), nil)
	var result struct {
		Series          []struct{ Value float64 }
		Status, Message string
	}
	if err := cmp.Or(err, json.Unmarshal(text, &result)); err != nil {
		return fmt.Errorf("count: %w", err)
	}
	if result.Status == "PARTIAL" {
		return fmt.Errorf("count: partial: %s", result.Message)
	}
	most := spansPerTrace * (acked() + 2) // each of the two senders may have an export in progress
	if len(result.Series) != 1 || int(result.Series[0].Value) < least || int(result.Series[0].Value) > most {
		return wrongResult(fmt.Sprintf("count: got %s, want %d to %d", text, least, most))
	}
	return nil
}
