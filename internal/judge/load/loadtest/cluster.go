// Package loadtest simulates the metrics of a tempod cluster under steady load. It routes single keys as a distributor
// does, so it shares no arithmetic with package load.
package loadtest

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/judge/load"
)

// Tenant sends Rate spans per second in many traces, and Hot in a single one. Its rate limit refuses Refused more.
// A span has 100 bytes, and each span per second keeps one trace live.
type Tenant struct {
	ID                              string
	Rate, Hot, Refused, Shard, Live int // Live is max_global_traces_per_user
}

// Cluster has ingesters named ingester-N, of which the first three are also distributors. Call [Cluster.Snapshot]
// after a change of its fields.
type Cluster struct {
	Ring    *ring.Desc
	Tenants []Tenant
	// Silent ingesters serve no metrics, and Old ones none about load. Busy ones take twice their spans.
	Silent, Old, Busy []string
	// Sticky sends all to the first distributor.
	Sticky bool
	// Started is when all counters were zero.
	Started time.Time

	random *rand.Rand
	rates  map[string][]float32 // by instance and tenant
}

// New returns a cluster without ingesters.
func New(seed uint64) *Cluster {
	return &Cluster{Ring: ring.NewDesc(), random: rand.New(rand.NewPCG(seed, 0)), Started: time.Now().Add(-time.Hour)}
}

// Add adds ingesters with random tokens. The cluster is zone-aware if they have zones.
func (c *Cluster) Add(n, tokens int, zone string) {
	for range n {
		id := fmt.Sprint("ingester-", len(c.Ring.Instances))
		c.Ring.Instances[id] = ring.Instance{ID: id, Addr: id + ":9095", Zone: zone, State: ring.Active,
			Tokens: ring.RandomTokens(tokens, nil, c.random)}
	}
}

var distributors = []string{"ingester-0", "ingester-1", "ingester-2"}

// Snapshot routes the traffic, and returns the view of a node.
func (c *Cluster) Snapshot() *model.Snapshot {
	const key = "collectors/ring"
	probes, view := &model.Probes{}, &ringapi.IngesterView{ShardSizes: map[string]int{}}
	var admission ringapi.Admission
	for _, t := range c.Tenants {
		if t.ID == model.OtherTenants {
			view.ShardSize = t.Shard
			continue
		}
		view.ShardSizes[t.ID] = t.Shard
		admission.Add(t.ID, float64(t.Refused)/float64(max(t.Rate+t.Hot+t.Refused, 1)))
	}
	c.rates = map[string][]float32{}
	for _, id := range c.Ring.EntryNames() {
		i := c.Ring.Instances[id]
		i.Timestamp = time.Now().Unix()
		c.Ring.Instances[id], c.rates[id] = i, make([]float32, len(c.Tenants))
		p := &model.Process{Name: id, URL: "/" + id, Product: "tempod", Roles: []string{"ingester"},
			Instances: []string{id}, Report: &ringapi.Node{Ingesters: view}}
		if slices.Contains(distributors, id) {
			p.Roles, p.Admission = []string{"all"}, &admission
			p.Report.Checks = []ringapi.Check{{Requests: ringapi.RequestsWrites, State: ringapi.CheckPasses},
				{Requests: ringapi.RequestsQueries, State: ringapi.CheckPasses}}
		}
		probes.Processes = append(probes.Processes, p)
	}
	zoneAware := c.Ring.Instances[distributors[0]].Zone != ""
	c.route(ring.New(c.Ring, ring.Config{ReplicationFactor: 3, ZoneAwareness: zoneAware}))
	return model.Build(&gossip.View{From: distributors[0], At: time.Now(), Pairs: []wire.Pair{{Key: key}}},
		model.Options{Mode: model.Observe, Probes: probes, ReplicationFactor: 3, ZoneAware: &zoneAware,
			HeartbeatTimeout: time.Minute, Values: map[string]model.Value{key: {Ring: c.Ring.Clone()}}})
}

