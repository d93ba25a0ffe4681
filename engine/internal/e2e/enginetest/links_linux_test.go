package enginetest

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// brokenLink is a fault between a sender and a query, and what everything that watches the cluster must say about it.
type brokenLink struct {
	name  string
	apply func(*chain) (repair func())
	// fails lists what the independent client must find; see [chain.measure].
	fails   string
	verdict model.Verdict
	// findings and alerts must be present. Others may be too, but no critical one unless the verdict is CRITICAL.
	findings, alerts string
}

var brokenLinks = []brokenLink{
	{"authentication", (*chain).revokeToken, "writes", model.Critical,
		"writes-refused", "TempodWritesRefused TempodSpansRejected ClusterRequestsFailing"},
	{"limits", (*chain).lowerRateLimit, "writes", model.Critical,
		"tenant-refused", "TempodWritesRefused TempodSpansRejected ClusterRequestsFailing"},
	{"network to one replica", blockGRPC("ingester-a"), "", model.Warning,
		"", "TempodReplicaFails RingQuorumThin"},
	{"network to two replicas", blockGRPC("ingester-a", "ingester-b"), "writes queries", model.Critical,
		"writes-failing", "TempodWritesFail TempodQueriesFail TempodCannotServe ClusterRequestsFailing"},
	{"uploads", deny("ingester", putBlock), "uploads", model.Critical,
		"uploads-stalled", "TempodUploadsStalled RingFinding"},
	{"listing", deny("", listObjects), "queries uploads", model.Critical, // an upload lists the deletions first
		"listing-stalled retention-stalled queries-failing", "TempodBucketWorkStalled TempodQueriesFail ClusterDegraded"},
	{"reads", deny("front", getBlock), "queries", model.Critical,
		"queries-failing", "TempodQueriesFail ClusterRequestsFailing"},
	{"merges", deny("worker", putBlock), "merges", model.Warning,
		"merges-stalled", "TempodBucketWorkStalled ClusterDegraded"},
	{"disk", (*chain).fillDisks, "writes", model.Critical,
		"writes-failing", "TempodWritesFail ClusterRequestsFailing"},
}

// TestEveryBrokenLink breaks each link once. The headline, the doctor and the alerts must come to agree with an
// independent client, and must clear after the repair. A stranger without a token calls now and then throughout.
func TestEveryBrokenLink(t *testing.T) {
	if !inOwnNetwork(t) {
		return
	}
	c, healthy := startChain(t), brokenLink{name: "no fault", verdict: model.OK}
	c.await(t, healthy)
	for _, link := range brokenLinks {
		if !t.Run(link.name, func(t *testing.T) {
			repair := link.apply(c)
			c.await(t, link)
			repair()
			c.await(t, healthy)
		}) {
			return // the cluster is not healthy
		}
	}
}

// await waits until one reading shows a state everywhere. The longest wait is for the third attempt of a merge.
func (c *chain) await(t *testing.T, want brokenLink) {
	t.Helper()
	began, tick := time.Now(), time.NewTicker(3*time.Second)
	defer tick.Stop()
	for range tick.C {
		seen, err := c.compare(want)
		if err == nil {
			t.Logf("%s, after %.0f s: %s", want.name, time.Since(began).Seconds(), seen)
			return
		}
		if time.Since(began) > 3*patience {
			t.Fatalf("%s: %v\n%s", want.name, err, seen)
		}
	}
}

// compare takes one reading, and returns how it differs from a state.
func (c *chain) compare(want brokenLink) (seen string, err error) {
	alerts, err := firingAlerts(c.t.Context())
	check := func(ok bool, format string, args ...any) {
		if !ok {
			err = errors.Join(err, fmt.Errorf(format, args...))
		}
	}
	var doctor struct {
		Headline model.Headline
		Items    []struct{ Rule, Severity string }
	}
	_, out, messages := c.operator.try(c.t.Context(), "doctor", "--window", "0", "-o", "json")
	check(json.Unmarshal([]byte(out), &doctor) == nil, "the doctor has failed: %s", messages)
	h, findings := doctor.Headline, map[string]string{}
	for _, f := range slices.Backward(doctor.Items) { // the worst of each rule remains
		findings[f.Rule] = strings.ToLower(f.Severity)
	}

	fails, why := c.measure()
	check(fails == want.fails, "the client finds that %q fail, want %q: %v", fails, want.fails, why)
	check(h.Verdict == want.verdict, "got the verdict %s, want %s", h.Verdict, want.verdict)
	for kind, said := range map[string]model.Service{"writes": h.Writes, "queries": h.Queries} {
		measured := model.Working
		if strings.Contains(fails, kind) {
			measured = model.Failing
		}
		check(said == measured, "the headline says that %s %s, and the client that they %s", kind, said, measured)
	}
	matches := func(kind string, got map[string]string, names string) {
		for name := range strings.FieldsSeq(names) {
			check(got[name] != "", "the %s lack %s", kind, name)
		}
		critical := slices.Contains(slices.Collect(maps.Values(got)), "critical")
		check(critical == (want.verdict == model.Critical) && (len(got) == 0) == (want.verdict == model.OK),
			"got the %s %v, want the worst of them to be %s", kind, got, want.verdict)
	}
	matches("findings", findings, want.findings)
	matches("alerts", alerts, want.alerts)
	return fmt.Sprintf("%s; findings %v; alerts %v", h, findings, alerts), err
}
