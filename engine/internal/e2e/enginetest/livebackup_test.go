package enginetest

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// backUp runs tempod backup with the flags of a running node, and compares its exit code and a part of its output.
func (n *node) backUp(wantCode int, wantText string, flags ...string) {
	n.t.Helper()
	cmd := exec.Command(tempod(n.t), slices.Concat([]string{"backup", "--node", n.addr("grpc")}, n.args, flags)...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != wantCode || !strings.Contains(string(out), wantText) {
		n.t.Fatalf("backup %q: got %v and\n%s\nwant the exit code %d and %q", flags, err, out, wantCode, wantText)
	}
}

const complete = "the backup has every span that was acknowledged before"

// checkRestored compares a copy with the exports that were acknowledged before its backup. It may have later ones too.
func checkRestored(t *testing.T, restored *node, tr *traffic, before []sent) {
	t.Helper()
	a, want := api{restored.http, tr.tenant}, map[int64]int{}
	for _, s := range before {
		want[s.batch] += len(s.spans)
	}
	got, err := a.counts(tr.run)
	if err != nil || len(want) == 0 {
		t.Fatalf("got %v with %d exports, want the counts of some", err, len(want))
	}
	for _, batch := range slices.Sorted(maps.Keys(want)) {
		if got[batch] != want[batch] {
			t.Fatalf("export %d of %d: got %d spans in the copy, want %d", batch, len(want), got[batch], want[batch])
		}
	}
	a.allWhole(t, some(before, 50))
}

func startOn(t *testing.T, dir, yaml string) *node {
	t.Helper()
	n := single(t, dir, yaml)
	n.launch()
	return n.ready()
}

// TestBackupUnderLoadDuringMerges repeats a backup while blocks are merged and removed all the time.
func TestBackupUnderLoadDuringMerges(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	n, to := startOn(t, t.TempDir(), busy), t.TempDir()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "backup")
	stop := make(chan struct{})
	senders := tr.flood(1, stop)
	defer senders.Wait()
	defer close(stop)
	var deleted float64
	for range 3 {
		until(t, "further inputs of merges are removed", func() error {
			_, text, err := n.get("/metrics")
			if now := value(text, "tempodb_retention_deleted_total"); now > deleted {
				deleted = now
				return nil
			}
			return fmt.Errorf("%v so far (%v)", deleted, err)
		})
		before := tr.acknowledged()
		n.backUp(0, complete, "--to", to)
		restored := startOn(t, to, "backend_worker: {compaction: {compaction_settle: 1h}}")
		checkRestored(t, restored, tr, before)
		restored.kill()
	}
	other := t.TempDir()
	startOn(t, other, calm).kill()
	n.backUp(1, "uses another bucket", "--to", to, "--data.dir", other)
}

// TestBackupOfAClusterWithAllWritePaths has spans only in the logs of replicas and in an open section of Kafka.
func TestBackupOfAClusterWithAllWritePaths(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	objects := s3mem.New()
	if err := objects.CreateBucket("copies"); err != nil {
		t.Fatal(err)
	}
	store := httptest.NewServer(gofakes3.New(objects, gofakes3.WithLogger(gofakes3.DiscardLog())).Server())
	defer store.Close()
	s3 := fmt.Sprintf("s3: {endpoint: %s, bucket: copies, prefix: nightly, access_key: k, secret_key: s, region: r, "+
		"insecure: true, forcepathstyle: true}", store.Listener.Addr())
	c := newCluster(t)
	edit(t, c.config, "distributor:\n", "distributor:\n  write_path: replicated\n")
	edit(t, c.config, "max_block_duration: 3s", "max_block_duration: 1h", "blocklist_poll: 1s}}",
		"blocklist_poll: 1s, "+s3+"}}"+strings.Replace(kafka(t), "section_duration: 1s", "section_duration: 5m", 1))
	edit(t, filepath.Join(c.dir, "overrides.yaml"),
		"overrides: {", "overrides: {kafka: {ingestion: {write_path: kafka}}, ")
	for _, zone := range []string{"a", "b", "c"} {
		c.add("all", "node-"+zone+"-0", zone)
	}
	first, rng := c.nodes[0].ready(), rand.New(rand.NewPCG(5, 6))
	var all []*traffic
	for _, tenant := range []string{byRing, byPartition, "kafka"} {
		tr := newTraffic(t, func() string { return first.addr("otlp-http") }, tenant, tenant)
		until(t, "spans of "+tenant+" are accepted", func() error { return tr.send(t.Context(), rng, 20, 5) })
		all = append(all, tr)
	}
	first.backUp(0, complete, "--to", "s3://copies/nightly")
	restored := startOn(t, t.TempDir(), "multitenancy_enabled: true\nstorage: {trace: {backend: s3, "+s3+"}}")
	for _, tr := range all {
		checkRestored(t, restored, tr, tr.acknowledged())
	}
	first.backUp(1, "a tempod is using the destination", "--to", "s3://copies/nightly")
	dir := t.TempDir()
	args := []string{"restore", "--config.file", c.config, "--from", "s3://copies/nightly", "--data.dir", dir,
		"--storage.local-path", filepath.Join(dir, "blocks"), "--instance.zone", "a"}
	if out, err := exec.Command(tempod(t), args...).CombinedOutput(); err != nil {
		t.Fatalf("restore: got %v and\n%s\nwant success", err, out)
	}
	restored = startOn(t, dir, "multitenancy_enabled: true")
	for _, tr := range all {
		checkRestored(t, restored, tr, tr.acknowledged())
	}
	c.nodes[2].kill()
	first.backUp(3, "may lack recent spans that only node-c-0 has", "--to", t.TempDir())
}

// edit replaces pairs of texts in a file.
func edit(t *testing.T, path string, pairs ...string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, []byte(strings.NewReplacer(pairs...).Replace(string(text))), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}
