package robustness

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// The model goes on requiring the spans of the records that Kafka loses. It gives them up only when an operator accepts
// a loss that tempod has listed for their time.

const ruleLastCopy = "a live-store uploads the spans that Kafka has lost"

const (
	topicName     = "traces"
	brokerAddress = "127.0.3.1:9092"
	// rescueTime is the time within which running live-stores upload what Kafka has lost.
	rescueTime = time.Minute
)

// broker is Kafka, with one broker in memory.
type broker struct {
	*kfake.Cluster
	host  *host
	admin *kadm.Client
	// isDown and isCompacted are faults that last until a step ends them.
	isDown, isCompacted bool
	// mayHaveLost says that an operator must look for losses.
	mayHaveLost bool
}

func (w *world) startBroker() {
	b := &broker{host: &host{network: w.network, ip: netip.MustParseAddrPort(brokerAddress).Addr()}}
	var err error
	b.Cluster, err = kfake.NewCluster(kfake.NumBrokers(1), kfake.ListenFn(func(string, string) (net.Listener, error) {
		return b.host.Listen(w.ctx, brokerAddress)
	}))
	w.must(err)
	dial := func(ctx context.Context, _, addr string) (net.Conn, error) { return w.outside.Dial(ctx, addr) }
	client, err := kgo.NewClient(kgo.SeedBrokers(brokerAddress), kgo.Dialer(dial), kgo.MetadataMinAge(10*time.Millisecond))
	w.must(err)
	b.admin, w.kafka = kadm.NewClient(client), b
}

func (b *broker) close() {
	if b != nil {
		b.admin.Close()
		b.Close()
	}
}

// works reports whether Kafka takes records, or is not in use.
func (b *broker) works() bool { return b == nil || (!b.isDown && !b.isCompacted) }

// changeKafka runs calls of Kafka's tools, and reports whether they have succeeded. They may find no topic, because
// an earlier step has deleted it.
func (w *world) changeKafka(calls func(context.Context, *kadm.Client) error) bool {
	if w.kafka == nil || w.kafka.isDown {
		return false
	}
	var err error
	admin := w.kafka.admin
	w.sleep(20 * time.Millisecond) // the client forgets what it knows of the topic
	w.blocking(func() { err = calls(w.ctx, admin) })
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		w.note("  there is no topic")
		return false
	}
	w.must(err)
	return true
}

// setKafka takes the step "kafka down|up". up also ends the compaction of the topic.
func (w *world) setKafka(s step) {
	b := w.kafka
	if b == nil {
		return
	}
	b.isDown = s[1] == "down"
	w.network.change(func() { w.network.dark[b.host.ip] = b.isDown })
	if b.isCompacted && !b.isDown {
		w.changeKafka(cleanupPolicy("delete"))
		b.isCompacted = false
	}
	w.reassess()
}

func cleanupPolicy(policy string) func(context.Context, *kadm.Client) error {
	return func(ctx context.Context, admin *kadm.Client) error {
		change := []kadm.AlterConfig{{Op: kadm.SetConfig, Name: "cleanup.policy", Value: &policy}}
		responses, err := admin.AlterTopicConfigs(ctx, change, topicName)
		if err != nil {
			return err
		}
		return responses[0].Err
	}
}

func deleteTopic(ctx context.Context, admin *kadm.Client) error {
	_, err := admin.DeleteTopic(ctx, topicName)
	return err
}

// replaceTopic is so quick that no process may see the topic missing.
func replaceTopic(ctx context.Context, admin *kadm.Client) error {
	if err := deleteTopic(ctx, admin); err != nil {
		return err
	}
	_, err := admin.CreateTopic(ctx, partitions, 1, nil, topicName)
	if errors.Is(err, kerr.TopicAlreadyExists) {
		return nil
	}
	return err
}

// truncateTopic deletes all records, as a short retention does.
func truncateTopic(ctx context.Context, admin *kadm.Client) error {
	ends, err := admin.ListEndOffsets(ctx, topicName)
	if err = errors.Join(err, ends.Error()); err != nil {
		return err
	}
	responses, err := admin.DeleteRecords(ctx, ends.Offsets())
	return errors.Join(err, responses.Error())
}

// harmTopic takes the step "topic delete|replace|truncate|compact [await=rescue]". With await, the history waits until
// the live-stores must have uploaded their copies, if all of them run and queries work.
func (w *world) harmTopic(s step) {
	harm := map[string]func(context.Context, *kadm.Client) error{
		"delete": deleteTopic, "replace": replaceTopic, "truncate": truncateTopic, "compact": cleanupPolicy("compact"),
	}[s[1]]
	before := request{from: time.Now().Add(-time.Second)} // a live-store has read a record by then
	isAway := func(n *node) bool { return n.replica && n.isMember() && !n.isReady() }
	wasSound := w.promises.holds(queries, before) && len(w.nodesWhere(isAway)) == 0
	if w.kafka == nil || w.kafka.isDown {
		return
	}
	w.kafka.mayHaveLost = true
	w.kafka.isCompacted = s[1] == "compact" || (s[1] == "truncate" && w.kafka.isCompacted)
	w.promises.excuse(recoveryTime, writes)
	w.reassess()
	if !w.changeKafka(harm) {
		return
	}
	w.blocking(w.kafka.Compact)
	w.counts["topics: "+s[1]]++
	if s.option("await") == "" || !wasSound {
		return
	}
	w.sleep(rescueTime + w.layout.waits().section())
	w.counts["awaited rescues"]++
	for _, sent := range w.model.spans {
		if sent.isStored(before) && sent.uploadedAt.IsZero() {
			w.violate(ruleLastCopy, "the bucket lacks a span of %s", traceName(sent.trace))
		}
	}
}

