package frontend

import (
	"math/rand"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/tempotest"
)

func lookUpAll(t *testing.T, api *http.ServeMux, ids ...string) (traces [][]byte) {
	t.Helper()
	got := call(api, http.MethodGet, "/api/v2/traces?ids="+strings.Join(ids, ","))
	if got.Code != http.StatusOK {
		t.Fatalf("got the status %d: %s", got.Code, got.Body)
	}
	for body := got.Body.Bytes(); len(body) > 0; {
		otlp, n := protowire.ConsumeBytes(body[1:])
		traces = append(traces, otlp)
		body = body[1+n:]
	}
	return traces
}

func TestManyTracesEqualTheirLookups(t *testing.T) {
	for seed := range int64(4) {
		a := newArrivals(t, rand.New(rand.NewSource(seed)))
		all := querytest.Unusual(seed, 100)
		a.send(all)
		api := http.NewServeMux()
		a.f.Routes(api)
		ids := []string{"ffff"} // an unknown one
		for _, otlp := range all {
			var batch trace.Batch
			if err := batch.Reset(otlp); err != nil {
				t.Fatal(err)
			}
			ids = append(ids, batch.TraceID(0).String())
		}
		traces := lookUpAll(t, api, ids...)
		if len(traces) != len(ids) || len(traces[0]) > 0 {
			t.Fatalf("got %d traces, want %d, of which the first is empty", len(traces), len(ids))
		}
		for i := 1; i < len(ids); i++ {
			single := call(api, http.MethodGet, "/api/traces/"+ids[i], "Accept", typeProtobuf).Body.Bytes()
			got, ofGot := tempotest.Describe(traces[i])
			want, ofWant := tempotest.Describe(single)
			if got != want || ofGot != nil || ofWant != nil {
				t.Fatalf("seed %d, trace %s: got\n%s\nwant\n%s\nerrors: %v, %v", seed, ids[i], got, want, ofGot, ofWant)
			}
		}
	}
}

func TestManyTracesLeaveOutWhatNeedsAMark(t *testing.T) {
	a := newArrivals(t, rand.New(rand.NewSource(1)))
	a.send(nil)
	at := time.Unix(0, querytest.Epoch).Add(-time.Hour)
	var small trace.Builder
	small.AddSpan(&trace.Span{TraceID: trace.ID{15: 1}, SpanID: trace.SpanID{1}, Start: uint64(querytest.Epoch)})
	a.upload(at, small.Append(nil))
	a.upload(at, runawaySpans(1, 400))
	api := http.NewServeMux()
	a.f.cfg.Limits = func(string) tenant.Limits { return tenant.Limits{Global: tenant.Global{MaxBytesPerTrace: 2000}} }
	a.f.Routes(api)
	if got := lookUpAll(t, api, "7", "1"); len(got) != 2 || len(got[0]) > 0 || len(got[1]) == 0 {
		t.Errorf("got %q, want only the second trace, because the first exceeds the limit", got)
	}
	delete(a.stored, a.metas[1].ID)
	if got := lookUpAll(t, api, "7", "1"); len(got) != 2 || len(got[0])+len(got[1]) > 0 {
		t.Errorf("got %q, want no trace while a block is unreadable", got)
	}
}
