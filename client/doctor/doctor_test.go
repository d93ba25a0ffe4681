package doctor_test

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

var now = time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)

// cluster is a healthy cluster that each case breaks in one way.
type cluster struct {
	ingesters  *ring.Desc
	liveStores *ring.Desc
	partitions *partition.Desc
	nodes      []wire.Node
	pairs      []wire.Pair // further ones
	label      string
	deleted    bool
	options    model.Options
}

func healthy(t *testing.T) *cluster {
	c := &cluster{label: "test", ingesters: clienttest.Ring("ingester", 6, 64, now, "a", "b", "c"), liveStores: clienttest.Ring("live-store", 4, 0, now, "a", "b")}
	var err error
	c.partitions, err = clienttest.Partitions(2, now, []string{"live-store-0", "live-store-1"}, []string{"live-store-2", "live-store-3"})
	if err != nil {
		t.Fatal(err)
	}
	for n := range 6 {
		c.nodes = append(c.nodes, wire.Node{Name: fmt.Sprintf("ingester-%d", n), Addr: fmt.Sprintf("10.0.0.%d:7946", n+1)})
	}
	for n := range 4 {
		c.nodes = append(c.nodes, wire.Node{Name: fmt.Sprintf("live-store-%d", n), Addr: fmt.Sprintf("10.0.1.%d:7946", n+1)})
	}
	return c
}

func (c *cluster) snapshot(from string) *model.Snapshot {
	v := &gossip.View{From: from, At: now, Nodes: c.nodes, Pairs: append([]wire.Pair{
		{Key: "collectors/ring", Codec: ring.Codec, Value: ring.EncodeValue(c.ingesters), Deleted: c.deleted},
		{Key: "collectors/live-store", Codec: ring.Codec, Value: ring.EncodeValue(c.liveStores)},
	}, c.pairs...)}
	if c.partitions != nil {
		value := partition.EncodeValue(c.partitions)
		v.Pairs = append(v.Pairs, wire.Pair{Key: "collectors/livestore-partitions", Codec: partition.Codec, Value: value})
	}
	o := c.options
	o.Label, o.Mode = c.label, model.Observe
	return model.Build(v, o)
}

// report lets each node describe itself as a process of a product with all components.
func (c *cluster) report(product string, edit func(*model.Process)) {
	c.options.Probes = &model.Probes{}
	for _, n := range c.nodes {
		p := &model.Process{Name: n.Name, Node: n.Addr, Product: product, Roles: []string{"all"}, Instances: []string{n.Name}}
		edit(p)
		c.options.Probes.Processes = append(c.options.Probes.Processes, p)
	}
}

func (c *cluster) edit(id string, f func(*ring.Instance)) { clienttest.Edit(c.ingesters, id, f) }

func (c *cluster) partition(id int32, f func(*partition.Partition)) {
	p := c.partitions.Partitions[id]
	f(&p)
	c.partitions.Partitions[id] = p
}

