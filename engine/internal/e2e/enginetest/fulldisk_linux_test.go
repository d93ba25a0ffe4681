package enginetest

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	coltrace "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	otlp "go.opentelemetry.io/proto/otlp/trace/v1"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// The trials send ten times the size of their disk, in exports of a mebibyte.
const (
	trialDisk    = 200 << 20
	trialExports = 10 * trialDisk >> 20
	trialSpans   = 512
)

// bulkSender sends exports of random text, each of them one trace.
type bulkSender struct {
	*traffic
	mu      sync.Mutex
	stored  []string // trace ids, in the order of their acknowledgement
	refused []error
}

func newBulkSender(t *testing.T, n *node) *bulkSender {
	return &bulkSender{traffic: newTraffic(t, func() string { return n.addr("otlp-http") }, "", "bulk")}
}

func (b *bulkSender) sendOne() error {
	number := b.batch.Add(1)
	random := rand.NewChaCha8([32]byte{byte(number), byte(number >> 8), byte(number >> 16)})
	next := func(n int) []byte {
		p := make([]byte, n)
		_, _ = random.Read(p)
		return p
	}
	id, now, scope := next(16), uint64(time.Now().UnixNano()), new(otlp.ScopeSpans)
	for range trialSpans {
		scope.Spans = append(scope.Spans, &otlp.Span{TraceId: id, SpanId: next(8), Name: "work",
			StartTimeUnixNano: now, EndTimeUnixNano: now,
			Attributes: []*common.KeyValue{text("noise", base64.StdEncoding.EncodeToString(next(1500)))}})
	}
	resources := []*otlp.ResourceSpans{{ScopeSpans: []*otlp.ScopeSpans{scope}}}
	err := b.deliver(b.t.Context(), &coltrace.ExportTraceServiceRequest{ResourceSpans: resources})
	b.mu.Lock()
	defer b.mu.Unlock()
	if err != nil {
		b.refused = append(b.refused, err)
	} else {
		b.stored = append(b.stored, hex.EncodeToString(id))
	}
	return err
}

// sendMany sends exports from four connections as fast as it can. One of them calls halfway when half are under way.
func (b *bulkSender) sendMany(exports int64, halfway func()) {
	var started atomic.Int64
	var senders sync.WaitGroup
	for range 4 {
		senders.Go(func() {
			for n := started.Add(1); n <= exports; n = started.Add(1) {
				if n == exports/2 {
					halfway()
				}
				_ = b.sendOne() // it keeps the error
			}
		})
	}
	senders.Wait()
}

// spansOf returns the number of spans that a lookup finds.
func spansOf(t *testing.T, n *node, id string) (spans int) {
	t.Helper()
	td, err := api{base: n.http}.trace(id)
	if err != nil {
		t.Fatalf("trace %s: %v", id, err)
	}
	for _, resource := range td.ResourceSpans {
		for _, scope := range resource.ScopeSpans {
			spans += len(scope.Spans)
		}
	}
	return spans
}

// With retention by free space, and every other setting at its default, no export is refused. The oldest traces go, and
// a pinned one stays.
func TestFreeSpaceRetentionRefusesNothing(t *testing.T) {
	testsize.OnlyLong(t)
	tempod(t)
	const settings = "backend_worker: {compaction: {min_free_disk_percent: 20}}\n"
	n := single(t, filepath.Join(smallDisk(t, trialDisk), "data"), settings+withAdminToken(t, ""))
	n.launch()
	n.ready()
	b := newBulkSender(t, n)
	if err := errors.Join(b.sendOne(), b.sendOne()); err != nil {
		t.Fatal(err)
	}
	pinned, oldest := b.stored[0], b.stored[1]
	a := api{base: n.http}
	a.administer(t, "PUT", traceapi.Pins+"/"+pinned, traceAdminToken, traceapi.PinRequest{}, http.StatusOK, nil)
	b.sendMany(trialExports, func() {})
	if len(b.refused) > 0 {
		t.Fatalf("got %d refused exports, the first with %v; want none", len(b.refused), b.refused[0])
	}
	for id, want := range map[string]int{pinned: trialSpans, oldest: 0, b.stored[len(b.stored)-10]: trialSpans} {
		if got := spansOf(t, n, id); got != want {
			t.Errorf("trace %s: got %d spans, want %d", id, got, want)
		}
	}
}

// Without it, tempod refuses exports and loses none that it has acknowledged, although it is killed again and again. It
// takes spans again after the retention is shortened.
func TestFullDiskSurvivesKillsAndRecovers(t *testing.T) {
	testsize.OnlyLong(t)
	tempod(t)
	dir := filepath.Join(smallDisk(t, trialDisk), "data")
	n := single(t, dir, "")
	b := newBulkSender(t, n)
	for round := int64(0); b.batch.Load() < trialExports; round++ {
		n.launch()
		n.ready()
		b.sendMany(10+round*round*2, n.kill) // most kills come while the disk fills, in the midst of seals and uploads
	}
	n.launch()
	n.ready()
	var refused *refusal
	until(t, "exports are refused for lack of space", func() error {
		if err := b.sendOne(); !errors.As(err, &refused) || !strings.Contains(refused.text, "no space left") {
			return fmt.Errorf("got %v", err)
		}
		return nil
	})
	for _, id := range b.stored {
		if got := spansOf(t, n, id); got != trialSpans {
			t.Errorf("trace %s: got %d spans, want %d", id, got, trialSpans)
		}
	}
	until(t, "the node reports its disk to ringctl", func() error {
		var described ringapi.Node
		_, body, err := n.get(ringapi.PathNode)
		err = errors.Join(err, json.Unmarshal([]byte(body), &described))
		if disks := described.FillingDisks; len(disks) != 1 || !strings.HasSuffix(disks[0].Setting, "min_free_disk_percent") {
			return fmt.Errorf("got %+v and %v, want one disk with the setting", disks, err)
		}
		return nil
	})
	n.kill()
	n = single(t, dir, "backend_worker: {compaction: {block_retention: 1s}}")
	n.launch()
	n.ready()
	until(t, "exports are taken again", newBulkSender(t, n).sendOne)
}

