package spanlog

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/testing/await"
)

// member reads partitions and commits an offset when another member takes over.
type member struct {
	*Group
	name   string
	active atomic.Bool
	stop   func()

	mu   sync.Mutex
	next map[int32]int64
	read map[string]int // values and how often they were read
}

func join(t *testing.T, c *Client, name string) *member { return joinGroup(t, c, name, t.Name(), "") }

func joinGroup(t *testing.T, c *Client, name, group, former string) *member {
	m := &member{name: name, next: map[int32]int64{}, read: map[string]int{}}
	m.active.Store(true)
	g, err := c.Join(GroupConfig{Group: group, Former: former, Member: name, Since: time.Now().Add(-time.Hour),
		Active: m.active.Load,
		Assigned: func(ends map[int32]int64) {
			if len(ends) == 0 {
				t.Errorf("%s: partitions without ends", name)
			}
		},
		Release: func(partitions []int32, commit func(map[int32]int64)) {
			m.mu.Lock()
			defer m.mu.Unlock()
			out := map[int32]int64{}
			for _, p := range partitions {
				if next, ok := m.next[p]; ok {
					out[p] = next
				}
				delete(m.next, p)
			}
			commit(out)
		}})
	if err != nil {
		t.Fatal(err)
	}
	m.Group = g
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			entries, err := g.Poll(ctx)
			if err != nil {
				t.Logf("%s: %v", name, err)
			}
			m.mu.Lock()
			for _, e := range entries {
				m.read[string(e.Value)]++
				m.next[e.Section.Partition] = e.Offset + 1
			}
			m.mu.Unlock()
		}
	})
	m.stop = sync.OnceFunc(func() { stop(); running.Wait(); g.Close() })
	t.Cleanup(m.stop)
	return m
}

func (m *member) partitions() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.next)
}

// TestGroupSharesPartitions lets two members share the partitions of a topic. One of them gives its partitions up and takes
// some again. Each record is read once.
func TestGroupSharesPartitions(t *testing.T) {
	c := open(t, broker(t))
	written := 0
	everywhere := func() {
		for p := range int32(4) {
			write(t, c, p, "a", fmt.Sprint(written))
			written++
		}
	}
	a, b := join(t, c, "a"), join(t, c, "b")
	reach := func(what string, ok func() bool) {
		t.Helper()
		for deadline := time.Now().Add(2 * time.Minute); !ok(); {
			if time.Now().After(deadline) {
				t.Fatalf("not reached: %s; a has %d partitions, b %d", what, a.partitions(), b.partitions())
			}
			everywhere() // members know their partitions by the records
		}
	}
	reach("both read", func() bool { return a.partitions() == 2 && b.partitions() == 2 })
	l, err := c.Describe(t.Context(), func(int32) []ringapi.LogConsumer { return nil }, t.Name(), time.Now())
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range l.Partitions {
		if len(p.Consumers) != 1 || p.Consumers[0].Instance != "a" && p.Consumers[0].Instance != "b" {
			t.Errorf("consumers of partition %d: %+v", p.ID, p.Consumers)
		}
	}
	b.active.Store(false)
	reach("b has given its partitions up", func() bool { return a.partitions() == 4 && b.partitions() == 0 })
	b.active.Store(true)
	reach("both read again", func() bool { return a.partitions() == 2 && b.partitions() == 2 })
	count := func(i int) int {
		a.mu.Lock()
		defer a.mu.Unlock()
		b.mu.Lock()
		defer b.mu.Unlock()
		return a.read[fmt.Sprint(i)] + b.read[fmt.Sprint(i)]
	}
	for i := range written {
		await.Until(t, fmt.Sprintf("record %d of %d is read", i, written), func() error {
			if count(i) == 0 {
				return errors.New("not yet")
			}
			return nil
		})
		if n := count(i); n > 1 {
			t.Errorf("record %d was read %d times", i, n)
		}
	}
}
