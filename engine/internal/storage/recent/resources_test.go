package recent

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// spansWithResources returns traces of two spans. Each span has a resource of its own, and some have the service.
func spansWithResources(r *rand.Rand, spans int, service trace.Value) []byte {
	var b trace.Builder
	text := func(s string) trace.Value { return trace.StringValue([]byte(s)) }
	names := []trace.Value{text("a"), text("b"), text(""), service, {}}
	for i := range spans {
		id := make([]byte, 32)
		r.Read(id)
		attrs := []trace.Attr{
			{Key: []byte("instance"), Value: text(fmt.Sprintf("%x", id))},
			{Key: []byte(columnar.ServiceAttr), Value: names[r.Intn(len(names))]},
			{Key: fmt.Append(nil, "k", r.Intn(3)), Value: trace.IntValue(r.Int63n(3))},
			{Key: []byte(columnar.ServiceAttr), Value: text("a repeated key")},
		}
		b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: attrs})})
		b.SetScope(&trace.Group{Raw: trace.AppendScope(nil, &trace.Scope{Name: fmt.Append(nil, "lib", i%3)})})
		s := trace.Span{StatusCode: trace.StatusCode(r.Intn(3)), Start: uint64(querytest.Epoch + 1 + r.Int63n(60e9))}
		binary.BigEndian.PutUint64(s.TraceID[:], uint64(i/2)+1)
		s.SpanID[7], s.ParentID[7], s.End = byte(i%2+1), byte(i%2), s.Start
		s.Attrs = []trace.Attr{{Key: fmt.Append(nil, "k", 2+r.Intn(2)), Value: trace.IntValue(r.Int63n(3))}}
		b.AddSpan(&s)
	}
	return b.Append(nil)
}

// A block with many resources answers from its list of keys and its table of services where it can. Its results are
// those of the reference, and of a head with the same spans.
func TestManyResources(t *testing.T) {
	testsize.OnlyLong(t)
	t.Run("services in their column", func(t *testing.T) { checkManyResources(t, trace.StringValue([]byte("é")), true) })
	t.Run("a number", func(t *testing.T) { checkManyResources(t, trace.IntValue(1), false) })
	t.Run("invalid text", func(t *testing.T) { checkManyResources(t, trace.StringValue([]byte("\xff")), false) })
}

func checkManyResources(t *testing.T, service trace.Value, listed bool) {
	otlp := spansWithResources(rand.New(rand.NewSource(1)), 4400, service)
	reference, err := querytest.NewReference([][]byte{otlp})
	if err != nil {
		t.Fatal(err)
	}
	cols, err := NewColumns(otlp)
	if err != nil {
		t.Fatal(err)
	}
	head, err := NewSource("head", otlp)
	if err != nil {
		t.Fatal(err)
	}
	stored := sealed(t, t.TempDir(), cols, block.WriterOptions{GroupRows: 1500})
	if first := stored.Segments()[0]; first.Columns(nil, columnar.ScopeIntrinsic, columnar.KeyService) == nil {
		t.Fatal("got a block without a table of services, want one with enough resources for it")
	}
	if got := stored.Meta().ServicesListed; got != listed {
		t.Fatalf("services_listed: got %v, want %v", got, listed)
	}
	req := metrics.Request{Start: querytest.Epoch, End: querytest.Epoch + 60e9, Instant: true}
	for _, spans := range []string{
		`{ }`, `{ resource.service.name = "a" }`, `{ .service.name != "a" && status = error }`, `{ .service.name = 1 }`,
		`{ .k1 = 1 }`, `{ .k2 = 1 }`, `{ .k3 = 1 }`, `{ .k3 != 1 }`, `{ .k3 = nil }`,
		`{ .k3 != nil }`, `{ resource.k3 = nil }`, `{ resource.k3 != 1 }`, `{ .k3 > .k0 }`,
	} {
		req.Query = spans + " | count_over_time()"
		checkCount(t.Context(), t, reference, []columnar.Source{stored}, req)
		if got, want := resourceResults(t, stored, spans), resourceResults(t, head, spans); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %.600s, want %.600s", spans, fmt.Sprint(got), fmt.Sprint(want))
		}
	}
	req.Query = "{ nestedSetParent < 0 } | compare({ status = error })"
	if utf8.Valid(service.Bytes) { // rootServiceName is a text column, which replaces other bytes
		reference.CheckCompare(t, []columnar.Source{stored}, req, 10_000)
	}
}

