package enginetest

import (
	"archive/tar"
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// A fixture is an archive with what the programs of one release have stored, and with what must be read from it.
// TestRecordFixture writes one, and TestStoredDataOpensWhole reads all. See docs/formats/releases.md.
type fixture struct {
	dir string // the content of the archive, at the names below

	// Start and End cover the times of all spans. They are whole hours, so that queries can use summaries.
	Start, End time.Time
	Exports    []fixtureExport
	Deletions  []traceapi.Deletion // of tenantMixed
	Pins       []traceapi.Pin      // of tenantExpired
	Limits     json.RawMessage     // that tenantMixed has set itself
	HasBackup  bool

	Records []kafkaRecord
	Offsets map[string]kafkaOffsets // by consumer group

	Entries []ringEntry
	Cluster *fixtureCluster // nil before 0.8.0

	Contexts json.RawMessage  // the output of ringctl context list
	Recorded ringapi.RingPage // the ring of the ingesters while the history was recorded
}

// The names in an archive.
const (
	fixtureManifest = "fixture.json"
	fixtureData     = "data"
	fixtureBackup   = "backup"
	fixtureHome     = "home"
	fixtureHistory  = "rings.history"
)

// The tenants of a fixture. There are also byPartition and byKafka, which use the other write paths.
const (
	tenantMixed   = "mixed"   // has merged and new blocks, spans in the WAL, a summary and deletions
	tenantIndexed = "indexed" // has enough blocks for a trace index, all without arrays
	tenantExpired = "expired" // has only a pinned trace left
	byKafka       = "kafka"
)

// fixtureExport is an export that the release has acknowledged.
type fixtureExport struct {
	Tenant   string
	File     string   // with the spans as OTLP
	Gone     []string // the IDs of traces that were deleted or have expired
	InBackup bool
}

// kafkaRecord is a record of the topic's only partition.
type kafkaRecord struct {
	Key, Value []byte
	Headers    []kgo.RecordHeader
	Timestamp  time.Time
}

// kafkaOffsets has what a consumer group has committed, by topic and partition.
type kafkaOffsets map[string]map[int32]kafkaOffset

type kafkaOffset struct {
	At       int64
	Metadata string
}

// ringEntry is a key of etcd or Consul, with the page of its ring as the release showed it.
type ringEntry struct {
	Store, Ring, Key string
	Value            []byte
	Page             json.RawMessage
}

func fixturePath(release string) string {
	return filepath.Join("testdata", "releases", release+".tar.zst")
}

func (f *fixture) path(name string) string { return filepath.Join(f.dir, name) }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// pack writes the archive. It keeps the times of the files, because a replica takes the age of its WAL from them.
func (f *fixture) pack(t *testing.T, path string) {
	manifest, err := json.Marshal(f)
	must(t, err)
	must(t, os.WriteFile(f.path(fixtureManifest), manifest, 0o600))
	var archive bytes.Buffer
	compressed, err := zstd.NewWriter(&archive, zstd.WithEncoderLevel(zstd.SpeedBestCompression))
	must(t, err)
	w, files := tar.NewWriter(compressed), os.DirFS(f.dir)
	must(t, fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		isBallast := strings.Contains(name, "reserve/") // megabytes of random bytes, which tempod writes again
		if err != nil || entry.IsDir() || isBallast {
			return err
		}
		info, err := entry.Info()
		must(t, err)
		content, err := fs.ReadFile(files, name)
		must(t, err)
		must(t, w.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(content)), ModTime: info.ModTime()}))
		_, err = w.Write(content)
		return err
	}))
	must(t, w.Close())
	must(t, compressed.Close())
	must(t, os.WriteFile(path, archive.Bytes(), 0o644))
}

// unpackFixture extracts an archive into a directory of the test.
func unpackFixture(t *testing.T, path string) *fixture {
	f := &fixture{dir: t.TempDir()}
	archive, err := os.ReadFile(path)
	must(t, err)
	compressed, err := zstd.NewReader(bytes.NewReader(archive))
	must(t, err)
	defer compressed.Close()
	for r := tar.NewReader(compressed); ; {
		header, err := r.Next()
		if err == io.EOF {
			break
		}
		must(t, err)
		content, err := io.ReadAll(r)
		must(t, err)
		file := f.path(header.Name)
		must(t, os.MkdirAll(filepath.Dir(file), 0o700))
		must(t, os.WriteFile(file, content, 0o600))
		must(t, os.Chtimes(file, header.ModTime, header.ModTime))
	}
	manifest, err := os.ReadFile(f.path(fixtureManifest))
	must(t, err)
	must(t, json.Unmarshal(manifest, f))
	return f
}

