package trials

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/testing/await"
)

var (
	clusters = flag.Int("clusters", 2, "number of random clusters")
	trials   = flag.Int("trials", 5, "number of trials in each cluster")
	seed     = flag.Uint64("seed", 1, "seed of the first cluster; a failure names the seed that reproduces it")
)

// counts adds up the results of trials.
type counts struct {
	mu                            sync.Mutex
	yes, wrongYes, no, needlessNo int
}

func (c *counts) add(yes, works bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case yes && works:
		c.yes++
	case yes:
		c.yes++
		c.wrongYes++
	case works:
		c.no++
		c.needlessNo++
	default:
		c.no++
	}
}

// TestCanStop injects faults, asks whether random instances can stop, stops them, and writes and queries through every
// remaining node. If the answer was yes, that must work.
func TestCanStop(t *testing.T) {
	if testing.Short() {
		*clusters, *trials = 1, 3
	}
	totals := map[bool]*counts{false: {}, true: {}}
	t.Cleanup(func() {
		for hidden, total := range totals {
			t.Logf("hidden facts %t: %d trials: %d yes (%d wrong), %d no (%d needless)",
				hidden, total.yes+total.no, total.yes, total.wrongYes, total.no, total.needlessNo)
		}
	})
	for i := range *clusters {
		s := *seed + uint64(i)
		t.Run(fmt.Sprintf("seed-%d", s), func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, rand.New(rand.NewPCG(s, 0)))
			t.Logf("%d nodes, %+v", len(c.nodes), c.settings)
			await.Until(t, "writes and queries through every node", func() error { return c.use([]uint32{1}, patience) })
			if c.Product == "tempo" && c.strategy() != ring.IgnoreUnhealthy {
				c.early = c.randomKeys(40)
				await.Until(t, "the early keys", func() error { return request(c.nodes[0].dataAddr(), "write-quorum"+joinKeys(c.early), patience) })
			}
			for n := range *trials {
				c.trial(n, totals[c.Hidden])
			}
		})
	}
}

const (
	// patience bounds a write or query that must succeed. It covers a request between nodes that times out.
	patience = 2 * requestTimeout
	// impatience bounds those that may fail. On a busy machine it may take an answer "no" for right that is needless.
	impatience = 3 * time.Second
)

// use writes keys, and queries them and stored ones, through every running node. It returns the first error.
func (c *cluster) use(keys []uint32, timeout time.Duration, stored ...uint32) error {
	for _, p := range c.entries() {
		for _, req := range []string{"write" + joinKeys(keys), "query" + joinKeys(slices.Concat(keys, stored))} {
			if err := request(p.dataAddr(), req, timeout); err != nil {
				text := err.Error()
				return fmt.Errorf("%s through %s: %s", req[:5], p.Name, text[:min(len(text), 600)])
			}
		}
	}
	return nil
}

func (c *cluster) randomKeys(n int) []uint32 {
	keys := make([]uint32, n)
	for i := range keys {
		keys[i] = c.rng.Uint32()
	}
	return keys
}

func (c *cluster) trial(n int, total *counts) {
	faults := []fault{killed, killed, paused, dropped, unready, unready, joining, left}
	broken := c.pick([]int{0, 0, 0, 1, 1, 2}[c.rng.IntN(6)], nil)
	for _, p := range c.nodes {
		f := running
		if slices.Contains(broken, p) {
			f = faults[c.rng.IntN(len(faults))]
		}
		c.inject(p, f)
	}
	// Clients continue for a random time, in which nodes detect some of the faults.
	pace := time.Tick(300 * time.Millisecond)
	for end := time.Now().Add(time.Duration(c.rng.IntN(3000)) * time.Millisecond); time.Now().Before(end); <-pace {
		_ = c.use([]uint32{1}, 100*time.Millisecond)
	}
	stop := c.pick([]int{1, 1, 2}[c.rng.IntN(3)], broken)
	keys := c.randomKeys(3)
	var stored []uint32
	if c.use(keys, impatience, c.early...) == nil && c.strategy() != ring.IgnoreUnhealthy { // otherwise a key may have a single copy
		stored = slices.Concat(keys, c.early)
	}
	allowed, why := c.decide(stop)
	yes := len(allowed) > 0
	if yes {
		stop = allowed
	}
	state := c.String()
	c.stopAll(stop, func(p *process) bool {
		if yes {
			return c.rng.IntN(2) == 0
		}
		named, _, found := strings.Cut(why, " LEAVING or JOINING") // a no is tested with the kind of stop that it names
		return found && strings.Contains(named[strings.LastIndex(named, " with "):], p.Name)
	})
	fresh := c.randomKeys(40)
	failure := errors.New("no node is left")
	switch {
	case len(c.entries()) == 0:
	case yes:
		// A node may take the heartbeats of a busy machine for old; a lost quorum does not return.
		for end := time.Now().Add(time.Minute); failure != nil && time.Now().Before(end); {
			failure = c.use(fresh, patience, stored...)
		}
	default:
		failure = c.use(fresh, impatience, stored...)
	}
	total.add(yes, failure == nil)
	c.t.Logf("trial %d: stop %s: %v, works without: %v", n, names(stop), yes, failure == nil)
	switch {
	case yes && failure != nil:
		c.t.Errorf("trial %d: wrong yes for %s in %s: %v", n, names(stop), state, failure)
	case !yes && failure == nil:
		c.t.Logf("trial %d: needless no for %s in %s: %s", n, names(stop), state, why)
	}
}

