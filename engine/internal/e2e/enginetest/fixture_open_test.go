package enginetest

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	otlp "go.opentelemetry.io/proto/otlp/trace/v1"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/command"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/traceindex"
	"github.com/ringctl/ringctl/internal/ops/history"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// TestStoredDataOpensWhole reads the fixture of each release in the changelog.
func TestStoredDataOpensWhole(t *testing.T) {
	t.Parallel()
	changelog, err := os.ReadFile("../../../../CHANGELOG.md")
	must(t, err)
	fixtures, err := filepath.Glob(fixturePath("*"))
	must(t, err)
	for _, heading := range regexp.MustCompile(`(?m)^## ([\d.]+)\r?$`).FindAllSubmatch(changelog, -1) {
		if release := string(heading[1]); !slices.Contains(fixtures, fixturePath(release)) {
			t.Errorf("release %s has no fixture; see docs/formats/releases.md", release)
		}
	}
	for _, path := range fixtures {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".tar.zst"), func(t *testing.T) {
			t.Parallel()
			f := unpackFixture(t, path)
			t.Run("ring entries", f.checkRingEntries)
			t.Run("contexts", f.checkContexts)
			t.Run("history", f.checkHistory)
			t.Run("indexes and summaries", f.checkShortcuts) // before a backend worker can replace them
			t.Run("data directory and Kafka", f.checkDataDirectory)
			if f.HasBackup {
				t.Run("backup", f.checkBackup)
			}
			if f.Cluster != nil {
				t.Run("cluster", unpackFixture(t, path).checkCluster) // the other checks have changed their copy
			}
		})
	}
}

func (f *fixture) checkContexts(t *testing.T) {
	var out strings.Builder
	code := command.Run(t.Context(), command.Env{Args: []string{"context", "list", "-o", "json"},
		Stdout: &out, Stderr: t.Output(),
		Getenv: func(name string) string { return map[string]string{"HOME": f.path(fixtureHome)}[name] }})
	var got, want struct{ Items []map[string]any }
	must(t, errors.Join(json.Unmarshal([]byte(out.String()), &got), json.Unmarshal(f.Contexts, &want)))
	if code != 0 || len(want.Items) == 0 || !reflect.DeepEqual(got, want) {
		t.Errorf("got the exit code %d and %v, want %v", code, got, want)
	}
}

// checkHistory expects a snapshot for each line, each with the same ingester, whose heartbeat advances.
func (f *fixture) checkHistory(t *testing.T) {
	lines, err := os.ReadFile(f.path(fixtureHistory))
	must(t, err)
	want := f.Recorded.Shards[0]
	var heartbeats []int64
	for snapshot, err := range history.Read(strings.NewReader(string(lines)), model.Options{}) {
		must(t, err)
		at := slices.IndexFunc(snapshot.Rings, func(r model.Ring) bool { return r.Key == f.Recorded.Key })
		if at < 0 || len(snapshot.Rings[at].Instances) != 1 {
			t.Fatalf("got the rings %+v, want %s with one instance", snapshot.Rings, f.Recorded.Key)
		}
		got := snapshot.Rings[at].Instances[0]
		if got.ID != want.ID || got.Addr != want.Address || !slices.Equal(got.TokenValues, want.Tokens) {
			t.Errorf("got %+v, want %+v", got, want)
		}
		heartbeats = append(heartbeats, got.Heartbeat.Unix())
	}
	snapshots := strings.Count(string(lines), "\n") - 1 // the first line names the format
	if len(heartbeats) != snapshots || !slices.IsSorted(heartbeats) || heartbeats[0] == heartbeats[snapshots-1] {
		t.Errorf("got the heartbeats %v, want %d that advance", heartbeats, snapshots)
	}
}

func (f *fixture) bucket(t *testing.T) *local.Bucket {
	b, err := local.OpenExisting(filepath.Join(f.path(fixtureData), "blocks"))
	must(t, err)
	return b
}

func (f *fixture) readIndex(t *testing.T, tenant string) (*catalog.Index, error) {
	return catalog.ReadIndex(t.Context(), f.bucket(t), tenant)
}