// spansOf reads the spans of an export.
func (f *fixture) spansOf(t *testing.T, e fixtureExport) *otlp.TracesData {
	raw, err := os.ReadFile(f.path(e.File))
	must(t, err)
	var data otlp.TracesData
	must(t, proto.Unmarshal(raw, &data))
	return &data
}

// eachSpan visits the spans of an export.
func eachSpan(all []*otlp.ResourceSpans, visit func(traceID string, rs *otlp.ResourceSpans, ss *otlp.ScopeSpans,
	s *otlp.Span)) {
	for _, rs := range all {
		for _, ss := range rs.ScopeSpans {
			for _, s := range ss.Spans {
				visit(hex.EncodeToString(s.TraceId), rs, ss, s)
			}
		}
	}
}

const fixtureTopic = "spans"

// brokerFiles are the state of a kfake broker with an empty topic that deletes no record, however old it is. The topic
// always has the same ID, because tempod would take another ID for the loss of the recorded topic. kfake takes an ID
// only from these files.
var brokerFiles = fstest.MapFS{
	"meta.json": {Data: []byte(`{"version": 1, "cluster_id": "kfake"}`)},
	"topics.json": {Data: []byte(`{"version": 1, "topics": [{"name": "` + fixtureTopic + `", "partitions": 1,
		"id": "AQIDBAAAAAAAAAAAAAAAAA==", "replicas": 1, "configs": {"retention.ms": "-1"}}]}`)},
}

func startFixtureKafka(t *testing.T) (address string, client *kgo.Client) {
	dir := t.TempDir()
	must(t, os.CopyFS(dir, brokerFiles))
	broker, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.DataDir(dir))
	must(t, err)
	t.Cleanup(broker.Close)
	if topic := broker.TopicInfo(fixtureTopic); topic == nil || topic.TopicID != [16]byte{1, 2, 3, 4} {
		t.Fatalf("got the topic %+v; adapt brokerFiles to this version of kfake", topic)
	}
	address = broker.ListenAddrs()[0]
	client, err = kgo.NewClient(kgo.SeedBrokers(address))
	must(t, err)
	t.Cleanup(client.Close)
	return address, client
}

// fixtureSettings are those in which the runs on a fixture differ.
type fixtureSettings struct {
	kafka      string // the address of the broker; empty for none
	ingester   string // further keys of the section
	compaction string // further keys of the section
	admin      string // further keys of the section ring_admin
	overrides  string // further entries of the overrides file
}

// yaml returns a configuration that all releases understand. Its retention outlasts every fixture.
func (s fixtureSettings) yaml(t *testing.T) string {
	overrides, ingest := "overrides:\n  partitions: {ingestion: {write_path: partitions}}\n"+s.overrides, ""
	if s.kafka != "" {
		overrides += "  kafka: {ingestion: {write_path: kafka}}\n"
		ingest = fmt.Sprintf("ingest: {kafka: {address: %q, topic: %s, section_duration: 1s}}\n", s.kafka, fixtureTopic)
	}
	file := filepath.Join(t.TempDir(), "overrides.yaml")
	must(t, os.WriteFile(file, []byte(overrides), 0o600))
	return fmt.Sprintf(`multitenancy_enabled: true
distributor: {write_path: replicated}
ingester: {lifecycler: {num_tokens: 8, ring: {heartbeat_period: 1s}}, %s}
live_store: {partition: 0, max_block_duration: 1h, partition_ring: {min_partition_owners_duration: 1ms}}
storage: {trace: {blocklist_poll: 300ms}}
backend_worker: {compaction: {block_retention: 876000h, %s}}
overrides: {per_tenant_override_config: %q, user_configurable_overrides: {enabled: true}}
`, s.ingester, s.compaction, file) + ingest + withAdminToken(t, s.admin)
}