// cases has one line for each rule: what breaks, and the subject that is named.
var cases = map[string]struct {
	subject string
	break_  func(*cluster)
}{
	"write-quorum-lost": {"", func(c *cluster) {
		for _, id := range []string{"ingester-0", "ingester-1"} {
			c.edit(id, clienttest.HeartbeatAge(now, time.Hour))
		}
	}},
	"read-quorum-lost": {"", func(c *cluster) {
		for _, id := range []string{"ingester-0", "ingester-1"} {
			c.edit(id, clienttest.HeartbeatAge(now, time.Hour))
		}
	}},
	"elected-failed": {"", func(c *cluster) {
		d := clienttest.Ring("scheduler", 1, 1, now)
		c.pairs = append(c.pairs, wire.Pair{Key: "collectors/scheduler", Codec: ring.Codec,
			Value: ring.EncodeValue(clienttest.Edit(d, "scheduler-0", clienttest.HeartbeatAge(now, time.Hour)))})
	}},
	"unhealthy-member": {"ingester-3", func(c *cluster) { c.edit("ingester-3", clienttest.HeartbeatAge(now, time.Hour)) }},
	"all-unhealthy": {"", func(c *cluster) {
		for id := range c.ingesters.Instances {
			c.edit(id, clienttest.HeartbeatAge(now, time.Hour))
		}
	}},
	"empty-ring": {"", func(c *cluster) { clear(c.ingesters.Instances) }},
	"zone-restart": {"zone b", func(c *cluster) {
		for _, id := range []string{"ingester-1", "ingester-4"} {
			c.edit(id, clienttest.HeartbeatAge(now, 330*time.Second))
		}
	}},
	"future-heartbeat": {"ingester-3", func(c *cluster) { c.edit("ingester-3", clienttest.HeartbeatAge(now, -48*time.Hour)) }},
	"zero-heartbeat":   {"ingester-3", func(c *cluster) { c.edit("ingester-3", func(i *ring.Instance) { i.Timestamp = 0 }) }},
	"clock-skew": {"", func(c *cluster) {
		for id := range c.ingesters.Instances {
			c.edit(id, clienttest.HeartbeatAge(now, -30*time.Second))
		}
	}},
	"stuck-leaving": {"ingester-3", func(c *cluster) {
		c.edit("ingester-3", func(i *ring.Instance) { i.State, i.Timestamp = ring.Leaving, now.Unix()-3600 })
	}},
	"stuck-joining": {"ingester-3", func(c *cluster) { c.edit("ingester-3", func(i *ring.Instance) { i.State = ring.Joining }) }},
	"no-tokens":     {"ingester-3", func(c *cluster) { c.edit("ingester-3", func(i *ring.Instance) { i.Tokens = nil }) }},
	"token-count":   {"ingester-3", func(c *cluster) { c.edit("ingester-3", func(i *ring.Instance) { i.Tokens = i.Tokens[:50] }) }},
	"duplicate-tokens": {"ingester-2 and ingester-3", func(c *cluster) {
		c.edit("ingester-3", func(i *ring.Instance) { i.Tokens = c.ingesters.Instances["ingester-2"].Tokens })
	}},
	"duplicate-address": {"10.0.0.3:9095", func(c *cluster) { c.edit("ingester-3", func(i *ring.Instance) { i.Addr = "10.0.0.3:9095" }) }},
	"zone-spelling":     {"zone A", func(c *cluster) { c.edit("ingester-3", func(i *ring.Instance) { i.Zone = "A" }) }},
	"wrong-clock": {"ingester-3", func(c *cluster) {
		c.setClocks(map[string]time.Duration{"ingester-3": time.Hour})
	}},
	"many-dead":   {"", func(c *cluster) { c.addDistributors(20) }},
	"mixed-zones": {"", func(c *cluster) { c.edit("ingester-3", func(i *ring.Instance) { i.Zone = "" }) }},
	"zone-imbalance": {"", func(c *cluster) {
		for _, id := range []string{"ingester-1", "ingester-4"} {
			c.edit(id, func(i *ring.Instance) { i.Zone = "a" })
		}
		c.edit("ingester-0", func(i *ring.Instance) { i.Zone = "b" })
		c.options.ReplicationFactor = 2
		c.edit("ingester-2", func(i *ring.Instance) { i.Zone = "a" })
		c.edit("ingester-5", func(i *ring.Instance) { i.Zone = "a" })
	}},
	"too-few-zones": {"", func(c *cluster) {
		yes := true
		c.options.ZoneAware, c.options.ReplicationFactor = &yes, 4
	}},
	"too-few-members": {"", func(c *cluster) { c.options.ReplicationFactor = 7 }},
	"single-copies": {"ingester.lifecycler.ring.replication_factor", func(c *cluster) {
		c.options.Product, c.options.ReplicationFactor, c.options.Probes = "tempo", 2, &model.Probes{}
	}},
	"uneven-ownership": {"", func(c *cluster) { c.edit("ingester-3", func(i *ring.Instance) { i.Tokens = i.Tokens[:4] }) }},
	"old-tombstone": {"ingester-9", func(c *cluster) {
		c.ingesters.Instances["ingester-9"] = ring.Instance{ID: "ingester-9", State: ring.Left, Timestamp: now.Unix() - 3600}
	}},
	"ring-deleted": {"", func(c *cluster) { c.deleted = true }},
	"foreign-keys": {"", func(c *cluster) {
		c.pairs = append(c.pairs, wire.Pair{Key: "collectors/index-gateway", Codec: ring.Codec,
			Value: ring.EncodeValue(clienttest.Ring("loki", 1, 1, now))})
	}},
	"unauthenticated": {"", func(c *cluster) {
		c.options.Config = model.ServerConfig{"tls": map[string]any{"nodes_authenticated": false}}
	}},
	"unlabelled": {"", func(c *cluster) { c.label = "" }},
	"undecodable": {"", func(c *cluster) {
		c.pairs = append(c.pairs, wire.Pair{Key: "collectors/compactor", Codec: ring.Codec, Value: []byte("\xff\xff")})
	}},
	"state-bloat": {"", func(c *cluster) {
		c.pairs = append(c.pairs, wire.Pair{Key: "blob", Codec: "blob", Value: make([]byte, 11<<20)})
	}},
	"gossip-not-alive": {"querier-0", func(c *cluster) {
		c.nodes = append(c.nodes, wire.Node{Name: "querier-0", Addr: "10.0.0.9:7946", State: wire.NodeDead})
	}},
	"unknown-health": {"ingester-4", func(c *cluster) { c.nodes = slices.Delete(c.nodes, 4, 6) }},
	"no-active-partition": {"", func(c *cluster) {
		for id := range int32(2) {
			c.partition(id, func(p *partition.Partition) { p.State = partition.Inactive })
		}
	}},
	"partition-unowned": {"1", func(c *cluster) {
		for _, id := range []string{"live-store-2", "live-store-3"} {
			clienttest.Edit(c.liveStores, id, clienttest.HeartbeatAge(now, time.Hour))
		}
	}},
	"partition-quorum-lost": {"1", func(c *cluster) {
		c.report("tempod", func(p *model.Process) { p.Report = &ringapi.Node{WritePaths: []string{"partitions"}} })
		clienttest.Edit(c.liveStores, "live-store-2", clienttest.HeartbeatAge(now, time.Hour))
	}},
	"writes-failing": {"", func(c *cluster) {
		c.report("tempo", func(p *model.Process) {
			p.Traffic = &ringapi.Traffic{Writes: ringapi.Outcomes{Total: 9, Failed: 3}}
		})
	}},
	"index-stale": {"", func(c *cluster) {
		c.report("tempo", func(p *model.Process) { p.IndexAge = time.Hour })
	}},
	"no-compactor": {"", func(c *cluster) {
		c.report("tempo", func(p *model.Process) {
			p.Roles = []string{"querier"}
			p.Config = model.ServerConfig{"compactor": map[string]any{
				"ring": map[string]any{"kvstore": map[string]any{"store": "memberlist"}}}}
		})
	}},
	"spans-lost": {"ingester-0", func(c *cluster) {
		c.report("tempod", func(*model.Process) {})
		c.options.Probes.Processes[0].Report = &ringapi.Node{LostSpans: "a damaged log has lost spans"}
	}},
	"replicas-absent": {"", func(c *cluster) {
		c.report("tempod", func(*model.Process) {})
		disk := ringapi.Holder{Disk: "00000000000a", Ring: "ingester", Instance: "gone-0", State: ringapi.HolderHolds}
		c.options.Probes.Processes[0].Report = &ringapi.Node{
			Absent: []ringapi.Absence{{Holder: disk, Name: "gone-0", InRing: true, Needed: true}},
		}
	}},
	"backup-old":           {"ingester-0", reportsRisk(ringapi.RiskBackup)},
	"bucket-shared":        {"ingester-0", reportsRisk(ringapi.RiskSharedBucket)},
	"certificate-expiring": {"ingester-0", reportsRisk(ringapi.RiskCertificate)},
	"disk-lost":            {"ingester-0", reportsRisk(ringapi.RiskDiskLost)},
	"kafka-retention":      {"ingester-0", reportsRisk(ringapi.RiskKafkaRetention)},
	"kafka-topic":          {"ingester-0", reportsRisk(ringapi.RiskKafkaTopic)},
	"overrides-refused":    {"ingester-0", reportsRisk(ringapi.RiskOverrides)},
	"retention-cut-short":  {"ingester-0", reportsRisk(ringapi.RiskRetention)},

	"disk-filling": {"ingester-0", func(c *cluster) { c.reportDisks(ringapi.Disk{Holds: "wal", SizeBytes: 100}) }},
	"calls-failing": {"", func(c *cluster) {
		c.report("tempo", func(p *model.Process) {
			p.Traffic = &ringapi.Traffic{Calls: []ringapi.Outcomes{{Total: 9, Failed: 3}}}
		})
	}},
	"ring-unread": {"", func(c *cluster) {
		c.report("tempo", func(*model.Process) {})
		c.partitions = nil
	}},
	"stops-miss-data": {"ingester.lifecycler.unregister_on_shutdown", func(c *cluster) {
		c.report("tempo", func(p *model.Process) {
			p.Config = model.ServerConfig{"ingester": map[string]any{
				"lifecycler": map[string]any{"unregister_on_shutdown": true}}}
		})
	}},
	"stops-lose-data": {"ingester.flush_all_on_shutdown", func(c *cluster) {
		c.report("tempo", func(p *model.Process) {
			p.Config = model.ServerConfig{"ingester": map[string]any{"flush_all_on_shutdown": false}}
		})
		c.options.Pods = []model.Pod{{Name: "ingester-0", Status: "Running", Mounts: &model.Mounts{}}}
	}},
	"duplicate-id": {"ingester-0", func(c *cluster) {
		c.report("tempod", func(*model.Process) {})
		twin := *c.options.Probes.Processes[0]
		twin.Node = "10.0.0.99:7946"
		c.options.Probes.Processes = append(c.options.Probes.Processes, &twin)
	}},
	"partition-inactive-ownerless": {"1", func(c *cluster) {
		c.partition(1, func(p *partition.Partition) { p.State = partition.Inactive })
		delete(c.partitions.Owners, "live-store-2")
		delete(c.partitions.Owners, "live-store-3")
	}},
	"partition-single-owner": {"1", func(c *cluster) { delete(c.partitions.Owners, "live-store-2") }},
	"partition-owner-orphan": {"live-store-9", func(c *cluster) { partition.AddOwner(c.partitions, "live-store-9", 1, partition.OwnerActive, now) }},
	"partition-pending":      {"1", func(c *cluster) { c.partition(1, func(p *partition.Partition) { p.State = partition.Pending }) }},
	"partition-gap": {"2", func(c *cluster) {
		if _, err := partition.AddPartition(c.partitions, 3, partition.Active, now); err != nil {
			panic(err)
		}
	}},
	"partition-locked": {"1", func(c *cluster) {
		c.partition(1, func(p *partition.Partition) {
			p.StateChangeLocked, p.StateChangeLockedTimestamp = true, now.Add(-48*time.Hour).Unix()
		})
	}},
	"owners-in-one-zone": {"1", func(c *cluster) {
		clienttest.Edit(c.liveStores, "live-store-3", func(i *ring.Instance) { i.Zone = "a" })
	}},
}

