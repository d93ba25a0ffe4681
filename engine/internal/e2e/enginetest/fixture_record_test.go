package enginetest

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	coltrace "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	resource "go.opentelemetry.io/proto/otlp/resource/v1"
	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

var (
	recordedRelease  = flag.String("release", "", "the release of which TestRecordFixture writes the fixture")
	recordedPrograms = flag.String("programs", "", "the absolute path of the directory with its tempod and ringctl")
)

// The releases that did not store a kind of data yet.
var (
	withoutMarks     = []string{"0.1.0"}
	withoutBackups   = []string{"0.1.0", "0.2.0", "0.3.0"}
	withoutSummaries = []string{"0.1.0", "0.2.0", "0.3.0", "0.4.0"}
	withoutJournal   = []string{"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"}
)

// releaseWithWaits is the only release that let the spans of small tenants wait, which it noted in the file waited.
const releaseWithWaits = "0.3.0"

// TestRecordFixture lets the programs of a release store all kinds of data, and writes the fixture of that release.
// It needs etcd and consul on the PATH.
func TestRecordFixture(t *testing.T) {
	if *recordedRelease == "" {
		t.Skip("-release and -programs name no release; see docs/formats/releases.md")
	}
	// The spans are old from the start, so that the test of the fixture takes the same path today and years later.
	start := time.Now().UTC().AddDate(-1, 0, 0).Truncate(time.Hour)
	r := &recording{t: t, release: *recordedRelease, random: rand.New(rand.NewPCG(1, 2)),
		fixture: &fixture{dir: t.TempDir(), Start: start, End: start.Add(20 * time.Hour)}}
	r.recordRings("consul", startConsul(t))
	r.recordRings("etcd", startEtcd(t))
	r.kafka, r.broker = startFixtureKafka(t)
	r.recordOldBlocks()
	r.recordNewBlocks()
	r.recordWAL()
	r.recordKafka()
	r.pack(t, fixturePath(r.release))
}

// recording fills a fixture.
type recording struct {
	*fixture
	t       *testing.T
	release string
	random  *rand.Rand
	kafka   string
	broker  *kgo.Client
	node    *node // the running tempod
}

func (r *recording) start(dir, yaml string, flags ...string) {
	r.node = single(r.t, dir, yaml)
	r.node.program, r.node.args = filepath.Join(*recordedPrograms, "tempod"), append(r.node.args, flags...)
	r.node.launch()
	r.node.ready()
	until(r.t, "the partition is active", func() error { return partitionComplete(r.node, 1) })
}

// run runs a program of the release to its end, and returns its output.
func (r *recording) run(program string, args ...string) []byte {
	return r.runAtHome(r.path(fixtureHome), program, args...)
}

func (r *recording) runAtHome(home, program string, args ...string) []byte {
	cmd := exec.CommandContext(r.t.Context(), filepath.Join(*recordedPrograms, program), args...)
	cmd.Env = []string{"HOME=" + home}
	cmd.Stderr = r.t.Output()
	out, err := cmd.Output()
	if err != nil {
		r.t.Fatalf("%s %v: %v\n%s", program, args, err, out)
	}
	return out
}

