package enginetest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// kafka returns configuration for a span log in a Kafka cluster: that of RINGCTL_TEST_KAFKA if it is set, else a fake one.
// Sections are short, so that spans move from live-stores to blocks all the time.
func kafka(t *testing.T) string {
	t.Helper()
	address := os.Getenv("RINGCTL_TEST_KAFKA")
	if address == "" {
		fake, err := kfake.NewCluster(kfake.NumBrokers(3))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(fake.Close)
		address = strings.Join(fake.ListenAddrs(), ",")
	}
	return fmt.Sprintf("\ningest: {kafka: {address: %q, topic: %s-%08x, "+
		"auto_create_topic_default_partitions: 4, section_duration: 1s, write_timeout: 40s}}\n",
		address, strings.ReplaceAll(t.Name(), "/", "-"), rand.Uint32())
}

// built returns nil when block-builders have written several sections into blocks.
func built(nodes ...*node) error {
	var sections float64
	for _, n := range nodes {
		_, text, err := n.get("/metrics")
		if err != nil {
			return err
		}
		sections += value(text, "tempod_block_builder_sections_total")
	}
	if sections < 5 {
		return fmt.Errorf("%v sections are in blocks", sections)
	}
	return nil
}

// TestKafkaCountsAreExact queries one process while its spans move from Kafka to the live-store and into blocks that are
// merged: every acknowledged span counts once at every moment.
func TestKafkaCountsAreExact(t *testing.T) {
	testsize.OnlyLong(t)
	n := single(t, t.TempDir(), busy+"distributor: {write_path: kafka}\nlive_store: {complete_block_timeout: 5s}\n"+kafka(t))
	n.launch()
	n.ready()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "kafka")
	tr.repeat = true
	stop := make(chan struct{})
	senders := tr.flood(1, stop)
	a := api{base: n.http}
	tr.awaitAcks(10)
	queries := 0
	until(t, "sections are built", func() error {
		queries++
		batches := tr.batchesNow()
		got, err := a.counts(tr.run)
		if err != nil {
			t.Fatal(err)
		}
		for batch, want := range batches {
			if got[batch] != want {
				t.Fatalf("query %d: batch %d counts %d spans, %d were acknowledged", queries, batch, got[batch], want)
			}
		}
		all := tr.acknowledged()
		if err := a.isWhole(all[queries*7%len(all)]); err != nil {
			t.Fatalf("query %d: %v", queries, err)
		}
		return built(n)
	})
	close(stop)
	senders.Wait()
	t.Logf("%d queries", queries)
}

// caughtUp returns nil when no record of the span log waits for a block-builder or live-store.
func caughtUp(n *node, liveStores int) error {
	var l ringapi.SpanLog
	if err := page(n, ringapi.PathSpanLog(), &l); err != nil {
		return err
	}
	for _, p := range l.Partitions {
		if p.ID == 0 && len(p.Consumers) != 1+liveStores {
			return fmt.Errorf("consumers of partition 0: %+v", p.Consumers)
		}
		for _, c := range p.Consumers {
			if c.Lag > 0 || c.Instance == "" {
				return fmt.Errorf("partition %d: %+v", p.ID, c)
			}
		}
	}
	return nil
}

// builtBy returns nil when a block-builder reads all partitions.
func builtBy(n *node, builder string) error {
	var l ringapi.SpanLog
	if err := page(n, ringapi.PathSpanLog(), &l); err != nil {
		return err
	}
	for _, p := range l.Partitions {
		if c := p.Consumers[0]; c.Instance != builder {
			return fmt.Errorf("partition %d: %+v", p.ID, c)
		}
	}
	return nil
}

// broker kills or starts one of the brokers of RINGCTL_TEST_KAFKA. It returns false if that is not possible.
func broker(t *testing.T, action string, number int) bool {
	t.Helper()
	program := os.Getenv("RINGCTL_TEST_KAFKA_BROKER")
	if program == "" {
		return false
	}
	if out, err := exec.CommandContext(t.Context(), program, action, strconv.Itoa(number)).CombinedOutput(); err != nil {
		t.Fatalf("%s %s %d: %v\n%s", program, action, number, err, out)
	}
	return true
}

