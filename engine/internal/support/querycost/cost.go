// Package querycost counts the requests to object storage that one query causes.
//
// The frontend and the server of each job call [Begin]; the scheduler adds to the [Counter] of
// the context, and also uses it to tell queries apart.
package querycost

import (
	"context"
	"sync"
	"time"
)

// Cost is an amount of work of object storage.
type Cost struct {
	Requests int64
	Bytes    int64
	Latency  time.Duration // sum of the times to the first byte; requests overlap
}

// Counter adds up costs. It is safe for concurrent use. A nil Counter counts nothing.
type Counter struct {
	mu  sync.Mutex
	sum Cost
}

type counterKey struct{}

// Begin returns a context with a new counter.
func Begin(ctx context.Context) (context.Context, *Counter) {
	c := new(Counter)
	return context.WithValue(ctx, counterKey{}, c), c
}

// From returns the counter of ctx, or nil.
func From(ctx context.Context) *Counter {
	c, _ := ctx.Value(counterKey{}).(*Counter)
	return c
}

// Add counts a cost.
func (c *Counter) Add(more Cost) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sum.Requests += more.Requests
	c.sum.Bytes += more.Bytes
	c.sum.Latency += more.Latency
}

// Total returns the sum so far.
func (c *Counter) Total() Cost {
	if c == nil {
		return Cost{}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sum
}