// resetOffsets takes the step "reset-offsets earliest|latest|delete", for all consumer groups. That loses nothing, and
// excuses no request.
func (w *world) resetOffsets(s step) {
	if w.changeKafka(func(ctx context.Context, admin *kadm.Client) error {
		listed, err := admin.ListGroups(ctx)
		if err != nil {
			return err
		}
		if s[1] == "delete" {
			_, err := admin.DeleteGroups(ctx, listed.Groups()...) // Kafka keeps the groups that have members
			return err
		}
		list := admin.ListStartOffsets
		if s[1] == "latest" {
			list = admin.ListEndOffsets
		}
		to, err := list(ctx, topicName)
		err = errors.Join(err, to.Error())
		for _, group := range listed.Groups() {
			if err == nil {
				_, err = admin.CommitOffsets(ctx, group, to.Offsets()) // the same
			}
		}
		return err
	}) {
		w.counts["resets of offsets"]++
	}
}

// acceptKafkaLosses accepts what ringctl traces losses lists about Kafka, once the cluster has had the time to find it.
func (w *world) acceptKafkaLosses() {
	if w.kafka == nil || !w.kafka.mayHaveLost || !w.promises.outageSince.IsZero() {
		return
	}
	w.sleep(recoveryTime)
	n := w.users.nextEntrance(w.entrances())
	if n == nil {
		return
	}
	for _, tenant := range w.layout.tenantIDs() {
		q := w.countOld()
		q.tenant = tenant
		w.ask(n, n.process, q)
	}
	var list *traceapi.LossList
	var err error
	w.call(n, httpPort, func(api *traceclient.Client) { list, err = api.Losses(w.ctx) })
	if err != nil {
		w.violate(ruleAvailable, "the list of losses at %s failed: %v", n.name, err)
		return
	}
	var names []string
	for _, l := range list.Losses {
		if l.Ring == ringapi.HeldByKafka && l.State == traceapi.LossAbsent {
			w.note("  tempod lists a loss: %s from %s to %s", l.Instance, l.From.Sub(w.began), l.To.Sub(w.began))
			w.counts["listed losses of Kafka"]++
			w.loseRecords(l)
			names = append(names, l.Instance)
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		w.call(n, httpPort, func(api *traceclient.Client) { _, err = api.AcceptLoss(w.ctx, name, "a test") })
		if err != nil {
			w.violate(ruleAvailable, "accepting the loss of %s at %s failed: %v", name, n.name, err)
		}
	}
	w.kafka.mayHaveLost = false
	w.reassess()
	w.sleep(time.Until(w.promises.from[queries]))
}

// countOld counts only the spans whose timestamps are long before any record was written.
func (w *world) countOld() query {
	end := w.began.Add(-time.Hour).Truncate(time.Hour)
	params := url.Values{"q": {"{} | count_over_time()"}, "start": {fmt.Sprint(end.Add(-longRetention).Unix())},
		"end": {fmt.Sprint(end.Unix())}}
	run := func(ctx context.Context, api *traceclient.Client) (map[string]int, error) {
		var result struct {
			Status string
			Series []struct{ Value float64 }
		}
		body, missing, err := api.Query(ctx, "/api/metrics/query", params)
		if err = cmp.Or(err, json.Unmarshal(body, &result)); err == nil && (missing != "" || result.Status == "PARTIAL") {
			err = errors.New("the result is partial")
		}
		got := map[string]int{}
		for _, s := range result.Series {
			got["the old ones"] += int(s.Value)
		}
		return got, err
	}
	group := func(s *span) string {
		if s.start.Before(end) {
			return "the old ones"
		}
		return ""
	}
	return query{what: "a count of old spans", run: run, group: group, required: (*span).required}
}

// loseRecords lets results lack the spans that were sent in the time of a loss, unless queries find them in the bucket.
func (w *world) loseRecords(l traceapi.Loss) {
	lost(slices.DeleteFunc(slices.Clone(w.model.spans), func(s *span) bool {
		return w.isListed(s) || s.storedSince.Before(l.From) || s.made.After(l.To)
	}))
}

// kafkaTheme has the moves that only a cluster with Kafka has.
var kafkaTheme = []func(*generator){
	(*generator).harmTopic, (*generator).harmTopic, (*generator).harmTopic, (*generator).resetOffsets,
	(*generator).kafkaOutage,
}

// withoutReaders lets records pile up in Kafka while block-builders, and perhaps live-stores, are away.
func (g *generator) withoutReaders(harm func()) {
	var away []string
	storesToo := g.chance(3)
	for _, n := range g.nodes {
		if strings.HasPrefix(n.name, "builder") || (n.replica && storesToo && !g.chance(3)) {
			away = append(away, n.name)
		}
	}
	g.addNodes(choose(g, "stop", "crash", "hang"), away)
	g.sendSpans()
	g.pause()
	harm()
	g.during(func() { g.addNodes("start", away) })
}

func (g *generator) harmTopic() {
	harm := func() {
		g.add("topic %s %s", choose(g, "delete", "replace", "truncate", "compact"), choose(g, "", "await=rescue"))
	}
	if g.chance(2) {
		g.withoutReaders(harm)
	} else {
		g.sendSpans()
		g.wait(choose[time.Duration](g, 0, 2, 2) * time.Second)
		harm()
	}
	g.during(func() {
		g.add("kafka up")
		if g.chance(2) {
			g.add("give-up")
		}
	})
}

func (g *generator) resetOffsets() {
	g.withoutReaders(func() { g.add("reset-offsets %s", choose(g, "earliest", "latest", "delete")) })
}

func (g *generator) kafkaOutage() {
	g.add("kafka down")
	choose(g, g.pause, g.outage)()
	g.during(func() { g.add("kafka up") })
}
