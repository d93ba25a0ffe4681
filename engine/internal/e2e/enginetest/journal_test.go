package enginetest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func TestJournalOutlivesEveryProcess(t *testing.T) {
	testsize.OnlyLong(t)
	c := newClusterWithTimeout(t, "8s")
	front := c.add("query-frontend,querier", "front", "a")
	victim := c.add("querier", "querier-1", "a")
	o := newOperator(t, front)
	o.await("2 ACTIVE", "history", "replay")
	victim.kill()
	o.await("instance-health", "history", "show", "--problems")
	o.run(0, "", "forget", "querier", "querier-1", "--force", "--confirm", "querier-1", "--reason", "its machine is gone")
	o.await("instance-gone", "history", "show")
	front.stop()
	c.nodes = c.nodes[:1]
	c.launch(front)
	events := newOperator(t, front).run(0, ": its machine is gone", "history", "show", "--since", "1h")
	for _, event := range []string{"instance-health querier querier-1", "forget querier querier-1 - by ",
		"instance-gone querier querier-1"} {
		if strings.Count(strings.Join(strings.Fields(events), " "), event) != 1 {
			t.Errorf("want %q once in\n%s", event, events)
		}
	}
}

// The guard drains an instance step by step, and not through a plan as the commands do.
func TestJournalExplainsTheDrainOfAScaleDown(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	_, front := unevenCluster(t, 1, "", "")
	cl, err := client.New(client.Config{Seeds: []string{front.addr("gossip")}, Label: labelOf(t)})
	must(t, err)
	until(t, "the ingester is drained", func() error {
		views, err := cl.Views(t.Context())
		if err != nil {
			return err
		}
		planned := views[0].PlanHandovers("ingester-1", true)
		if len(planned) != 1 {
			return fmt.Errorf("got the handovers %v, want one", planned)
		}
		h := planned[0]
		if err := cl.DrainHandover(t.Context(), views, &h, planned); err != nil || h.Stage == model.HandoverDrained {
			return err
		}
		return fmt.Errorf("it waits: %s", h.Waits)
	})
	const reason = ": ingester-1 is being removed in a scale-down"
	if events := newOperator(t, front).run(0, reason, "history", "show"); strings.Count(events, reason) != 1 {
		t.Errorf("want the drain once in\n%s", events)
	}
}

func TestJournalHasLeasesRolloutsAndLimits(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	c := newClusterWithTimeout(t, "8s")
	front := c.add("query-frontend,querier", "front", "a")
	c.add("querier", "querier-1", "b")
	o := newOperator(t, front)
	o.await("2 ACTIVE", "history", "replay")
	o.run(0, "", "can-stop", "querier-1", "--wait", "1m", "--hold", "1m", "--holder", "job-17", "--reason", "new kernel")
	o.run(0, "", "can-stop", "querier-1", "--hold", "2m", "--holder", "job-17", "--renew")
	o.run(0, "", "can-stop", "querier-1", "--release", "--holder", "job-17")
	o.run(1, "", "rollout", "querier", "--zone", "b", "--run", "false", "--stable-for", "1s", "--holder", "job-18")
	o.run(0, "", "tenants", "limit", "single-tenant", "rate_limit_bytes=1000000", "--reason", "a flood")
	events := strings.Join(strings.Fields(o.run(0, "", "history", "show", "--operations")), " ")
	for _, event := range []string{" lease - querier-1 - by job-17: new kernel", "release-lease - querier-1 - by job-17",
		"rollout querier - - by job-18", "rollout-failed querier - - by job-18", ": a flood ("} {
		if strings.Count(events, event) != 1 {
			t.Errorf("want %q once in\n%s", event, events)
		}
	}
}