func TestHealthyClusterHasNoFindings(t *testing.T) {
	for _, f := range doctor.Diagnose([]*model.Snapshot{healthy(t).snapshot("10.0.0.1:7946")}, doctor.Options{}) {
		t.Errorf("%+v", f)
	}
}

func TestEachRule(t *testing.T) {
	for rule, c := range cases {
		t.Run(rule, func(t *testing.T) {
			cl := healthy(t)
			c.break_(cl)
			found := doctor.Diagnose([]*model.Snapshot{cl.snapshot("10.0.0.1:7946")}, doctor.Options{})
			i := slices.IndexFunc(found, func(f doctor.Finding) bool { return f.Rule == rule })
			if i < 0 {
				t.Fatalf("not found; instead: %+v", found)
			}
			if f := found[i]; f.Subject != c.subject || f.Cause == "" || f.Doc == "" {
				t.Errorf("%+v, want subject %q", f, c.subject)
			}
		})
	}
}

// kafkaCases has one line for each rule about the Kafka topic: what breaks, and the subject that is named.
var kafkaCases = map[string]struct {
	subject string
	break_  func(*ringapi.SpanLog)
}{
	"kafka-no-leader": {"7", func(l *ringapi.SpanLog) { l.Unavailable = []int32{7} }},
	"kafka-unread":    {"0 block-builder", func(l *ringapi.SpanLog) { l.Partitions[0].Consumers[0].Instance = "" }},
	"kafka-stuck": {"0 block-builder", func(l *ringapi.SpanLog) {
		l.Partitions[0].Consumers[0].Behind, l.Partitions[0].Consumers[0].Committed = 600, now.Add(-time.Hour)
	}},
	"kafka-lagging": {"0 live-store-a", func(l *ringapi.SpanLog) { l.Partitions[0].Consumers[1].Behind = 60 }},
}

