package blocksize

import (
	"encoding/binary"
	"encoding/hex"
	"log/slog"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/testing/tempotest"
)

// shop returns 2,000 spans. A tenth of them, in one operation, have 400 random bytes in hexadecimal. All others have a
// longer text that is always the same, and so takes no space.
func shop(start time.Time) []byte {
	var b trace.Builder
	random := rand.NewChaCha8([32]byte{})
	text := func(key, value string) []trace.Attr {
		return []trace.Attr{{Key: []byte(key), Value: trace.StringValue([]byte(value))}}
	}
	for n := range 2000 {
		service, name, attrs := "cart", "get", text("constant", strings.Repeat("select * from t;", 100))
		if n >= 1800 {
			payload := make([]byte, 400)
			_, _ = random.Read(payload)
			service, name, attrs = "mail", "send", text("payload", hex.EncodeToString(payload))
		}
		b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: text("service.name", service)})})
		b.SetScope(&trace.Group{})
		s := trace.Span{Name: []byte(name), Attrs: attrs, Start: uint64(start.UnixNano()), End: uint64(start.UnixNano())}
		binary.BigEndian.PutUint64(s.TraceID[:], random.Uint64())
		s.SpanID[0] = 1
		b.AddSpan(&s)
	}
	return b.Append(nil)
}

func total(rankings ...[]traceapi.SizeShare) (bytes float64) {
	for _, ranking := range rankings {
		for _, s := range ranking {
			bytes += float64(s.Bytes)
		}
	}
	return bytes
}

func measure(t *testing.T, b bucket.Bucket, r Request) *traceapi.Size {
	t.Helper()
	c, err := catalog.Open(b, catalog.Config{}, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err == nil {
		err = c.Refresh(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	size, err := Measure(t.Context(), b, c, r)
	if err != nil {
		t.Fatal(err)
	}
	return size
}

func TestNamesThePlantedAttributeInEveryFormat(t *testing.T) {
	now := time.Now()
	for name, layout := range map[string]*tempotest.Layout{
		"tempod":    nil,
		"vParquet3": {Version: 3, GroupTraces: 700, PageBytes: 1 << 16, PageVersion: 2},
		"vParquet4": {Version: 4, GroupTraces: 700, PageBytes: 1 << 16, PageVersion: 2},
		"dedicated": {Version: 5, GroupTraces: 700, PageBytes: 1 << 16, PageVersion: 2, Text: "payload"},
	} {
		b := new(catalogtest.Bucket)
		if layout == nil {
			catalogtest.UploadOTLP(t, b, "a", now, shop(now))
		} else {
			tempotest.UploadOTLP(t, b, *layout, "a", "01a1f78a-79f9-7262-ad32-d6975292ba1b", [][]byte{shop(now)})
		}
		catalogtest.UploadOTLP(t, b, "ab", now, shop(now))
		var stored int64
		if err := b.List(t.Context(), "a/", func(o bucket.Object) error { stored += o.Size; return nil }); err != nil {
			t.Fatal(err)
		}
		size := measure(t, b, Request{Tenant: "a", Limit: 100})
		isShared := layout != nil && layout.Text == ""
		if first := size.Attributes[0]; first.Name != "span.payload" || first.Bytes < 200*400 || first.Estimated != isShared {
			t.Errorf("%s: got the attributes %+v, want the payload first", name, size.Attributes)
		}
		if size.Services[0].Name != "mail" || size.SpanNames[0].Name != "send" || !size.Services[0].Estimated {
			t.Errorf("%s: got %+v and %+v, want mail and send first", name, size.Services, size.SpanNames)
		}
		for _, sum := range []float64{total(size.Attributes, size.Others), total(size.Services), total(size.SpanNames)} {
			if size.Bytes != stored || math.Abs(sum-float64(stored)) > 10 || len(size.Missing) > 0 {
				t.Errorf("%s: a ranking has %.0f of %d bytes, want %d; missing: %v", name, sum, size.Bytes, stored, size.Missing)
			}
		}
	}
}

func TestKeepsToTheRangeAndNamesDamagedBlocks(t *testing.T) {
	b, now := new(catalogtest.Bucket), time.Now()
	old := catalogtest.UploadOTLP(t, b, "a", now, shop(now.Add(-5*time.Hour)))
	catalogtest.UploadOTLP(t, b, "a", now, shop(now))
	err := b.Damage(block.Path("a", old.ID)+block.DataName, func(data []byte) []byte { return make([]byte, len(data)) })
	if err != nil {
		t.Fatal(err)
	}
	recent := measure(t, b, Request{Tenant: "a", Start: now.Add(-time.Hour).UnixNano(), Limit: 1})
	if recent.Blocks != 1 || len(recent.Missing) > 0 || recent.UnlistedBytes > 0 || len(recent.Services) != 1 {
		t.Errorf("got %+v for the last hour, want one sound block", recent)
	}
	all := measure(t, b, Request{Tenant: "a", Limit: 1})
	if all.Blocks != 2 || len(all.Missing) != 1 || !strings.Contains(all.Missing[0], old.ID) ||
		!all.Attributes[0].Estimated {
		t.Errorf("got %+v, want two blocks, of which the old one is missing", all)
	}
}

func TestNamesTheLargestTraceOfSeveralBlocks(t *testing.T) {
	b, now := new(catalogtest.Bucket), time.Now()
	runaway := trace.ID{0xab}
	at := uint64(now.UnixNano())
	for part := range byte(2) {
		var spans trace.Builder
		if err := spans.AddAll(shop(now)); err != nil {
			t.Fatal(err)
		}
		for i := range byte(200) {
			spans.AddSpan(&trace.Span{TraceID: runaway, SpanID: trace.SpanID{1, part, i}, Start: at, End: at})
		}
		catalogtest.UploadOTLP(t, b, "a", now, spans.Append(nil))
	}
	got := measure(t, b, Request{Tenant: "a", Limit: 2}).Traces
	if len(got) != 2 || got[0].Name != runaway.String() || got[0].Spans != 400 || got[0].Bytes == 0 {
		t.Errorf("got %+v, want two traces, and first %s with 400 spans", got, runaway)
	}
}

func TestChosenItemsStandForAll(t *testing.T) {
	items := []float64{5000}
	for range 1000 {
		items = append(items, 1, 4)
	}
	weights, represented := choose(items, 20, func(size float64) float64 { return size }), 0.0
	for i, weight := range weights {
		represented += weight * items[i]
	}
	if len(weights) != 11 || math.Abs(weights[0]-1) > 1e-9 || math.Abs(represented-10_000) > 1e-6 {
		t.Errorf("got the weights %v, which stand for %v of 10000", weights, represented)
	}
}