// A table that was decoded shows in the cache of its block.
func TestQueriesThatSpareTheTableOfResources(t *testing.T) {
	testsize.OnlyLong(t)
	otlp := spansWithResources(rand.New(rand.NewSource(1)), 36_000, trace.Value{}) // two row groups of resources
	reference, err := querytest.NewReference([][]byte{otlp})
	if err != nil {
		t.Fatal(err)
	}
	ids := regexp.MustCompile("[0-9a-f]{64}").FindAllString(string(otlp), -1)
	first, last := ids[0], ids[len(ids)-1]
	cols, err := NewColumns(otlp)
	if err != nil {
		t.Fatal(err)
	}
	store := folder{dir: t.TempDir()}
	id := sealed(t, store.dir, cols, block.WriterOptions{GroupRows: 20_000}).Meta().ID
	for spans, wantTable := range map[string]bool{
		`{ resource.instance = "unknown" }`:                    true,
		`{ .instance =~ ".*unknown.*" || status = error }`:     true,
		`{ instrumentation:name = "lib1" }`:                    false,
		`{ } | by(resource.unknown) | count() > 1`:             false,
		`{ resource.instance = "` + first + `" }`:              true,
		`{ .instance =~ "` + last[:20] + `.*" }`:               true,
		`{ .instance =~ "(?i)` + strings.ToUpper(last) + `" }`: true,
		`{ resource.instance != "unknown" }`:                   true,
		`{ resource.instance !~ "unknown" }`:                   true,
		`{ resource.instance < "unknown" }`:                    true,
	} {
		cache := block.NewCache(64 << 20)
		b, err := block.Open(t.Context(), store, "t", id, block.OpenOptions{Cache: cache})
		if err != nil {
			t.Fatal(err)
		}
		req := metrics.Request{
			Query: spans + " | count_over_time()", Start: querytest.Epoch, End: querytest.Epoch + 60e9, Instant: true,
		}
		checkCount(t.Context(), t, reference, []columnar.Source{b}, req)
		if got := cache.Bytes(); (got > int64(len(ids)*len(first))) != wantTable {
			t.Errorf("%s: got %d bytes in the cache, want the table among them: %t", spans, got, wantTable)
		}
	}
}