func TestKafkaRules(t *testing.T) {
	// A partition that was idle for an hour and has just received records: nothing is wrong.
	healthyLog := func() *ringapi.SpanLog {
		return &ringapi.SpanLog{Topic: "spans", Now: now, Partitions: []ringapi.LogPartition{{End: 20, Consumers: []ringapi.LogConsumer{
			{Group: "block-builder", Instance: "builder-0", Offset: 10, Lag: 10, Behind: 30, Committed: now.Add(-time.Hour)},
			{Group: "live-store-a", Instance: "live-store-a-0", Offset: 10, Lag: 10, Behind: 10, Committed: now.Add(-5 * time.Second)},
		}}}}
	}
	diagnose := func(l *ringapi.SpanLog) []doctor.Finding {
		return doctor.Diagnose([]*model.Snapshot{healthy(t).snapshot("10.0.0.1:7946")}, doctor.Options{SpanLog: l})
	}
	if found := diagnose(healthyLog()); len(found) > 0 {
		t.Errorf("healthy topic: %+v", found)
	}
	for rule, c := range kafkaCases {
		l := healthyLog()
		c.break_(l)
		if found := diagnose(l); len(found) != 1 || found[0].Rule != rule || found[0].Subject != c.subject || found[0].Cause == "" {
			t.Errorf("%s: %+v, want subject %q", rule, found, c.subject)
		}
	}
}

