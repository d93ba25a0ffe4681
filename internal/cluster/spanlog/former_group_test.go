package spanlog

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/ringctl/ringctl/internal/testing/await"
)

func (m *member) awaitRecord(t *testing.T, value string) {
	t.Helper()
	await.Until(t, m.name+" reads "+value, func() error {
		if m.timesRead(value) == 0 {
			return fmt.Errorf("%s has not read it", m.name)
		}
		return nil
	})
}

func (m *member) timesRead(value string) int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.read[value]
}

func TestARollingUpgradeToANewGroupReadsEachRecordOnce(t *testing.T) {
	c := newCluster(t)
	c.bucket.Blocks.Store(true)
	earlier := c.tool()
	must(t, earlier.createTopic(t.Context(), 3))
	must(t, earlier.commit(t.Context(), BuilderGroup, 0, 0, []Boundary{{0, 100}}))
	p := c.start()
	old := joinGroup(t, p, "old", "former", "")
	write(t, p, 0, "a", "before")
	old.awaitRecord(t, "before")
	must(t, old.Commit(t.Context(), map[int32]int64{0: 1}))

	waiting, err := p.Join(GroupConfig{Group: "new", Former: "former", Member: "waiting", Since: time.Now()})
	must(t, err)
	must(t, waiting.checkFormer(t.Context()))
	if waiting.isActive() {
		t.Error("a new member takes partitions beside an old one")
	}
	waiting.Close()

	upgraded := joinGroup(t, p, "upgraded", "other", "former")
	write(t, p, 0, "a", "during")
	old.awaitRecord(t, "during")
	must(t, old.Commit(t.Context(), map[int32]int64{0: 2}))
	old.stop()
	write(t, p, 0, "a", "between")
	_, err = p.admin.LeaveGroup(t.Context(), kadm.LeaveGroup("former").InstanceIDs("old")) // spares the timeout
	must(t, err)
	upgraded.awaitRecord(t, "between")
	if n := upgraded.timesRead("before") + upgraded.timesRead("during"); n > 0 {
		t.Errorf("both members have read %d records", n)
	}
}
