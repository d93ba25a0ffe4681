package enginetest

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestGeneratedMetricsCountEverySpanOnce restarts a metrics-generator and an ingester while spans with three replicas
// arrive: in the end the counters show exactly what was acknowledged.
func TestGeneratedMetricsCountEverySpanOnce(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	c := newCluster(t)
	for _, zone := range []string{"a", "b", "c"} {
		c.add("ingester", "ingester-"+zone, zone)
	}
	generators := []*node{c.add("metrics-generator", "generator-0", "a"), c.add("metrics-generator", "generator-1", "b")}
	distributor := c.add("distributor", "distributor", "a")
	for _, n := range c.nodes {
		n.ready()
	}
	until(t, "the distributor knows all rings", func() error {
		if err := ringComplete(distributor, "/ingester/ring", 3); err != nil {
			return err
		}
		return ringComplete(distributor, "/metrics-generator/ring", 2)
	})
	tr := newTraffic(t, func() string { return distributor.addr("otlp-http") }, byRing, "generated")
	stop := make(chan struct{})
	senders := tr.flood(2, stop)
	for _, victim := range []*node{generators[0], c.node("ingester-b")} {
		tr.awaitAcks(20)
		if code := victim.stop(); code != 0 {
			t.Errorf("%s: exit code %d", victim.name, code)
		}
		tr.awaitAcks(20)
		c.launch(victim)
		victim.ready()
	}
	tr.awaitAcks(20)
	close(stop)
	senders.Wait()
	tr.checkGenerated(generators)
}

// TestGeneratorsReadKafka kills one metrics-generator, restarts another, and takes the partition of a third out of service
// while spans arrive through Kafka: in the end the counters show exactly what was acknowledged.
func TestGeneratorsReadKafka(t *testing.T) {
	testsize.OnlyLong(t)
	c := newCluster(t)
	config, err := os.ReadFile(c.config)
	if err != nil {
		t.Fatal(err)
	}
	config = append(config, kafka(t)+"metrics_generator: {ring_mode: generator, partition_ring: {min_partition_owners_duration: 1s}}\nring_admin: {token_file: "+c.dir+"/token}\n"...)
	if err := errors.Join(os.WriteFile(c.config, config, 0o600), os.WriteFile(c.dir+"/token", []byte(adminToken), 0o600), os.WriteFile(c.dir+"/overrides.yaml", []byte("overrides: {log: {ingestion: {write_path: kafka}}}\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	for partition := range 4 { // all of the topic: whichever a generator gets, it has spans to read
		c.add("live-store", fmt.Sprintf("live-store-%d", partition), "a")
	}
	var generators []*node
	for partition := range 3 {
		generators = append(generators, c.add("metrics-generator", fmt.Sprintf("generator-%d", partition), "a"))
	}
	distributor := c.add("distributor", "distributor", "a")
	for _, n := range c.nodes {
		n.ready()
	}
	tr := newTraffic(t, func() string { return distributor.addr("otlp-http") }, "log", "generated")
	stop := make(chan struct{})
	senders := tr.flood(2, stop)
	reads := func(n *node) bool {
		_, page, err := n.get("/metrics")
		return err == nil && strings.Contains(page, `tempo_ingest_group_partition_lag{group="metrics-generator"`)
	}
	until(t, "two generators read", func() error {
		if reads(generators[0]) && reads(generators[1]) {
			return nil
		}
		return errors.New("not yet")
	})
	tr.awaitAcks(20)
	generators[0].kill()
	tr.awaitAcks(20)
	if code := generators[1].stop(); code != 0 {
		t.Errorf("exit code %d", code)
	}
	tr.awaitAcks(20)
	for _, n := range generators[:2] {
		c.launch(n)
		n.ready()
	}
	until(t, "partition 2 is INACTIVE", func() error { return changePartition(generators[2], "/partition/ring", 2, "PartitionInactive") })
	until(t, "generator-2 reads nothing", func() error {
		if reads(generators[2]) {
			return errors.New("it reads")
		}
		return nil
	})
	tr.awaitAcks(20)
	close(stop)
	senders.Wait()
	tr.checkGenerated(generators)
}

const adminToken = "0123456789abcdef"

// changePartition changes the state of a partition on the page of its ring.
func changePartition(n *node, page string, partition int, state string) error {
	form := url.Values{"action": {"change_state"}, "partition_id": {strconv.Itoa(partition)}, "partition_state": {state}, "reason": {"test"}}
	post, err := http.NewRequest(http.MethodPost, n.http()+page, strings.NewReader(form.Encode()))
	if err != nil {
		return err
	}
	post.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	post.Header.Set("Authorization", "Bearer "+adminToken)
	resp, err := http.DefaultClient.Do(post)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if text, _ := io.ReadAll(resp.Body); resp.StatusCode != http.StatusOK {
		return fmt.Errorf("status %s: %s", resp.Status, text)
	}
	return nil
}

// checkGenerated waits until the generators have counted exactly the acknowledged spans.
func (tr *traffic) checkGenerated(generators []*node) {
	tr.t.Helper()
	want := 0
	for _, spans := range tr.batches {
		want += spans
	}
	if len(tr.doubt) > 0 {
		tr.t.Errorf("%d exports failed: %v", len(tr.doubt), tr.lastErr)
	}
	until(tr.t, fmt.Sprintf("%d spans are counted", want), func() error {
		counted := 0
		for _, g := range generators {
			n, err := countedSpans(g, tr.tenant)
			if err != nil {
				return err
			}
			counted += n
		}
		if counted != want {
			return fmt.Errorf("%d spans are counted", counted)
		}
		return nil
	})
}

// countedSpans adds up the span counters of a metrics-generator.
func countedSpans(n *node, tenantID string) (int, error) {
	_, page, err := n.get("/metrics/generated?tenant=" + tenantID)
	if err != nil {
		return 0, err
	}
	total := 0.0
	for line := range strings.Lines(page) {
		if !strings.HasPrefix(line, "traces_spanmetrics_calls_total{") {
			continue
		}
		v, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]), 64)
		if err != nil {
			return 0, err
		}
		total += v
	}
	return int(total), nil
}
