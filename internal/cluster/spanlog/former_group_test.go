package spanlog

import (
	"fmt"
	"testing"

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

func TestANewGroupContinuesAtTheOffsetsOfTheFormer(t *testing.T) {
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

	old.stop()
	write(t, p, 0, "a", "between")
	upgraded := joinGroup(t, p, "upgraded", "other", "former")
	upgraded.awaitRecord(t, "between")
	if upgraded.timesRead("before") > 0 {
		t.Error("both groups have read a record")
	}
}