// checkShortcuts reads the objects that only make queries faster. Queries would hide a failure to read them.
func (f *fixture) checkShortcuts(t *testing.T) {
	x, err := f.readIndex(t, tenantIndexed)
	must(t, err)
	traces := traceindex.Open(f.bucket(t), catalog.TraceIndexPrefix+tenantIndexed+"/"+x.Traces[0].ID)
	for hexID := range f.tenants(t, false)[tenantIndexed].traces {
		id, err := hex.DecodeString(hexID)
		must(t, err)
		found, err := traces.Find(t.Context(), trace.ID(id))
		must(t, err)
		if len(found) != 1 || trace.ID(x.Blocks[x.Traces[0].Positions[found[0]]].MinTrace) != trace.ID(id) {
			t.Errorf("trace %s: got the blocks %v of the trace index, want the block with only this trace", hexID, found)
		}
	}
	x, err = f.readIndex(t, tenantMixed)
	must(t, err)
	for _, object := range x.Summaries {
		name, ok := summary.ParseName(object)
		if !ok {
			t.Fatalf("%s is not the name of a summary", object)
		}
		content, err := os.ReadFile(filepath.Join(f.bucket(t).Root(), tenantMixed, object))
		must(t, err)
		s, err := summary.Open(t.Context(), name, summary.Bytes(content))
		must(t, err)
		must(t, s.Verify(t.Context()))
	}
}

// checkDataDirectory starts tempod on the directory of the killed process, and on a broker with the same records.
func (f *fixture) checkDataDirectory(t *testing.T) {
	settings := fixtureSettings{kafka: f.restoreKafka(t)}
	f.checkContent(t, startOn(t, f.path(fixtureData), settings.yaml(t)), false)
}

// restoreKafka returns the address of a broker with the recorded records and offsets.
func (f *fixture) restoreKafka(t *testing.T) string {
	address, broker := startFixtureKafka(t)
	for _, r := range f.Records {
		record := &kgo.Record{Topic: fixtureTopic, Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: r.Timestamp}
		must(t, broker.ProduceSync(t.Context(), record).FirstErr())
	}
	for group, committed := range f.Offsets {
		o := committed[fixtureTopic][0]
		offsets := kadm.Offsets{}
		offsets.Add(kadm.Offset{Topic: fixtureTopic, At: o.At, LeaderEpoch: -1, Metadata: o.Metadata})
		must(t, kadm.NewClient(broker).CommitAllOffsets(t.Context(), group, offsets))
	}
	return address
}

func (f *fixture) checkBackup(t *testing.T) {
	n := single(t, t.TempDir(), fixtureSettings{}.yaml(t))
	args := append([]string{"restore", "--from", f.path(fixtureBackup)}, n.args...)
	if out, err := exec.CommandContext(t.Context(), tempod(t), args...).CombinedOutput(); err != nil {
		t.Fatalf("restore: got %v and\n%s\nwant success", err, out)
	}
	n.launch()
	f.checkContent(t, n.ready(), true)
}

// storedTenant holds the expected results for one tenant.
type storedTenant struct {
	traces  map[string]sent
	gone    []string
	matches map[string]map[string]int // by query and trace ID, the number of spans that match
}

// fixtureQueries select spans by each kind of column. A span matches a query if it has the attribute beside it.
var fixtureQueries = map[string]string{
	`{ }`: "",
	`{ span.text = "täxt" && span.flag = true && span.share = 0.25 && span.number >= 0 && name =~ "step .*" }`: "text",
	`{ resource.run = "fixture" && instrumentation:version = "1.2.3" && kind != unspecified }`:                 "text",
	`{ status = error && statusMessage = "upstream timed out" && event.attempt = 2 && link.why = "batch" }`:    "list",
	`{ span.tags = "urgent" && span.codes = 503 }`:                                                             "tags",
}

// tenants derives the expected results from the exports.
func (f *fixture) tenants(t *testing.T, onlyBackup bool) map[string]*storedTenant {
	all := map[string]*storedTenant{}
	for _, e := range f.Exports {
		if onlyBackup && !e.InBackup {
			continue
		}
		if all[e.Tenant] == nil {
			all[e.Tenant] = &storedTenant{traces: map[string]sent{}, matches: map[string]map[string]int{}}
		}
		tenant := all[e.Tenant]
		tenant.gone = append(tenant.gone, e.Gone...)
		eachSpan(f.spansOf(t, e).ResourceSpans, func(id string, rs *otlp.ResourceSpans, ss *otlp.ScopeSpans, s *otlp.Span) {
			if !slices.Contains(e.Gone, id) {
				tenant.add(id, canonical(rs, ss, s), s)
			}
		})
	}
	return all
}

