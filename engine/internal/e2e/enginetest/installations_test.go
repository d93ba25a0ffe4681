package enginetest

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// onBucket starts a single process with a new disk on a bucket. It has the default waits, so that nothing but the
// records of disks can make its results right in time.
func onBucket(t *testing.T, bucket, name, more string) *node {
	t.Helper()
	yaml := fmt.Sprintf("storage: {trace: {local: {path: %q}}}\n%s", bucket, more)
	n := single(t, t.TempDir(), yaml)
	n.name = name
	n.args = append(n.args, "--instance.id", name)
	n.launch()
	return n.ready()
}

// sendTo sends 15 spans, and fails unless they are acknowledged at once.
func sendTo(t *testing.T, n *node, seed uint64) {
	t.Helper()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "ordinary")
	must(t, tr.send(t.Context(), rand.New(rand.NewPCG(seed, 2)), 3, 5))
}

// tryCount counts the spans between two times before now, as Grafana does.
func tryCount(t *testing.T, n *node, from, to time.Duration) (status int, body string) {
	t.Helper()
	params := url.Values{"q": {"{} | count_over_time()"}}
	params.Set("start", fmt.Sprint(time.Now().Add(-from).Unix()))
	params.Set("end", fmt.Sprint(time.Now().Add(-to).Unix()))
	status, body, err := n.get("/api/metrics/query?" + params.Encode())
	must(t, err)
	return status, body
}

// lacksOthers returns an error unless a count has a status, and names a process whose spans it lacks.
func lacksOthers(t *testing.T, n *node, other string, wantStatus int) error {
	t.Helper()
	status, body := tryCount(t, n, time.Hour, -time.Minute)
	isVisible := status != http.StatusOK || strings.Contains(body, "PARTIAL")
	if status != wantStatus || !isVisible || !strings.Contains(body, "which "+other+" has not uploaded") {
		return fmt.Errorf("got %d %s, want status %d and the name %s", status, body, wantStatus, other)
	}
	return nil
}

// awaitExact waits until a count succeeds without a mark. The first such count must be right.
func awaitExact(t *testing.T, n *node, want int) {
	t.Helper()
	var body string
	until(t, "the count has no mark", func() error {
		var status int
		status, body = tryCount(t, n, time.Hour, -time.Minute)
		if status != http.StatusOK || strings.Contains(body, "PARTIAL") {
			return fmt.Errorf("got %d %s", status, body)
		}
		return nil
	})
	if !strings.Contains(body, fmt.Sprintf(`"value":%d}`, want)) {
		t.Fatalf("got %s, want %d spans", body, want)
	}
}

// A Deployment stops the old process only when the new one is ready. Both take spans meanwhile.
func TestASingleProcessIsReplacedWithOverlap(t *testing.T) {
	t.Parallel()
	bucket := t.TempDir()
	old := onBucket(t, bucket, "pod-0", "")
	sendTo(t, old, 0)
	next := onBucket(t, bucket, "pod-1", "")
	must(t, lacksOthers(t, next, "pod-0", http.StatusServiceUnavailable)) // Grafana would not show a mark
	awaitExact(t, old, 15)
	sendTo(t, next, 1)
	must(t, lacksOthers(t, old, "pod-1", http.StatusOK))
	old.stop()
	awaitExact(t, next, 30)
}

func TestTheLostDiskOfASingleProcessIsTold(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	bucket := t.TempDir()
	n := onBucket(t, bucket, "tempod", "")
	sendTo(t, n, 1)
	n.kill()
	n.launch()
	awaitExact(t, n.ready(), 15)
	n.kill()

	n = onBucket(t, bucket, "tempod", withAdminToken(t, ""))
	sendTo(t, n, 2)
	status, body := tryCount(t, n, 3*time.Hour, 2*time.Hour)
	if status != http.StatusOK || strings.Contains(body, "PARTIAL") {
		t.Errorf("got %d %s for an earlier time, want a result without a mark", status, body)
	}
	until(t, "the process reports the lost disk", func() error {
		_, body, err := n.get(ringapi.PathNode)
		if !strings.Contains(body, ringapi.RiskDiskLost) {
			return fmt.Errorf("got %s: %w", body, err)
		}
		return nil
	})
	must(t, lacksOthers(t, n, "tempod", http.StatusOK))
	a := api{n.http, ""}
	var list traceapi.LossList
	a.administer(t, "GET", traceapi.Losses, "", nil, http.StatusOK, &list)
	if len(list.Losses) != 1 || list.Losses[0].State != traceapi.LossAbsent {
		t.Fatalf("got %+v, want one absent disk", list)
	}
	accept := traceapi.AcceptRequest{Reason: "lost disk"}
	a.administer(t, "DELETE", traceapi.Losses+"/tempod", traceAdminToken, accept, http.StatusOK, nil)
	awaitExact(t, n, 15)
}

func TestAForgottenProcessDoesNotTakeOverInARestart(t *testing.T) {
	t.Parallel()
	bucket := t.TempDir()
	production := onBucket(t, bucket, "production", "backend_worker: {compaction: {block_retention: 2160h}}")
	sendTo(t, production, 1)
	production.stop()
	laptop := onBucket(t, bucket, "laptop", "backend_worker: {compaction: {block_retention: 1s, compaction_cycle: 1s}}")
	until(t, "the forgotten process applies the retention of production", func() error {
		if text := laptop.logText(); !strings.Contains(text, "keeps traces longer than this one") {
			return fmt.Errorf("got the log %s", text)
		}
		return nil
	})
	production.launch()
	sendTo(t, production.ready(), 2)
	awaitExact(t, production, 30)
}