// TestNewPartitions checks that a partition that waits for its owners is a problem only after a while, for the verdict as
// for the findings.
func TestNewPartitions(t *testing.T) {
	pending := func(age time.Duration, ids ...int32) func(*cluster) {
		return func(c *cluster) {
			for _, id := range ids {
				c.partition(id, func(p *partition.Partition) { p.State, p.StateTimestamp = partition.Pending, now.Add(-age).Unix() })
			}
		}
	}
	added := func(age time.Duration) func(*cluster) {
		return func(c *cluster) {
			if _, err := partition.AddPartition(c.partitions, 2, partition.Pending, now.Add(-age)); err != nil {
				panic(err)
			}
		}
	}
	const fresh, old = model.MaxPendingAge - time.Second, model.MaxPendingAge
	for name, c := range map[string]struct {
		break_  func(*cluster)
		verdict model.Verdict
		found   string
	}{
		"one is new":                {pending(fresh, 1), model.OK, ""},
		"one is new, without owner": {added(fresh), model.OK, ""},
		"one is stuck":              {pending(old, 1), model.Warning, "WARNING partition-pending"},
		"one is stuck, unowned":     {added(old), model.Warning, "WARNING partition-pending"},
		"all are new":               {pending(fresh, 0, 1), model.Warning, "WARNING no-active-partition"},
		"all are stuck": {pending(old, 0, 1), model.Critical,
			"CRITICAL no-active-partition, WARNING partition-pending, WARNING partition-pending"},
	} {
		cl := healthy(t)
		c.break_(cl)
		s := cl.snapshot("10.0.0.1:7946")
		var found []string
		for _, f := range doctor.Diagnose([]*model.Snapshot{s}, doctor.Options{}) {
			found = append(found, string(f.Severity)+" "+f.Rule)
		}
		if r := s.PartitionRings[0]; r.Verdict != c.verdict || strings.Join(found, ", ") != c.found {
			t.Errorf("%s: %s (%s), %s; want %s, %s", name, r.Verdict, r.Problem, found, c.verdict, c.found)
		}
	}
}

