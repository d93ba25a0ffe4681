package robustness

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The conditions of a node.
const (
	unused   = "unused" // has never started
	running  = "running"
	stopping = "stopping"
	hanging  = "hanging"
	down     = "down"
	retired  = "retired" // never returns
)

// node is a machine of the cluster, with its name and its address.
type node struct {
	name, target, zone string
	id                 string // in the rings; a successor keeps the name that steps use, but gets another ID
	isForeign          bool   // it belongs to another cluster
	isOnCopy           bool   // that cluster has a copy of the bucket, and the same label
	hasOurSeeds        bool   // it also has the same join_members
	ip                 netip.Addr
	replica, front     bool // it has recent data; it takes the requests of users
	partition          int  // that it owns; 0 for an ingester
	factor             int  // with which it last started

	condition string
	process   *process  // nil unless it is running, stopping or hanging
	disk      *disk     // nil until it starts
	snapshot  *disk     // nil until a step takes one
	hasLeft   bool      // it has shut down normally, and could upload its spans
	isWiped   bool      // it has not started since its disk lost spans
	lingers   bool      // it has died and is retired, but the ring still has its entry
	backAt    time.Time // when it last started or stopped hanging
}

func (n *node) url(port int) string { return "http://" + n.address(port) }

func (n *node) address(port int) string { return n.ip.String() + ":" + strconv.Itoa(port) }

// The ports of every node.
const (
	httpPort   = 3200
	otlpPort   = 4318
	gossipPort = 7946
	grpcPort   = 9095
)

// spareNodes is the number of ingesters that a history can add.
const spareNodes = 3

// partitions is the number of partitions in the shape partitions.
const partitions = 2

// addressOf returns the address of a machine by its number.
func addressOf(i int) netip.Addr { return netip.AddrFrom4([4]byte{127, 0, 1, byte(i + 1)}) }

// nodes returns the machines of a layout. The spare ones come last.
func (l *layout) nodes() (nodes []*node, initial int) {
	add := func(n node) {
		n.id, n.ip, n.condition = n.name, addressOf(len(nodes)), unused
		nodes = append(nodes, &n)
	}
	if l.shape != shapeAll {
		for _, name := range []string{"front-0", "front-1"} {
			add(node{name: name, target: "distributor,querier,query-frontend,backend-worker", front: true})
		}
	}
	if l.kafka {
		add(node{name: "builder-0", target: "block-builder"})
		add(node{name: "builder-1", target: "block-builder"})
	}
	if l.bothPaths {
		add(node{name: "store-a-0", target: "live-store", zone: "a"})
	}
	initial = len(nodes) + l.replicas
	if l.shape == shapePartitions {
		for i := range l.replicas {
			zone, partition := string(rune('a'+i/partitions)), i%partitions
			name := fmt.Sprintf("store-%s-%d", zone, partition)
			add(node{name: name, target: "live-store", zone: zone, replica: true, partition: partition})
		}
		return nodes, initial
	}
	for i := range l.replicas + spareNodes {
		n := node{name: fmt.Sprint("ingester-", i), target: "ingester", replica: true}
		if l.shape == shapeAll {
			n.name, n.target, n.front = fmt.Sprint("node-", i), "all", true
		}
		if l.zones > 0 {
			n.zone = string(rune('a' + i%l.zones))
		}
		add(n)
	}
	return nodes, initial
}

// longRetention lets traces pause for a day. Spans that are sent with almost this age pass it during a history.
const longRetention = 26 * time.Hour

func (l *layout) keepsSpansFor() time.Duration {
	return cmp.Or(time.Duration(l.retention)*time.Minute, longRetention)
}

// waits are the settings that decide how soon something happens to a span.
type waits struct{ cut, poll, keepLocal, keepMerged, settle, heartbeat time.Duration }

func (l *layout) waits() waits {
	if l.shortWaits {
		// Heartbeats are rarer instead, because they take a third of the CPU time of a history.
		return waits{30 * time.Second, 5 * time.Second, time.Minute, 3 * time.Minute, 3 * time.Minute, 15 * time.Second}
	}
	return waits{5 * time.Minute, 30 * time.Second, 15 * time.Minute, time.Hour, 0, 5 * time.Second} // the defaults
}

// listed is the longest time that queriers may take to find an uploaded block.
func (w waits) listed() time.Duration { return 12 * w.poll }

// section is the time range of a block on the Kafka write path. It is the default.
func (waits) section() time.Duration { return 30 * time.Second }

// recent is the time for which a block counts as recent.
func (w waits) recent() time.Duration { return w.keepLocal + 2*w.cut }

