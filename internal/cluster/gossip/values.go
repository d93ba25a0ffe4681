package gossip

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	casTries = 10
	casPause = time.Second // timestamps have whole seconds: other nodes ignore a second change within one
)

// Get returns a copy of the value of key without tombstones, or nil.
func (c *Cluster) Get(key string) Value {
	v, _ := c.get(key)
	return v
}

func (c *Cluster) get(key string) (Value, uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.store.Get(key)
}

// Keys returns the keys with the prefix, sorted.
func (c *Cluster) Keys(prefix string) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.store.Keys(prefix)
}

// CAS replaces the value of key with the result of f, which receives a copy without tombstones, or nil for a missing
// key, and returns nil for "no change". Entries that f removes become tombstones. CAS calls f again when the value
// changed in the meantime, and, if f returned retry, one second later when the update contained nothing new or f
// failed.
func (c *Cluster) CAS(ctx context.Context, key, codec string, f func(in Value) (out Value, retry bool, err error)) error {
	var last error
	for try := range casTries {
		if try > 0 && !errors.Is(last, ErrVersion) {
			if err := clock.Sleep(ctx, casPause); err != nil {
				return errors.Join(last, err)
			}
		}
		c.metrics.casAttempts.Inc()
		in, version := c.get(key)
		out, retry, err := f(in)
		if err == nil && out == nil {
			c.metrics.casSuccesses.Inc()
			return nil
		}
		if err == nil {
			err = c.put(key, codec, version, out)
		}
		if err == nil {
			c.metrics.casSuccesses.Inc()
			return nil
		}
		last = err
		if !retry && !errors.Is(err, ErrVersion) {
			break
		}
	}
	c.metrics.casFailures.Inc()
	return fmt.Errorf("gossip: compare-and-swap: %w", last)
}

func (c *Cluster) put(key, codec string, version uint64, v Value) error {
	c.mu.Lock()
	change, err := c.store.CAS(key, codec, version, v, time.Now())
	c.mu.Unlock()
	if err != nil {
		return err
	}
	c.broadcast(change, true, false)
	return nil
}

// Merge merges one pair as if this node had received it, and forwards the changes. It serves explicit repairs;
// regular updates use CAS.
func (c *Cluster) Merge(p wire.Pair) error { return c.receive(p) }

// Admin is the content of the /memberlist page.
type Admin struct {
	Now         time.Time
	Self        string
	HealthScore int // 0 is healthy
	Members     []wire.Node
	Keys        []KeyInfo
	Queued      int // changes not sent yet
	QueuedBytes int
	History     bool      // messages are kept
	Sent        []Message // local changes, oldest first
	Received    []Message // oldest first
}

// Admin returns the state of this node.
func (c *Cluster) Admin() Admin {
	a := Admin{Now: time.Now(), Self: c.name, HealthScore: c.ml.GetHealthScore(), Members: c.Members(), Keys: c.info()}
	a.Queued, _, a.QueuedBytes = c.queue.size()
	if c.sent != nil {
		a.History, a.Sent, a.Received = true, c.sent.all(), c.received.all()
	}
	return a
}

// ClearHistory drops the kept messages.
func (c *Cluster) ClearHistory() {
	if c.sent != nil {
		c.sent.clear()
		c.received.clear()
	}
}

func (c *Cluster) info() []KeyInfo {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.store.Info()
}

// Raw returns one key as sent to other nodes, with its tombstones.
func (c *Cluster) Raw(key string) (wire.Pair, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.store.Pair(key)
}

// Pairs returns all keys as sent to other nodes, with their tombstones, sorted. The value bytes must not be changed.
func (c *Cluster) Pairs() []wire.Pair {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.store.Pairs()
}