// TestTempodIsDetected detects tempod by its ring of queriers. It ignores partitions without owners, which break queries of
// Tempo.
func TestTempodIsDetected(t *testing.T) {
	for product, want := range map[string]model.Verdict{"tempo": model.Critical, "tempod": model.Warning} {
		c := healthy(t)
		cases["partition-inactive-ownerless"].break_(c)
		if product == "tempod" {
			c.pairs = append(c.pairs, wire.Pair{Key: "collectors/querier", Codec: ring.Codec,
				Value: ring.EncodeValue(clienttest.Ring("querier", 1, 0, now, "a"))})
		}
		s := c.snapshot("10.0.0.1:7946")
		r := s.PartitionRings[0]
		if r.Product != product || r.Verdict != want || !slices.Equal(s.Products, []string{product}) {
			t.Errorf("%s: %s of %v is %s: %s", product, r.Product, s.Products, r.Verdict, r.Problem)
		}
		for _, f := range doctor.Diagnose([]*model.Snapshot{s}, doctor.Options{}) {
			if f.Rule == "partition-inactive-ownerless" && f.Severity != want {
				t.Errorf("%s: %+v", product, f)
			}
		}
	}
}

// zoneB stops all of zone b at once in one of the ways in which that happens.
var zoneB = map[string]func(*cluster){
	"killed": func(c *cluster) {
		for _, id := range []string{"ingester-1", "ingester-4"} {
			c.edit(id, clienttest.HeartbeatAge(now, 330*time.Second))
		}
		for _, id := range []string{"live-store-1", "live-store-3"} {
			clienttest.Edit(c.liveStores, id, clienttest.HeartbeatAge(now, 330*time.Second))
		}
		c.nodes[1].State, c.nodes[4].State = wire.NodeSuspect, wire.NodeDead
	},
	"leaving": func(c *cluster) {
		c.edit("ingester-1", func(i *ring.Instance) { i.State = ring.Leaving })
		c.edit("ingester-4", func(i *ring.Instance) { i.State, i.Tokens, i.Timestamp = ring.Left, nil, now.Unix()-60 })
	},
	"left": func(c *cluster) {
		gone := func(i *ring.Instance) { i.State, i.Tokens, i.Timestamp = ring.Left, nil, now.Unix()-60 }
		for _, id := range []string{"ingester-1", "ingester-4"} {
			c.edit(id, gone)
		}
		for _, id := range []string{"live-store-1", "live-store-3"} {
			clienttest.Edit(c.liveStores, id, gone)
		}
	},
	"coming back": func(c *cluster) {
		c.edit("ingester-1", func(i *ring.Instance) { i.State, i.RegisteredTimestamp = ring.Joining, now.Unix()-20 })
		clienttest.Edit(c.liveStores, "live-store-1", clienttest.HeartbeatAge(now, 330*time.Second))
	},
}