// configTemplate has only loopback addresses, and keys that spare the S3 client its search for credentials. So a
// component that bypasses the simulated network by mistake cannot reach anything outside this machine.
const configTemplate = `
target: $target
instance: {id: $name, zone: "$zone"}
server: {http_listen_address: $ip, grpc_listen_address: $ip, admin_listen_address: ""}
memberlist: {node_name: $name, cluster_label: $label, bind_addr: [$ip], join_members: [$seeds], $gossip}
multitenancy_enabled: $tenants
overrides: {per_tenant_override_config: "$overrides"}
shutdown_delay: $delay
shutdown_handover_timeout: $handover
tls: {trusted_network: true}
ring_admin: {token_file: "$token"}
distributor:
  write_path: $path
  ring: &ring {heartbeat_period: $heartbeat}
  receivers: {otlp: {protocols: {http: {endpoint: "$ip:4318"}, grpc: {endpoint: "$ip:4317"}}}}
ingester:
  max_block_duration: $cut
  complete_block_timeout: $keepLocal
  flush_all_on_shutdown: $flush
  lifecycler:
    unregister_on_shutdown: $unregister
    ring:
      heartbeat_period: $heartbeat
      replication_factor: $factor
      zone_awareness_enabled: $aware
      auto_forget_unhealthy_periods: $forget
querier: {ring: *ring}
query_frontend: {metrics_max_duration: 48h}
metrics_generator: {ring: *ring}
ingest: {kafka: $kafka}
live_store: {ring: *ring, max_block_duration: $cut, complete_block_timeout: $keepLocal, flush_all_on_shutdown: $flush}
backend_worker:
  ring: *ring
  compaction: {block_retention: $retention, compacted_block_retention: $keepMerged, remove_copies_after: $settle}
storage:
  trace:
    backend: s3
    s3: {bucket: $bucket, endpoint: "127.0.0.1:1", access_key: unused, secret_key: unused}
    blocklist_poll: $poll
`

// configuration returns the configuration file of a node.
func (w *world) configuration(n *node) string {
	l, waits, path, forgetAfter := &w.layout, w.layout.waits(), "replicated", 0
	if l.shape == shapePartitions {
		path = "partitions"
	}
	kafka := "{}"
	if l.kafka {
		path, kafka = "kafka", fmt.Sprintf("{address: %q, topic: %s, auto_create_topic_default_partitions: %d, "+
			"section_duration: %s}", brokerAddress, topicName, partitions, waits.section())
	}
	if l.autoForget {
		forgetAfter = 2
	}
	label, gossip, delay, handover := "tempod", "", "0s", "0s"
	bucket := "traces"
	if n.isOnCopy {
		bucket = stagingBucket
	} else if n.isForeign {
		label = "other"
	}
	if l.slowGossip {
		gossip = "gossip_interval: 1s, gossip_nodes: 2"
	}
	if l.handover {
		delay, handover = "5s", "90s"
	}
	var seeds, pairs []string
	for _, seed := range w.seedsOf(n) {
		seeds = append(seeds, strconv.Quote(seed.address(gossipPort)))
	}
	for name, value := range map[string]any{
		"target": n.target, "name": n.id, "zone": n.zone, "ip": n.ip, "seeds": strings.Join(seeds, ", "),
		"token": w.tokenFile, "path": path, "unregister": l.unregister, "factor": max(w.factor, 1), "aware": l.zones > 0,
		"kafka": kafka, "label": label, "gossip": gossip, "tenants": l.tenants, "overrides": w.overridesFile(),
		"delay": delay, "handover": handover, "flush": !l.noFlush, "bucket": bucket,
		"forget": forgetAfter, "retention": l.keepsSpansFor(), "cut": waits.cut, "poll": waits.poll,
		"keepLocal": waits.keepLocal, "keepMerged": waits.keepMerged, "settle": waits.settle, "heartbeat": waits.heartbeat,
	} {
		pairs = append(pairs, "$"+name, fmt.Sprint(value))
	}
	return strings.NewReplacer(pairs...).Replace(configTemplate)
}

// seedsOf returns the nodes that a node has in join_members.
func (w *world) seedsOf(n *node) []*node {
	switch {
	case n.isForeign && !n.hasOurSeeds:
		return w.foreign
	case w.layout.oneSeed:
		return w.nodes[:1]
	case w.layout.twoSeeds:
		return w.nodes[:2]
	}
	return w.nodes
}

// nodesWhere returns the nodes that pass a test.
func (w *world) nodesWhere(test func(*node) bool) []*node {
	return slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return !test(n) })
}

// named returns the nodes that a step names, if they are in one of some conditions.
func (w *world) named(s step, conditions ...string) []*node {
	return w.nodesWhere(func(n *node) bool {
		return slices.Contains(s, n.name) && slices.Contains(conditions, n.condition)
	})
}

// entrances returns the nodes to which a load balancer sends requests.
func (w *world) entrances() []*node {
	return w.nodesWhere(func(n *node) bool { return n.front && n.isReady() })
}

func (n *node) isReady() bool {
	return n.condition == running && n.process.engine != nil && n.process.engine.Ready() == nil
}

// isMember reports whether the operator counts on the node.
func (n *node) isMember() bool { return n.condition != unused && n.condition != retired }

// setCondition changes the condition of a node.
func (w *world) setCondition(n *node, condition string) {
	n.condition = condition
	w.openRingctl()
	w.reassess()
}