// recordOldBlocks leaves what the backend worker and the block-builder write.
func (r *recording) recordOldBlocks() {
	r.start(r.path(fixtureData), fixtureSettings{kafka: r.kafka,
		ingester:   "max_block_duration: 300ms, trace_idle_period: 100ms, complete_block_timeout: 5s",
		compaction: "compaction_cycle: 200ms, compaction_settle: 100ms, compacted_block_retention: 1s",
		overrides:  "  expired: {compaction: {block_retention: 1s}}\n",
	}.yaml(r.t))
	r.send(byKafka, r.export(0, 2, true))
	r.setLimits()
	if !slices.Contains(withoutMarks, r.release) {
		r.pinOneOf(r.send(tenantExpired, r.export(0, 2, true)))
	}
	for hour := range 16 {
		r.send(tenantIndexed, r.export(hour, 1, false))
		r.awaitFiles("blocks/indexed/*/meta.json", hour+1)
	}
	ids := r.send(tenantMixed, r.export(0, 3, true))
	r.deleteTrace(ids[0])
	r.awaitFiles("blocks/mixed/*/meta.json", 1)
	r.send(tenantMixed, r.plainExport(0, 2048)) // a smaller hour gets no summary
	r.awaitIndex(tenantMixed, "one merged block", func(x *catalog.Index) bool {
		hasSummary := len(x.Summaries) == 1 || slices.Contains(withoutSummaries, r.release)
		return len(x.Blocks) == 1 && x.Blocks[0].Level > 0 && x.Blocks[0].Spans > 2048 && hasSummary
	})
	r.awaitIndex(tenantIndexed, "a trace index", func(x *catalog.Index) bool { return len(x.Traces) == 1 })
	r.awaitFiles("blocks/mixed/*/meta.json", 1)
	r.awaitFiles("blocks/kafka/*/meta.json", 1)
	r.awaitFiles("blocks/expired/*/meta.json", 0)
	r.awaitFiles("wal/ingester/blocks/*/*/meta.json", 0)
	r.node.stop()
}

// recordNewBlocks leaves a backup, a block that is also on the disk of the ingester, and a deletion of which the
// backend worker does not know yet.
func (r *recording) recordNewBlocks() {
	r.start(r.path(fixtureData), fixtureSettings{kafka: r.kafka, compaction: "compaction_cycle: 1h",
		ingester: "max_block_duration: 1h, flush_all_on_shutdown: true"}.yaml(r.t))
	ids := r.send(tenantMixed, r.export(2, 3, true))
	r.run("ringctl", "context", "set", "staging", "--http", "http://127.0.0.1:3200", "--product", "tempo", "--rf", "3")
	r.run("ringctl", "context", "set", "prod", "--seeds", r.node.addr("gossip"), "--label", "tempod", "--read-only")
	r.run("ringctl", "context", "use", "prod")
	r.Contexts = r.run("ringctl", "context", "list", "-o", "json")
	r.run("ringctl", "history", "record", r.path(fixtureHistory), "--observe", "--interval", "1s", "--for", "4s")
	must(r.t, page(r.node, "/ingester/ring", &r.Recorded))
	r.node.stop()

	r.node.launch()
	r.node.ready()
	r.deleteTrace(ids[0])
	r.HasBackup = !slices.Contains(withoutBackups, r.release)
	if r.HasBackup {
		r.run("tempod", slices.Concat([]string{"backup", "--node", r.node.addr("grpc"), "--to", r.path(fixtureBackup)},
			r.node.args)...)
		for i := range r.Exports {
			r.Exports[i].InBackup = true
		}
	}
	r.node.stop()
}

// recordWAL kills a process that has spans only in its WALs and in Kafka.
func (r *recording) recordWAL() {
	settings := fixtureSettings{kafka: r.kafka, ingester: "max_block_duration: 1h"}
	if r.release == releaseWithWaits {
		settings.ingester = "" // setting the duration turned the waits off
	}
	r.start(r.path(fixtureData), settings.yaml(r.t)+onLoopback,
		"--target=distributor,ingester,live-store,querier,query-frontend")
	if r.release == releaseWithWaits {
		<-time.After(70 * time.Second) // spans waited only if the ring had not changed for a heartbeat timeout
	}
	r.send(tenantMixed, r.export(3, 2, true))
	r.send(byPartition, r.export(0, 2, true))
	r.send(byKafka, r.export(1, 2, true))
	// A sender repeats an export whose spans are in a merged block, and one of whose traces was deleted.
	repeated := r.Exports[slices.IndexFunc(r.Exports, func(e fixtureExport) bool { return e.Tenant == tenantMixed })]
	r.deliver(tenantMixed, r.spansOf(r.t, repeated).ResourceSpans)
	if r.release == releaseWithWaits {
		for i := range 100 { // small tenants waited only if there were more than a hundred
			r.send(fmt.Sprint("small-", i), r.plainExport(0, 1))
		}
		<-time.After(5 * time.Minute) // the default of max_block_duration
		r.awaitFiles("wal/ingester/waited", 1)
	}
	if !slices.Contains(withoutMarks, r.release) {
		var deletions traceapi.DeletionList
		api{r.node.http, tenantMixed}.administer(r.t, "GET", traceapi.Deletions, "", nil, http.StatusOK, &deletions)
		var pins traceapi.PinList
		api{r.node.http, tenantExpired}.administer(r.t, "GET", traceapi.Pins, "", nil, http.StatusOK, &pins)
		r.Deletions, r.Pins = deletions.Deletions, pins.Pins
	}
	if !slices.Contains(withoutJournal, r.release) {
		r.recordCluster()
	}
	r.node.kill()
}