// TestZoneRestartIsOneFinding checks that all symptoms of a restarting zone are reported as one finding.
func TestZoneRestartIsOneFinding(t *testing.T) {
	for name, stop := range zoneB {
		c := healthy(t)
		stop(c)
		found := doctor.Diagnose([]*model.Snapshot{c.snapshot("10.0.0.1:7946")}, doctor.Options{Unreachable: map[string]error{}})
		if len(found) != 1 || found[0].Rule != "zone-restart" || found[0].Subject != "zone b" || len(found[0].Evidence) == 0 {
			t.Errorf("%s: %+v", name, found)
		}
	}
}

// TestNoRestart checks that other problems are not mistaken for the restart of a zone.
func TestNoRestart(t *testing.T) {
	cases := map[string]func(*cluster){
		"two zones": func(c *cluster) {
			zoneB["killed"](c)
			c.edit("ingester-0", clienttest.HeartbeatAge(now, 330*time.Second))
		},
		"over ten timeouts": func(c *cluster) {
			clienttest.Edit(c.liveStores, "live-store-1", clienttest.HeartbeatAge(now, 7*time.Minute))
		},
		"for long":  func(c *cluster) { zoneB["killed"](c); c.edit("ingester-1", clienttest.HeartbeatAge(now, time.Hour)) },
		"forgotten": func(c *cluster) { zoneB["left"](c); clear(c.partitions.Owners) },
		"poisoned":  func(c *cluster) { zoneB["killed"](c); c.edit("ingester-0", clienttest.HeartbeatAge(now, -time.Hour)) },
		"no zones": func(c *cluster) {
			c.edit("ingester-0", func(i *ring.Instance) { i.Zone, i.Timestamp = "", now.Unix()-330 })
		},
		"last owners": func(c *cluster) { zoneB["killed"](c); delete(c.partitions.Owners, "live-store-0") },
	}
	for name, f := range cases {
		c := healthy(t)
		f(c)
		for _, f := range doctor.Diagnose([]*model.Snapshot{c.snapshot("10.0.0.1:7946")}, doctor.Options{}) {
			if f.Rule == "zone-restart" {
				t.Errorf("%s: %+v", name, f)
			}
		}
	}
}

// TestRestartedUnderAnotherName checks that the old gossip name of a restarted process is not reported.
func TestRestartedUnderAnotherName(t *testing.T) {
	c := healthy(t)
	for i := range c.nodes {
		c.nodes[i].Name += "-0123abcd"
	}
	old := wire.Node{Name: "ingester-2-89ef4567", Addr: "10.0.0.33:7946", State: wire.NodeDead}
	c.nodes = append(c.nodes, old)
	if found := doctor.Diagnose([]*model.Snapshot{c.snapshot("10.0.0.1:7946")}, doctor.Options{}); len(found) > 0 {
		t.Errorf("%+v", found)
	}
	c.nodes[2].State = wire.NodeSuspect
	if found := doctor.Diagnose([]*model.Snapshot{c.snapshot("10.0.0.1:7946")}, doctor.Options{}); len(found) != 1 {
		t.Errorf("no node runs under that name any more: %+v", found)
	}
}

// TestEveryVerdictIsExplained checks that doctor explains every verdict worse than OK, because ringctl status refers to it.
func TestEveryVerdictIsExplained(t *testing.T) {
	for name, c := range cases {
		cl := healthy(t)
		c.break_(cl)
		s := cl.snapshot("10.0.0.1:7946")
		found := doctor.Diagnose([]*model.Snapshot{s}, doctor.Options{})
		if s.Verdict != model.OK && (len(found) == 0 || found[0].Severity.Rank() < s.Verdict.Rank()) {
			t.Errorf("%s: got %+v, want a finding that explains %s: %s", name, found, s.Verdict, s.Problem)
		}
	}
}