// Another program takes every byte and every inode. tempod starts, answers, records a deletion, and removes the deleted
// trace from the bucket once there is room.
func TestDeletionWithNothingFree(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	tempod(t)
	disk := smallDisk(t, 24<<20)
	dir := filepath.Join(disk, "data")
	n := single(t, dir, busy+withAdminToken(t, ""))
	n.launch()
	n.ready()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "nothing-free")
	rng := rand.New(rand.NewPCG(1, 2))
	if err := tr.send(t.Context(), rng, 4, 3); err != nil {
		t.Fatal(err)
	}
	a, all := api{base: n.http}, tr.acknowledged()
	inBucket := func(want int) func() error {
		return func() error {
			if got := visibleTraces(t, filepath.Join(dir, "blocks")); got != want {
				return fmt.Errorf("got %d traces in the bucket, want %d", got, want)
			}
			return nil
		}
	}
	until(t, "the block is uploaded", inBucket(4))
	n.kill()
	leaveFree(t, disk, 0, 0)
	n.launch()
	n.ready()
	var refused *refusal
	if err := newTraffic(t, tr.to, "", "refused").send(t.Context(), rng, 1, 1); !errors.As(err, &refused) {
		t.Errorf("got %v, want a refusal", err)
	}
	tr.check(n.http)
	req := traceapi.DeleteRequest{TraceIDs: []string{all[0].id}, Reason: "ticket 7"}
	a.administer(t, "POST", traceapi.Deletions, traceAdminToken, req, http.StatusOK, nil)
	n.kill()
	leaveFree(t, disk, 0, 0)
	n.launch()
	n.ready()
	until(t, "the trace is hidden", func() error { return a.onlyLeft(all[1:], all[:1]) })
	if audit, err := os.ReadFile(filepath.Join(dir, "ring-audit.jsonl")); !strings.Contains(string(audit), "ticket 7") {
		t.Errorf("got the audit file %q, %v; want the deletion", audit, err)
	}
	leaveFree(t, disk, plenty, plenty)
	until(t, "the trace has left the bucket", inBucket(3))
	until(t, "exports are taken again", func() error { return tr.send(t.Context(), rng, 1, 1) })
}

// The other write paths and the metrics-generator start with nothing free too, and catch up once there is room.
func TestEveryWriterRecoversFromNothingFree(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"partitions", "kafka"} {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			tempod(t)
			var remoteWrites atomic.Int64
			prometheus := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { remoteWrites.Add(1) }))
			t.Cleanup(prometheus.Close)
			settings := busy + "distributor: {write_path: " + path + "}\n" +
				"live_store: {max_block_duration: 700ms, partition_ring: {min_partition_owners_duration: 0s}}\n" +
				"metrics_generator: {registry: {collection_interval: 1s}, " +
				"storage: {remote_write: [{url: '" + prometheus.URL + "'}]}}\n"
			if path == "kafka" {
				settings += strings.ReplaceAll(kafka(t), t.Name(), "full-disk")
			}
			disk := smallDisk(t, 24<<20)
			n := single(t, filepath.Join(disk, "data"), settings)
			n.launch()
			n.ready()
			tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", path)
			rng := rand.New(rand.NewPCG(1, 2))
			send := func() error { return tr.send(t.Context(), rng, 4, 3) }
			isFound := func() error { return api{base: n.http}.allFound(tr.run, tr.acknowledged(), 1) }
			until(t, "an export is taken", send)
			n.kill()
			leaveFree(t, disk, 0, 0)
			n.launch()
			n.ready()
			if err := send(); (err == nil) != (path == "kafka") {
				t.Errorf("got %v, want a refusal unless Kafka stores the spans", err)
			}
			until(t, "all traces are found", isFound)
			until(t, "the generator has met the full disk", func() error {
				if log := n.logText(); path == "kafka" && !strings.Contains(log, "collection of generated metrics failed") {
					return errors.New("not yet")
				}
				return nil
			})
			before := remoteWrites.Load()
			leaveFree(t, disk, plenty, plenty)
			until(t, "exports are taken again", send)
			until(t, "blocks and samples are written again", func() error {
				got, want := visibleTraces(t, filepath.Join(disk, "data", "blocks")), len(tr.acknowledged())
				if samples := remoteWrites.Load() - before; got != want || samples == 0 {
					return fmt.Errorf("got %d traces in the bucket and %d remote writes, want %d and some", got, samples, want)
				}
				return isFound()
			})
		})
	}
}

// visibleTraces counts the traces in the visible blocks of a local bucket.
func visibleTraces(t *testing.T, dir string) (traces int) {
	for _, m := range visibleBlocks(t, dir) {
		traces += int(m.Traces)
	}
	return traces
}
