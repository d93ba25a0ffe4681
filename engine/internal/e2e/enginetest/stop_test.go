package enginetest

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// blocks counts the blocks of a bucket folder.
func blocks(t *testing.T, dir string) int {
	t.Helper()
	all, err := filepath.Glob(filepath.Join(dir, "*", "*", "meta.json"))
	if err != nil {
		t.Fatal(err)
	}
	return len(all)
}

// TestShutdownUploadsEverything shuts a single process down. A process without its
// log, and without Kafka, must find all spans in the bucket.
func TestShutdownUploadsEverything(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"replicated", "partitions", "kafka"} {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			dir, yaml := t.TempDir(), calm+"distributor: {write_path: "+path+"}\n"
			if path == "kafka" {
				yaml += strings.Replace(kafka(t), "section_duration: 1s", "section_duration: 50s", 1)
			}
			n := single(t, dir, yaml)
			n.launch()
			n.ready()
			tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "stop")
			rng := rand.New(rand.NewPCG(9, 10))
			for range 20 {
				must(t, tr.send(t.Context(), rng, 3, 5))
			}
			if code := n.stop(); code != 0 {
				t.Errorf("exit code %d:\n%s", code, n.logText())
			}
			if have := blocks(t, filepath.Join(dir, "blocks")); have == 0 {
				t.Error("the bucket has no block after the stop")
			}
			must(t, os.RemoveAll(filepath.Join(dir, "wal")))
			n = single(t, dir, calm)
			n.launch()
			n.ready()
			tr.check(n.http)
		})
	}
}

// TestShutdownWithoutUpload keeps the spans in the log, because the configuration says so.
func TestShutdownWithoutUpload(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	n := single(t, dir, "ingester: {max_block_duration: 1h, flush_all_on_shutdown: false}")
	n.launch()
	n.ready()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "kept")
	must(t, tr.send(t.Context(), rand.New(rand.NewPCG(9, 10)), 3, 5))
	if code := n.stop(); code != 0 {
		t.Errorf("exit code %d:\n%s", code, n.logText())
	}
	if have := blocks(t, filepath.Join(dir, "blocks")); have != 0 {
		t.Errorf("%d blocks after the stop, want none", have)
	}
	n.launch()
	n.ready()
	tr.check(n.http)
}

// TestShutdownSkipsArtificialDelay shuts a process down while it delays a response
// for longer than a shutdown may take. The sender must get the response.
func TestShutdownSkipsArtificialDelay(t *testing.T) {
	t.Parallel()
	n := single(t, t.TempDir(), calm+"\noverrides: {defaults: {ingestion: {artificial_delay: 1m}}}\n")
	n.launch()
	n.ready()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "delayed")
	answered := make(chan error, 1)
	go func() { answered <- tr.send(t.Context(), rand.New(rand.NewPCG(5, 6)), 3, 5) }()
	until(t, "the answer is held back", func() error {
		if _, text, err := n.get("/metrics"); err != nil || value(text, "tempo_distributor_added_latency_seconds_count") != 1 {
			return fmt.Errorf("no export is delayed (%v)", err)
		}
		return nil
	})
	if code := n.stop(); code != 0 {
		t.Errorf("exit code %d:\n%s", code, n.logText())
	}
	if err := <-answered; err != nil {
		t.Errorf("the delayed export: %v", err)
	}
	n.launch()
	n.ready()
	tr.check(n.http)
}

// TestLeavingTheRing shuts one ingester of a cluster down. The others must remove
// it from the ring, and its spans must be in the bucket.
func TestLeavingTheRing(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	c := newCluster(t)
	for _, zone := range []string{"a", "b", "c"} {
		c.add("ingester", "ingester-"+zone, zone)
	}
	front := c.add("distributor,querier,query-frontend", "front", "a")
	for _, n := range c.nodes {
		n.ready()
	}
	until(t, "the ring is complete", func() error { return ringComplete(front, "/ingester/ring", 3) })
	tr := newTraffic(t, func() string { return front.addr("otlp-http") }, byRing, "leave")
	rng := rand.New(rand.NewPCG(11, 12))
	for range 30 {
		if err := tr.send(t.Context(), rng, 3, 5); err != nil {
			t.Fatal(err)
		}
	}
	if code := c.node("ingester-b").stop(); code != 0 {
		t.Errorf("exit code %d:\n%s", code, c.node("ingester-b").logText())
	}
	until(t, "it has left the ring", func() error {
		var r ringapi.RingPage
		if err := page(front, "/ingester/ring", &r); err != nil {
			return err
		}
		for _, s := range r.Shards {
			if s.ID == "ingester-b" {
				return fmt.Errorf("it is still there as %s", s.State)
			}
		}
		return nil
	})
	tr.checkReplicated(front.http, 3)
}

