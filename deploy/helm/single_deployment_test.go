package helm

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"testing"
	"time"
)

// TestDeploymentOfOneProcess updates one tempod without a volume, with the default strategy of a Deployment. The old
// and the new pod then run together. No span may be lost, and no count may be wrong.
func TestDeploymentOfOneProcess(t *testing.T) {
	needsCluster(t)
	defer dump(t)
	const name = "one-tempod"
	const deployment = "deployment/" + name
	startS3(t)
	install(t, "one", "-f", "testdata/one-process.yaml")
	defer run(t, "helm", "uninstall", "one")
	turnIntoDeployment(t, name)
	defer kubectl(t, "delete", deployment)
	kubectl(t, "rollout", "status", deployment, "--timeout=5m")
	receiver := "http://" + address(t, name, "4318")
	api := "http://" + address(t, name, "3200")
	began := time.Now()
	first := &load{http: http.DefaultClient, receiver: receiver, api: api}
	awaitTrace(t, first)

	l := startLoad(t, http.DefaultClient, "", receiver, api, 2)
	defer l.stop()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var lastExact, lastInexact atomic.Int64 // when such a count began, in Unix milliseconds
	l.running.Go(func() {
		l.every(ctx, 200*time.Millisecond, func(ctx context.Context) {
			at := time.Now().UnixMilli()
			err := l.checkCount(ctx, began, len(first.acked))
			if _, isWrong := errors.AsType[wrongResult](err); isWrong {
				t.Error(err)
			} else if err != nil {
				t.Logf("%.200v", err)
				lastInexact.Store(at)
			} else {
				lastExact.Store(at)
			}
		})
	})
	for n := range max(*rollouts, 2) {
		oldPod := kubectl(t, "get", "pods", "--selector=app.kubernetes.io/instance=one", "--output=name")
		kubectl(t, "rollout", "restart", deployment)
		kubectl(t, "rollout", "status", deployment, "--timeout=5m")
		updated := time.Now().UnixMilli()
		kubectl(t, "wait", "--for=delete", oldPod, "--timeout=5m")
		awaitExactCount(t, &lastExact)
		inexactFor := time.Duration(max(lastInexact.Load()-updated, 0)) * time.Millisecond
		t.Logf("update %d: the last count that was not exact began %s after it; %+v", n+1, inexactFor, l.next())
	}
	stop()
	l.verify(t)
}

// awaitExactCount waits for an exact count that begins after the call.
func awaitExactCount(t *testing.T, lastExact *atomic.Int64) {
	t.Helper()
	called := time.Now().UnixMilli()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	err := retry(ctx, 100*time.Millisecond, func() error {
		if lastExact.Load() <= called {
			return errors.New("no count has been exact since the update")
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
