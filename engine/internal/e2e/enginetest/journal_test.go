package enginetest

import (
	"strings"
	"testing"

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