// TestKafkaClusterSurvivesKills kills each process of the Kafka write path while spans arrive, and each broker of a real Kafka.
// Another one takes over, and each acknowledged span is found and counts once.
func TestKafkaClusterSurvivesKills(t *testing.T) {
	testsize.OnlyLong(t)
	c := newCluster(t)
	f, err := os.OpenFile(c.config, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	_, err = f.WriteString(kafka(t) + "block_builder: {ring: {heartbeat_period: 500ms, heartbeat_timeout: 4s, auto_forget_unhealthy_periods: 0}}\n")
	if err = errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(c.dir+"/overrides.yaml", []byte("overrides: {log: {ingestion: {write_path: kafka}}}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, l := range [][3]string{{"live-store", "live-store-a-0", "a"}, {"live-store", "live-store-b-0", "b"}, {"block-builder", "builder-1", "a"}, {"block-builder", "builder-2", "b"},
		{"distributor", "distributor", "a"}, {"querier", "querier", "b"}, {"query-frontend", "query-frontend", "c"}, {"backend-worker", "backend-worker", "a"}} {
		c.add(l[0], l[1], l[2])
	}
	for _, n := range c.nodes {
		n.ready()
	}
	until(t, "partition 0 has two owners", func() error { return partitionComplete(c.node("distributor"), 2) })
	tr := newTraffic(t, func() string { return c.node("distributor").addr("otlp-http") }, "log", "kills")
	tr.repeat = true
	stop := make(chan struct{})
	senders := tr.flood(2, stop)
	frontend := c.node("query-frontend").http
	for _, name := range []string{"builder-1", "live-store-a-0", "builder-2", "live-store-b-0"} {
		tr.awaitAcks(20)
		n := c.node(name)
		n.kill()
		if other := map[string]string{"builder-1": "builder-2", "builder-2": "builder-1"}[name]; other != "" {
			until(t, "another block-builder takes over", func() error { return builtBy(c.node(other), other) })
		}
		tr.awaitAcks(20)
		all := tr.acknowledged()
		until(t, "a complete answer without "+name, func() error { return (api{frontend, tr.tenant}).isWhole(all[len(all)/2]) })
		c.launch(n)
		n.ready()
	}
	for number := 1; number <= 3 && broker(t, "kill", number); number++ {
		tr.awaitAcks(20)
		all := tr.acknowledged()
		until(t, "a complete answer without the broker", func() error { return (api{frontend, tr.tenant}).isWhole(all[len(all)-1]) })
		broker(t, "start", number)
		broker(t, "wait", number)
		tr.awaitAcks(20)
	}
	until(t, "sections are built", func() error { return built(c.node("builder-1"), c.node("builder-2")) })
	if acked, refused := tr.count(); refused > 0 {
		t.Errorf("%d exports refused, %d acknowledged; last: %v", refused, acked, tr.lastErr)
	}
	for _, name := range []string{"backend-worker", "querier", "query-frontend", "distributor"} { // there is no other
		n := c.node(name)
		n.kill()
		c.launch(n)
		n.ready()
		tr.awaitAcks(20)
		all := tr.acknowledged()
		until(t, "a complete answer after a restart of "+name, func() error { return (api{frontend, tr.tenant}).isWhole(all[len(all)-1]) })
	}
	close(stop)
	senders.Wait()
	until(t, "the log is processed", func() error { return caughtUp(c.node("builder-1"), 2) })
	tr.checkReplicated(frontend, 2)
}

// TestKafkaIsLeftOnlyWithAllSpansInBlocks removes ingest.kafka after a kill, and then after a shutdown.
func TestKafkaIsLeftOnlyWithAllSpansInBlocks(t *testing.T) {
	testsize.OnlyLong(t)
	dir := t.TempDir()
	settings := "distributor: {write_path: kafka}\n" + strings.Replace(kafka(t), "duration: 1s", "duration: 50s", 1)
	with, without := single(t, dir, settings), single(t, dir, "")
	with.launch()
	with.ready()
	tr := newTraffic(t, func() string { return with.addr("otlp-http") }, "", "leaving")
	stop := make(chan struct{})
	senders := tr.flood(1, stop)
	tr.awaitAcks(3)
	close(stop)
	senders.Wait()
	with.kill()

	without.exec()
	if code := without.wait(); code == 0 || !strings.Contains(without.logText(), "abandon_topic") {
		t.Fatalf("got the exit code %d and\n%s\nwant a refusal", code, without.logText())
	}
	with.launch()
	with.ready()
	with.stop()
	without.launch()
	without.ready()
	for _, sent := range tr.acknowledged() {
		must(t, api{base: without.http}.isWhole(sent))
	}
}
