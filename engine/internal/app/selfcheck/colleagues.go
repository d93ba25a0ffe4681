package selfcheck

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Nodes knows the other processes of the cluster.
type Nodes interface {
	// OthersInRing returns the gRPC addresses of the other instances in a ring.
	OthersInRing(ring string) []string
	// OthersInGossip returns the gossip addresses of the other nodes in a ring. With alsoUnplaced, it adds the nodes
	// that are in no ring that this process knows.
	OthersInGossip(ring string, alsoUnplaced bool) []string
	// Describe asks a node for its description, on its gossip port.
	Describe(ctx context.Context, addr string) (ringapi.Node, error)
}

// Peers calls other processes on their gRPC ports.
type Peers interface {
	IsServing(ctx context.Context, addr, service string) bool
}

// askedAtOnce bounds the calls of a process whose check fails, because all others may be calling too.
const askedAtOnce = 4

// colleagues asks the other processes that may serve the same requests. The fault may be on the gRPC port or on the
// gossip port, so it uses both.
type colleagues struct {
	nodes    Nodes
	peers    Peers
	requests ringapi.Requests
	ring     string

	mu     sync.Mutex
	before []address // the ring when the check last passed; a process that is cut off soon forgets the others
	passed address   // the last one whose check has passed; it is asked first
}

type address struct {
	hostPort string
	isGossip bool
}

func (c *colleagues) inRing() (all []address) {
	for _, addr := range c.nodes.OthersInRing(c.ring) {
		all = append(all, address{hostPort: addr})
	}
	return all
}

func (c *colleagues) remember() {
	now := c.inRing()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.before = now
}

// inGossip returns the nodes of the ring. For queries it adds the nodes in no ring, because query-frontends have none.
func (c *colleagues) inGossip() (all []address) {
	for _, addr := range c.nodes.OthersInGossip(c.ring, c.requests == ringapi.RequestsQueries) {
		all = append(all, address{addr, true})
	}
	return all
}

// anyPasses asks a few processes, and others the next time.
func (c *colleagues) anyPasses(ctx context.Context) bool {
	c.mu.Lock()
	all, passed := slices.Concat(c.inRing(), c.before, c.inGossip()), c.passed
	c.mu.Unlock()
	if passed != (address{}) && c.passes(ctx, passed) {
		return true
	}
	rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	all = all[:min(len(all), askedAtOnce)]
	results := make([]bool, len(all))
	var wg sync.WaitGroup
	for i, a := range all {
		wg.Go(func() { results[i] = c.passes(ctx, a) })
	}
	wg.Wait()
	at := slices.Index(results, true)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.passed = address{}
	if at >= 0 {
		c.passed = all[at]
	}
	return at >= 0
}

func (c *colleagues) passes(ctx context.Context, a address) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	if !a.isGossip {
		return c.peers.IsServing(ctx, a.hostPort, healthService(c.requests))
	}
	n, err := c.nodes.Describe(ctx, a.hostPort)
	return err == nil && n.NotReady == "" &&
		slices.Contains(n.Checks, ringapi.Check{Requests: c.requests, State: ringapi.CheckPasses})
}