func (c *Cluster) route(r *ring.Ring) {
	const keys = 4000
	now, room := time.Now(), make([]*ring.Instance, 0, 3)
	for n, t := range c.Tenants {
		shard := r.ShuffleShard(t.ID, t.Shard)
		send := func(rate float32) {
			replicas, _ := shard.Get(c.random.Uint32(), ring.Write, now, room) // without a quorum, nothing is stored
			for _, i := range replicas.Instances {
				c.rates[i.ID][n] += rate
			}
		}
		for range keys {
			send(float32(t.Rate) / keys)
		}
		send(float32(t.Hot))
		for _, id := range c.Busy {
			c.rates[id][n] *= 2
		}
	}
}

// Meter returns a new meter for the cluster.
func (c *Cluster) Meter() *load.Meter {
	open := func(_ context.Context, url string) (io.ReadCloser, error) {
		var page strings.Builder
		err := c.WriteMetrics(&page, url)
		return io.NopCloser(strings.NewReader(page.String())), err
	}
	return &load.Meter{Open: open, Overrides: func(context.Context, *model.Probes) *model.Overrides {
		o := &model.Overrides{Tenants: map[string]model.ServerConfig{}}
		for _, t := range c.Tenants {
			limits := map[string]any{"max_traces_per_user": 10_000, "max_global_traces_per_user": t.Live}
			if t.Refused > 0 {
				limits["rate_strategy"], limits["rate_limit_bytes"] = "global", max(100*t.Rate, 3)
			}
			o.Tenants[t.ID] = model.ServerConfig{"ingestion": limits}
		}
		return o
	}}
}

// WriteMetrics writes the page at a path such as /ingester-0/metrics.
func (c *Cluster) WriteMetrics(to io.Writer, path string) error {
	id, w, seconds := strings.Split(path, "/")[1], bufio.NewWriterSize(to, 32<<10), time.Since(c.Started).Seconds()
	if slices.Contains(c.Silent, id) {
		return errors.New("connection refused")
	}
	byTenant := func(start string, value func(t *Tenant, taken float64) float64) {
		for n := range c.Tenants {
			if v := value(&c.Tenants[n], float64(c.rates[id][n])); v > 0 {
				line := append(append(append(w.AvailableBuffer(), start...), `tenant="`...), c.Tenants[n].ID...)
				_, _ = w.Write(append(strconv.AppendInt(append(line, `"} `...), int64(v), 10), '\n')) // Flush reports it
			}
		}
	}
	fmt.Fprintln(w, "process_start_time_seconds", c.Started.Unix())
	if !slices.Contains(c.Old, id) {
		const of = `{component="ingester",`
		fmt.Fprintln(w, "tempod_recent_limit_bytes"+of+`limit="max_bytes"} 1e9`)
		byTenant("tempod_recent_received_spans_total"+of, func(_ *Tenant, v float64) float64 { return v * seconds })
		byTenant("tempod_recent_live_traces"+of, func(_ *Tenant, v float64) float64 { return v })
		byTenant("tempod_recent_tenant_unsealed_bytes"+of, func(_ *Tenant, v float64) float64 { return v * 1000 })
	}
	if n := slices.Index(distributors, id); n == 0 || (n > 0 && !c.Sticky) {
		if !c.Sticky {
			seconds /= 3
		}
		count := func(start string, rate func(*Tenant) int) {
			byTenant(start, func(t *Tenant, _ float64) float64 { return float64(rate(t)) * seconds })
		}
		count("tempo_distributor_spans_received_total{", func(t *Tenant) int { return t.Rate + t.Hot })
		count("tempo_distributor_bytes_received_total{", func(t *Tenant) int { return 100 * (t.Rate + t.Hot + t.Refused) })
		count(`tempo_discarded_spans_total{reason="rate_limited",`, func(t *Tenant) int { return t.Refused })
		byTenant("tempodb_backend_bytes_total{", func(t *Tenant, _ float64) float64 { return 1e6 * float64(t.Rate) })
	}
	return w.Flush()
}

// Large returns 300 ingesters in three zones, and 2,000 tenants of very different sizes with one shard size.
func Large(shard int) *Cluster {
	c := New(1)
	for _, zone := range []string{"a", "b", "c"} {
		c.Add(100, 128, zone)
	}
	for n := range 2000 {
		c.Tenants = append(c.Tenants, Tenant{ID: fmt.Sprint("tenant-", n), Rate: 100 + 50_000/(n+1), Shard: shard})
	}
	return c
}