// TestNotReady checks /ready of a distributor without replicas, and of a live-store
// whose partition is not active yet.
func TestNotReady(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	l := c.add("live-store", "live-store-a-0", "a")
	until(t, "it waits for its partition, if for anything", func() error { // its rings come first
		code, body, err := l.get("/ready")
		if err != nil || code != 200 && !strings.Contains(body, "partition") {
			return fmt.Errorf("/ready: %d %q (%v)", code, body, err)
		}
		return nil
	})
	l.ready()
	d := c.add("distributor", "distributor", "a")
	until(t, "the refusal says what is missing", func() error {
		err := newTraffic(t, func() string { return d.addr("otlp-http") }, byRing, "early").send(t.Context(), rand.New(rand.NewPCG(1, 1)), 1, 1)
		if err == nil || !strings.Contains(err.Error(), "ring ingester") {
			return fmt.Errorf("an export without ingesters: %v", err)
		}
		return nil
	})
}

// TestMetricNames checks the names that dashboards and alerts use.
func TestMetricNames(t *testing.T) {
	t.Parallel()
	n := single(t, t.TempDir(), calm)
	n.launch()
	n.ready()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "metrics")
	if err := tr.send(t.Context(), rand.New(rand.NewPCG(1, 1)), 1, 5); err != nil {
		t.Fatal(err)
	}
	tr.check(n.http)
	_, text, err := n.get("/metrics")
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`tempo_distributor_spans_received_total{tenant="single-tenant"} 5`,
		`tempo_distributor_bytes_received_total{tenant="single-tenant"}`,
		`tempo_receiver_accepted_spans{receiver="otlp",transport="http"} 5`,
		"tempo_distributor_push_duration_seconds_bucket",
		`tempo_query_frontend_queries_total{op="traces",result="completed",tenant="single-tenant"} 1`,
		`tempo_query_frontend_queries_total{op="search",result="completed",tenant="single-tenant"}`,
		`tempod_recent_spans_total{component="ingester"} 5`,
		"tempo_runtime_config_last_reload_successful 1",
		"go_goroutines", "process_open_fds",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("missing %s", want)
		}
	}
	if t.Failed() {
		t.Log(text)
	}
}

// TestShutdownWithoutBucket removes the bucket before the shutdown. The process
// must report that, exit, and have every span after a restart.
func TestShutdownWithoutBucket(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	n := single(t, dir, calm)
	n.launch()
	n.ready()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "bucket")
	rng := rand.New(rand.NewPCG(9, 10))
	for range 20 {
		if err := tr.send(t.Context(), rng, 3, 5); err != nil {
			t.Fatal(err)
		}
	}
	bucket := filepath.Join(dir, "blocks")
	if err := os.RemoveAll(bucket); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(bucket, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if code := n.stop(); code != 1 || !strings.Contains(n.logText(), "flush tenant single-tenant") {
		t.Errorf("exit code %d:\n%s", code, n.logText())
	}
	if err := os.Remove(bucket); err != nil {
		t.Fatal(err)
	}
	n.launch()
	n.ready()
	tr.check(n.http)
	until(t, "the block is uploaded after all", func() error {
		if blocks(t, bucket) == 0 {
			return fmt.Errorf("not yet")
		}
		return nil
	})
	tr.check(n.http)
}

// TestShutdownAtAnyTime shuts processes down while they start, twice at once, and
// by closing their standard input.
func TestShutdownAtAnyTime(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	n := single(t, dir, calm)
	n.launch()
	if code := n.stop(); code != 0 {
		t.Errorf("stopped while starting: exit code %d\n%s", code, n.logText())
	}
	n.launch()
	n.ready()
	if err := n.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if code := n.stop(); code != 0 && code != -1 {
		t.Errorf("asked twice: exit code %d\n%s", code, n.logText())
	}
	n.launch()
	n.ready()
	if err := n.stdin.Close(); err != nil {
		t.Fatal(err)
	}
	if code := n.wait(); code != 0 {
		t.Errorf("standard input closed: exit code %d\n%s", code, n.logText())
	}
}