func TestServicesOfManyResourcesAreFetchedAlone(t *testing.T) {
	testsize.OnlyLong(t)
	otlp := spansWithResources(rand.New(rand.NewSource(1)), 36_000, trace.Value{})
	reference, err := querytest.NewReference([][]byte{otlp})
	cols, failed := NewColumns(otlp)
	if err != nil || failed != nil {
		t.Fatal(err, failed)
	}
	store := &counted{folder: folder{dir: t.TempDir()}}
	m := *sealed(t, store.dir, cols, block.WriterOptions{}).Meta()
	open := func(m block.Meta) *block.Block {
		b, err := block.Open(t.Context(), store, "t", m.ID, block.OpenOptions{Meta: &m})
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	checkCount(t.Context(), t, reference, []columnar.Source{open(m)}, metrics.Request{
		Query: `{ .service.name = "a" } | count_over_time()`, Start: querytest.Epoch, End: querytest.Epoch + 60e9,
		Instant: true,
	})
	if got, most := store.bytes(), m.ResourcesBytes/2; got > most {
		t.Errorf("got %d bytes, want at most %d", got, most)
	}
	for _, wrong := range []struct {
		at  int64
		sum uint32
	}{{m.ServicesAt, m.ServicesCRC + 1}, {m.ServicesAt + 1, 0}, {m.ResourcesBytes - 20, 0}} {
		m.ServicesAt, m.ServicesCRC = wrong.at, wrong.sum
		_, err := open(m).Segments()[0].Table(t.Context(), columnar.ScopeService)
		if !errors.As(err, new(*block.CorruptError)) {
			t.Errorf("%+v: got the error %v, want a damaged block", wrong, err)
		}
	}
}

func TestServicesOfFewLargeResourcesOrScopesAreFetchedAlone(t *testing.T) {
	for _, large := range []string{"resources", "scopes"} {
		var b trace.Builder
		r, text := rand.New(rand.NewSource(1)), make([]byte, 16<<10)
		for i := range byte(150) {
			_, _ = r.Read(text) // it cannot fail
			resource, scope := querytest.Service(fmt.Sprint("s", i%3)), &trace.Group{}
			padded := resource
			if large == "scopes" {
				padded = scope
			}
			padded.SchemaURL = fmt.Appendf(nil, "%x", text)
			b.SetResource(resource)
			b.SetScope(scope)
			at := uint64(querytest.Epoch + 1)
			b.AddSpan(&trace.Span{TraceID: trace.ID{1, i}, SpanID: trace.SpanID{1}, Start: at, End: at})
		}
		otlp := b.Append(nil)
		reference, err := querytest.NewReference([][]byte{otlp})
		cols, failed := NewColumns(otlp)
		store := &counted{folder: folder{dir: t.TempDir()}}
		if err != nil || failed != nil {
			t.Fatal(err, failed)
		}
		m := sealed(t, store.dir, cols, block.WriterOptions{}).Meta()
		opened, err := block.Open(t.Context(), store, "t", m.ID, block.OpenOptions{Meta: m})
		if err != nil {
			t.Fatal(err)
		}
		checkCount(t.Context(), t, reference, []columnar.Source{opened}, metrics.Request{
			Query: `{ resource.service.name = "s1" } | count_over_time()`, Start: querytest.Epoch, End: querytest.Epoch + 60e9,
			Instant: true,
		})
		if got, most := store.bytes(), m.ResourcesBytes/10; got > most {
			t.Errorf("large %s: got %d bytes, want at most %d", large, got, most)
		}
	}
}

// The traces continue in another block with a table of services, and in a small one without.
func TestJoinOfBlocksWithManyResources(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	var otlp [][]byte
	var sources []columnar.Source
	for i, spans := range []int{4400, 300, 4400} {
		otlp = append(otlp, spansWithResources(r, spans, trace.StringValue(fmt.Append(nil, "s", i))))
		cols, err := NewColumns(otlp[i])
		if err != nil {
			t.Fatal(err)
		}
		sources = append(sources, sealed(t, t.TempDir(), cols, block.WriterOptions{GroupRows: 1500}))
	}
	reference, err := querytest.NewReference(otlp)
	if err != nil {
		t.Fatal(err)
	}
	req := metrics.Request{Start: querytest.Epoch, End: querytest.Epoch + 60e9, Instant: true}
	for _, spans := range []string{
		`{ resource.service.name = "s0" } && { resource.service.name = "s1" }`, `{ rootServiceName = "s2" && .k1 = 1 }`,
		`{ } | by(resource.service.name) | count() > 2`,
	} {
		req.Query = spans + " | count_over_time()"
		checkCount(t.Context(), t, reference, sources, req)
	}
}

// resourceResults returns what several kinds of queries say about the resources of some spans.
func resourceResults(t *testing.T, source columnar.Source, spans string) []any {
	sources := []columnar.Source{source}
	req := metrics.Request{
		Query: spans + " | rate() by (resource.service.name, .k3)", Start: querytest.Epoch, End: querytest.Epoch + 60e9,
	}
	plan, err1 := metrics.Prepare(req)
	counted, err2 := querytest.RunMetrics(t.Context(), sources, req)
	found, err3 := querytest.RunSearch(t.Context(), sources, search.Request{Query: spans, Limit: 10_000})
	keys, err4 := tags.Keys(t.Context(), sources, tags.Request{Query: spans})
	values, err5 := tags.Values(t.Context(), sources, tags.ValuesRequest{Tag: "resource.service.name", Query: spans})
	if err := errors.Join(err1, err2, err3, err4, err5); err != nil {
		t.Fatalf("%s: %v", spans, err)
	}
	services := map[trace.ID][]search.ServiceStats{}
	for _, tr := range found.Traces {
		services[tr.ID] = slices.Clone(tr.Services)
	}
	return []any{keys.Scopes, values.Values, querytest.Series(t, plan, counted), services}
}
