package demo

import (
	"context"
	"math/rand/v2"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// The noisy tenant sends 80 traces a second to a shard of three ingesters. A trace is live for five seconds, so they
// are near the limit, and far from it with a shard of nine.
const (
	tenantNoisy    = "noisy"
	noisyOverrides = "  noisy:\n    ingestion:\n      tenant_shard_size: 3\n      max_traces_per_user: 460\n"
	noiseInterval  = 250 * time.Millisecond
	noiseTraces    = 20
)

// ToggleNoise starts or stops the traffic of a tenant that is too large for its shard, and returns what it has done.
func (c *Cluster) ToggleNoise() string {
	if c.traffic.noisy.CompareAndSwap(false, true) {
		return "the tenant noisy is sending; its limits are in " + c.OverridesFile()
	}
	c.traffic.noisy.Store(false)
	return "the tenant noisy has stopped"
}

// OverridesFile returns the path of the limits of the tenants. The processes follow its changes.
func (c *Cluster) OverridesFile() string { return filepath.Join(c.nodes.dir, "overrides.yaml") }

// runNoise sends the traces of the noisy tenant while it is on, until the context ends.
func (t *traffic) runNoise(ctx context.Context, seed uint64) {
	own := &traffic{url: t.url, random: rand.New(rand.NewPCG(seed, 2)), release: t.release}
	tick := time.NewTicker(noiseInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if !t.noisy.Load() {
			continue
		}
		var b trace.Builder
		for range noiseTraces {
			own.addTrace(&b, time.Now().Add(-2*time.Second))
		}
		_ = own.send(ctx, sentTrace{tenant: tenantNoisy}, b.Append(nil)) // ringctl tenants shows what is refused
	}
}