// TestUnknownHealthIsNotCritical hides almost all gossip nodes: heartbeats arrive, but nothing else is known about the instances.
func TestUnknownHealthIsNotCritical(t *testing.T) {
	cl := healthy(t)
	cl.nodes = cl.nodes[:1]
	s := cl.snapshot("10.0.0.1:7946")
	if s.Verdict != model.Unknown {
		t.Errorf("the verdict is %s, want UNKNOWN", s.Verdict)
	}
	for _, f := range doctor.Diagnose([]*model.Snapshot{s}, doctor.Options{}) {
		if f.Severity == model.Critical {
			t.Errorf("%+v", f)
		}
	}
}

func TestTombstonesLastAsConfigured(t *testing.T) {
	for life, old := range map[string]bool{"40m": true, "2h": false} {
		c := healthy(t)
		c.ingesters.Instances["ingester-9"] = ring.Instance{ID: "ingester-9", State: ring.Left, Timestamp: now.Unix() - 3600}
		settings := model.ServerConfig{"memberlist": map[string]any{"left_ingesters_timeout": life}}
		c.options.Probes = &model.Probes{Processes: []*model.Process{{Config: settings}}}
		found := doctor.Diagnose([]*model.Snapshot{c.snapshot("10.0.0.1:7946")}, doctor.Options{})
		if got := slices.ContainsFunc(found, func(f doctor.Finding) bool { return f.Rule == "old-tombstone" }); got != old {
			t.Errorf("a tombstone of an hour with a timeout of %s: got a finding: %t, want %t", life, got, old)
		}
	}
}

func TestRulesOnAllViews(t *testing.T) {
	a, b := healthy(t), healthy(t)
	a.nodes, b.nodes = a.nodes[:1], b.nodes[1:2]
	b.edit("ingester-3", clienttest.HeartbeatAge(now, time.Hour))
	b.edit("ingester-3", func(i *ring.Instance) { i.State = ring.Leaving })
	views := []*model.Snapshot{a.snapshot("10.0.0.1:7946"), b.snapshot("10.0.0.2:7946")}
	found := doctor.Diagnose(views, doctor.Options{Unreachable: map[string]error{"ingester-2": errors.New("connection refused")}})
	for _, rule := range []string{"islands", "views-differ", "unreached-member"} {
		if !slices.ContainsFunc(found, func(f doctor.Finding) bool { return f.Rule == rule }) {
			t.Errorf("%s not found", rule)
		}
	}
	i := slices.IndexFunc(found, func(f doctor.Finding) bool { return f.Rule == "stuck-leaving" })
	if i < 0 || !strings.Contains(strings.Join(found[i].Evidence, "\n"), "seen in 1 of 2 views: ingester-1") {
		t.Errorf("a finding of one view does not say so: %+v", found)
	}
}

// The rules about changes need the reports of processes: see TestPhasesOfAChange, and engine/internal/e2e/enginetest.
func TestEveryRuleIsTested(t *testing.T) {
	loadScript, err := os.ReadFile("testdata/load.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range doctor.Rules() {
		_, tested := cases[r.ID]
		tested = tested || strings.Contains(causeScripts(t)+string(loadScript), " "+r.ID)
		tested = tested || r.ID == "overrides-differ"        // see TestChangesOfThePlacement
		tested = tested || r.ID == "kafka-partition-missing" // see TestTopicLacksAPartition
		tested = tested || strings.Contains(fmt.Sprint(endCases), " "+r.ID)
		_, kafka := kafkaCases[r.ID]
		if !tested && !kafka && !strings.HasSuffix(r.ID, "-change") && r.ID != "islands" && r.ID != "views-differ" && r.ID != "unreached-member" {
			t.Errorf("rule %s has no case", r.ID)
		}
		if r.Title == "" || r.Why == "" || r.Cure == "" {
			t.Errorf("rule %s is not explained", r.ID)
		}
		if !strings.Contains(r.Cure, "`") {
			t.Errorf("rule %s: got the advice %q, want a command or a configuration key in it", r.ID, r.Cure)
		}
	}
}