// stopAll lets joining instances become ACTIVE, and ends processes.
func (c *cluster) stopAll(stop []*process, gracefully func(*process) bool) {
	for _, p := range c.nodes {
		if p.fault == joining {
			c.send(p, string(unready))
			p.fault = unready
			c.awaitState(p, ring.Active)
		}
	}
	var leaving []*process
	for _, p := range stop {
		switch {
		case p.fault == killed:
		case (p.fault == running || p.fault == unready) && gracefully(p):
			c.end(p, syscall.SIGTERM)
			leaving = append(leaving, p)
		default:
			c.end(p, syscall.SIGKILL)
		}
	}
	for _, p := range leaving {
		c.awaitState(p, ring.Leaving)
	}
}

// pick draws n processes. Half of the time they are in the zone of the first of near: instances of one zone may fail together,
// so that the answer can be yes.
func (c *cluster) pick(n int, near []*process) []*process {
	var out []*process
	sameZone := c.rng.IntN(2) == 0
	for _, i := range c.rng.Perm(len(c.nodes)) {
		p := c.nodes[i]
		if all := append(slices.Clone(near), out...); len(out) < n && (!sameZone || len(all) == 0 || p.Zone == all[0].Zone) {
			out = append(out, p)
		}
	}
	return out
}

func names(ps []*process) string {
	out := make([]string, len(ps))
	for i, p := range ps {
		out[i] = p.Name
	}
	return strings.Join(out, ",")
}

// String describes the state of all processes.
func (c *cluster) String() string {
	var out []string
	for _, p := range c.nodes {
		if p.fault != running {
			out = append(out, p.Name+" "+string(p.fault))
		}
	}
	return fmt.Sprintf("%d nodes, %+v, %v", len(c.nodes), c.settings, out)
}

// connect returns a client that knows one running process and the HTTP ports in use, and nothing else. If the cluster
// hides its settings, the client is told some of them.
func (c *cluster) connect(overHTTP bool) *client.Client {
	entry := oneOf(c.rng, c.entries()...)
	cfg := client.Config{Seeds: []string{entry.gossipAddr()}, Label: "trial", Timeout: 2 * time.Second}
	if overHTTP {
		cfg.Seeds, cfg.HTTP = nil, []string{fmt.Sprintf("http://127.0.0.1:%d", entry.HTTPPort)}
	}
	if overHTTP || c.Product == "tempo" {
		cfg.LeaseStore = c.leaseStore
	}
	for _, p := range c.nodes {
		cfg.HTTPPorts = append(cfg.HTTPPorts, p.HTTPPort)
	}
	if c.Hidden {
		cfg.ReplicationFactor, cfg.ZoneAware = oneOf(c.rng, 0, c.ReplicationFactor), oneOf(c.rng, nil, &c.ZoneAware)
		cfg.ExtendWrites = oneOf(c.rng, nil, new(!c.Unextended))
		cfg.AssumeReady = !slices.ContainsFunc(c.nodes, func(p *process) bool { return p.fault == unready || p.fault == joining })
	}
	cl, err := client.New(cfg)
	if err != nil {
		c.t.Fatal(err)
	}
	return cl
}

// decide returns the processes that may stop, or else the reasons. Two processes are sometimes requested by two callers at
// once, each with a lease.
func (c *cluster) decide(stop []*process) (allowed []*process, why string) {
	overHTTP := c.rng.IntN(3) == 0
	if len(stop) == 2 && c.rng.IntN(2) == 0 {
		return c.race(stop, overHTTP)
	}
	res, _, err := c.connect(overHTTP).CanStop(c.t.Context(), model.StopRequest{IDs: strings.Split(names(stop), ",")})
	switch {
	case err != nil:
		return nil, err.Error()
	case !res.OK:
		return nil, fmt.Sprintf("HTTP %t: %v", overHTTP, res.Reasons)
	}
	return stop, ""
}

// race requests a lease for each process at the same time.
func (c *cluster) race(stop []*process, overHTTP bool) (allowed []*process, why string) {
	holds, errs := make([]*client.Hold, len(stop)), make([]error, len(stop))
	reasons := make([][]model.StopReason, len(stop))
	var wg sync.WaitGroup
	for i, p := range stop {
		cl := c.connect(overHTTP)
		wg.Go(func() {
			var res *model.StopResult
			res, holds[i], errs[i] = cl.HoldStop(c.t.Context(), model.StopRequest{IDs: []string{p.Name}}, client.LeaseRequest{Duration: time.Minute})
			if res != nil {
				reasons[i] = res.Reasons
			}
		})
	}
	wg.Wait()
	for i, h := range holds {
		if h != nil {
			allowed, errs[i] = append(allowed, stop[i]), h.Release(c.t.Context())
		}
	}
	return allowed, fmt.Sprintf("two callers: %v, %v", reasons, errs)
}