// recordKafka copies the records of the topic, and the offsets that the consumers have committed.
func (r *recording) recordKafka() {
	admin := kadm.NewClient(r.broker)
	ends, err := admin.ListEndOffsets(r.t.Context(), fixtureTopic)
	must(r.t, err)
	r.broker.AddConsumeTopics(fixtureTopic)
	for int64(len(r.Records)) < ends[fixtureTopic][0].Offset {
		fetches := r.broker.PollFetches(r.t.Context())
		must(r.t, fetches.Err())
		for _, record := range fetches.Records() {
			if string(record.Key) != byKafka {
				r.t.Fatalf("the spans of tenant %s are in Kafka, want them in a WAL", record.Key)
			}
			r.Records = append(r.Records, kafkaRecord{record.Key, record.Value, record.Headers, record.Timestamp})
		}
	}
	groups, err := admin.ListGroups(r.t.Context())
	must(r.t, err)
	r.Offsets = map[string]kafkaOffsets{}
	for _, group := range groups.Groups() {
		committed, err := admin.FetchOffsets(r.t.Context(), group)
		must(r.t, err)
		o := committed[fixtureTopic][0]
		r.Offsets[group] = kafkaOffsets{fixtureTopic: {0: {o.At, o.Metadata}}}
	}
}

// export returns traces that use every field of a span. They begin in the middle of an hour of the fixture.
func (r *recording) export(hour, traces int, withArrays bool) []*otlp.ResourceSpans {
	tr := &traffic{run: "fixture", age: time.Since(r.Start.Add(time.Duration(hour)*time.Hour + 30*time.Minute))}
	request, _ := tr.export(r.random, int64(len(r.Exports)), traces, 3)
	eachSpan(request.ResourceSpans, func(_ string, _ *otlp.ResourceSpans, _ *otlp.ScopeSpans, s *otlp.Span) {
		if withArrays {
			s.Attributes = append(s.Attributes, array("tags", text("", "urgent"), text("", s.Name)),
				array("codes", number("", 7), number("", 503)))
		}
	})
	return request.ResourceSpans
}

func array(key string, elements ...*common.KeyValue) *common.KeyValue {
	var values common.ArrayValue
	for _, e := range elements {
		values.Values = append(values.Values, e.Value)
	}
	return &common.KeyValue{Key: key, Value: &common.AnyValue{Value: &common.AnyValue_ArrayValue{ArrayValue: &values}}}
}

// plainExport returns one trace whose spans are so alike that they take little room.
func (r *recording) plainExport(hour, spans int) []*otlp.ResourceSpans {
	id := binary.BigEndian.AppendUint64([]byte("ordinary"), uint64(len(r.Exports)))
	start := uint64(r.Start.Add(time.Duration(hour)*time.Hour + 40*time.Minute).UnixNano())
	scope := &otlp.ScopeSpans{}
	for i := range spans {
		scope.Spans = append(scope.Spans, &otlp.Span{TraceId: id, SpanId: binary.BigEndian.AppendUint64(nil, uint64(i+1)),
			Name: "poll", StartTimeUnixNano: start, EndTimeUnixNano: start + 1000})
	}
	service := &resource.Resource{Attributes: []*common.KeyValue{text("service.name", "poller")}}
	return []*otlp.ResourceSpans{{Resource: service, ScopeSpans: []*otlp.ScopeSpans{scope}}}
}