func (s *storedTenant) add(id string, content []byte, span *otlp.Span) {
	if _, ok := s.traces[id]; !ok {
		s.traces[id] = sent{id: id, spans: map[string][]byte{}}
	}
	s.traces[id].spans[string(span.SpanId)] = content
	for q, key := range fixtureQueries {
		if key != "" && !slices.ContainsFunc(span.Attributes, func(a *common.KeyValue) bool { return a.Key == key }) {
			continue
		}
		if s.matches[q] == nil {
			s.matches[q] = map[string]int{}
		}
		s.matches[q][id]++
	}
}

// checkContent compares all that a process serves with the fixture.
func (f *fixture) checkContent(t *testing.T, n *node, onlyBackup bool) {
	for name, tenant := range f.tenants(t, onlyBackup) {
		// A result may be partial while the process starts. The first complete result must be right.
		var err error
		until(t, "complete results for "+name, func() error {
			if err = f.checkTenant(api{n.http, name}, tenant); errors.Is(err, errPartial) {
				return err
			}
			return nil
		})
		if err != nil {
			t.Errorf("tenant %s: %v", name, err)
		}
	}
	var deletions traceapi.DeletionList
	api{n.http, tenantMixed}.administer(t, "GET", traceapi.Deletions, "", nil, http.StatusOK, &deletions)
	if !slices.EqualFunc(deletions.Deletions, f.Deletions, func(got, want traceapi.Deletion) bool {
		got.State = want.State // the backend worker goes on
		return got == want
	}) {
		t.Errorf("got the deletions %+v, want %+v", deletions.Deletions, f.Deletions)
	}
	var pins traceapi.PinList
	api{n.http, tenantExpired}.administer(t, "GET", traceapi.Pins, "", nil, http.StatusOK, &pins)
	if !slices.Equal(pins.Pins, f.Pins) {
		t.Errorf("got the pins %+v, want %+v", pins.Pins, f.Pins)
	}
	var got, want struct {
		Generator struct {
			Interval string `json:"collection_interval"`
		} `json:"metrics_generator"`
	}
	api{n.http, tenantMixed}.administer(t, "GET", "/api/overrides", "", nil, http.StatusOK, &got)
	must(t, json.Unmarshal(f.Limits, &want))
	if got != want {
		t.Errorf("got the limits %+v, want %+v", got, want)
	}
}

func (f *fixture) checkTenant(a api, want *storedTenant) error {
	for _, s := range want.traces {
		if err := a.isWhole(s); err != nil {
			return err
		}
	}
	for _, id := range want.gone {
		if err := a.isWhole(sent{id: id}); err != nil {
			return fmt.Errorf("a trace that is gone: %w", err)
		}
	}
	if a.tenant == tenantExpired { // only lookups by ID read pins
		return nil
	}
	for q, matches := range want.matches {
		if err := errors.Join(f.checkSearch(a, q, matches), f.checkCount(a, q, matches)); err != nil {
			return fmt.Errorf("%s: %w", q, err)
		}
	}
	return nil
}

// query sends a query about the time of the fixture.
func (f *fixture) query(a api, path, q string, into any) error {
	target := fmt.Sprintf("%s?start=%d&end=%d&q=%s", path, f.Start.Unix(), f.End.Unix(), url.QueryEscape(q))
	code, body, err := a.ask(target, "application/json")
	if err != nil {
		return err
	}
	if code != http.StatusOK {
		return fmt.Errorf("%s: %d %s", path, code, body)
	}
	var mark struct{ Status, Message string } // the result of a metrics query has it in place of a header
	if err := errors.Join(json.Unmarshal(body, &mark), json.Unmarshal(body, into)); err != nil {
		return err
	}
	if mark.Status == "PARTIAL" {
		return fmt.Errorf("%s: %w: %s", path, errPartial, mark.Message)
	}
	return nil
}

func (f *fixture) checkSearch(a api, q string, want map[string]int) error {
	var found searchAnswer
	if err := f.query(a, "/api/search", q, &found); err != nil {
		return err
	}
	got := map[string]int{}
	for _, t := range found.Traces {
		got[fmt.Sprintf("%032s", t.TraceID)] += t.SpanSet.Matched
	}
	if !maps.Equal(got, want) {
		return fmt.Errorf("a search matches the spans %v, want %v", got, want)
	}
	return nil
}

func (f *fixture) checkCount(a api, q string, matches map[string]int) error {
	var got struct{ Series []struct{ Value int } }
	if err := f.query(a, "/api/metrics/query", q+" | count_over_time()", &got); err != nil {
		return err
	}
	want := 0
	for _, spans := range matches {
		want += spans
	}
	if len(got.Series) != 1 || got.Series[0].Value != want {
		return fmt.Errorf("got the count %+v, want %d", got.Series, want)
	}
	return nil
}