func (r *recording) deliver(tenant string, spans []*otlp.ResourceSpans) {
	tr := newTraffic(r.t, func() string { return r.node.addr("otlp-http") }, tenant, "")
	must(r.t, tr.deliver(r.t.Context(), &coltrace.ExportTraceServiceRequest{ResourceSpans: spans}))
}

// send stores an export, adds it to the fixture, and returns the IDs of its traces.
func (r *recording) send(tenant string, spans []*otlp.ResourceSpans) (ids []string) {
	r.deliver(tenant, spans)
	raw, err := proto.Marshal(&otlp.TracesData{ResourceSpans: spans})
	must(r.t, err)
	file := fmt.Sprintf("sent/%d.otlp", len(r.Exports))
	must(r.t, os.MkdirAll(r.path("sent"), 0o700))
	must(r.t, os.WriteFile(r.path(file), raw, 0o600))
	r.Exports = append(r.Exports, fixtureExport{Tenant: tenant, File: file})
	eachSpan(spans, func(id string, _ *otlp.ResourceSpans, _ *otlp.ScopeSpans, _ *otlp.Span) { ids = append(ids, id) })
	slices.Sort(ids)
	return slices.Compact(ids)
}

// deleteTrace deletes a trace of the last export, if the release can do that.
func (r *recording) deleteTrace(id string) {
	if slices.Contains(withoutMarks, r.release) {
		return
	}
	request := traceapi.DeleteRequest{TraceIDs: []string{id}, Reason: "ticket " + id[:4]}
	api{r.node.http, tenantMixed}.administer(r.t, "POST", traceapi.Deletions, traceAdminToken, request, http.StatusOK, nil)
	r.Exports[len(r.Exports)-1].Gone = []string{id}
}

// pinOneOf pins the first trace of the last export. The others expire.
func (r *recording) pinOneOf(ids []string) {
	api{r.node.http, tenantExpired}.administer(r.t, "PUT", traceapi.Pins+"/"+ids[0], traceAdminToken,
		traceapi.PinRequest{Reason: "incident"}, http.StatusOK, nil)
	r.Exports[len(r.Exports)-1].Gone = ids[1:]
}

func (r *recording) setLimits() {
	r.Limits = json.RawMessage(`{"metrics_generator":{"collection_interval":"30s"}}`)
	request, err := http.NewRequestWithContext(r.t.Context(), http.MethodPost, r.node.http()+"/api/overrides",
		strings.NewReader(string(r.Limits)))
	must(r.t, err)
	request.Header.Set("X-Scope-OrgID", tenantMixed)
	request.Header.Set("If-Match", "0")
	response, err := http.DefaultClient.Do(request)
	must(r.t, err)
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		r.t.Fatalf("set the limits: got %s, want 200", response.Status)
	}
}

// awaitFiles waits until a number of files in the data directory match a pattern.
func (r *recording) awaitFiles(pattern string, want int) {
	until(r.t, pattern, func() error {
		got, err := filepath.Glob(filepath.Join(r.path(fixtureData), pattern))
		if len(got) != want {
			return errors.Join(fmt.Errorf("got %d files, want %d", len(got), want), err)
		}
		return nil
	})
}

func (r *recording) awaitIndex(tenant, what string, holds func(*catalog.Index) bool) {
	until(r.t, "the index of "+tenant+" has "+what, func() error {
		x, err := r.readIndex(r.t, tenant)
		if err == nil && !holds(x) {
			return fmt.Errorf("got %d blocks, the summaries %v and the trace indexes %v", len(x.Blocks), x.Summaries, x.Traces)
		}
		return err
	})
}
