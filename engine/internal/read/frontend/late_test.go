package frontend

import (
	"fmt"
	"math/rand"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// importedTwice returns a cluster with one block for each of some past days. It has received some of their spans again,
// which are in recent data or in a new block. Each of the returned number of spans is a trace.
func importedTwice(t *testing.T, r *rand.Rand) (s *scattered, spans int) {
	const days, perDay = 6, 10
	s = &scattered{blocks: map[string]*querytest.Memory{}, queriers: 1 + r.Intn(3), cached: r.Intn(2) == 0}
	var heads [replicas]querytest.MemoryBuilder
	var blocks [1 + days]querytest.MemoryBuilder
	for day := 1; day <= days; day++ {
		again := r.Intn(4) // none, in recent data, in the new block, or in both
		for i := range perDay {
			start := uint64(querytest.Epoch - int64(day)*int64(24*time.Hour) + int64(i)*int64(time.Minute))
			span := trace.Span{TraceID: trace.ID{byte(day), byte(i)}, SpanID: trace.SpanID{1}, Start: start, End: start + 5}
			var b trace.Builder
			b.AddSpan(&span)
			places := []*querytest.MemoryBuilder{&blocks[day]}
			if again&1 != 0 {
				places = append(places, &heads[trace.Token("", span.TraceID)/(tokensOf(0).Last+1)])
			}
			if again&2 != 0 {
				places = append(places, &blocks[0])
			}
			for _, place := range places {
				if err := trace.Walk(b.Append(nil), place); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	for k := range heads {
		s.heads[k] = built(t, &heads[k])
	}
	for day := range blocks {
		b, m := Block{ID: fmt.Sprint(day), Start: querytest.Epoch, Bytes: 1}, built(t, &blocks[day])
		for _, segment := range m.Segments() {
			b.Start, b.End = min(b.Start, segment.Info().Start), max(b.End, segment.Info().End)
		}
		if day == 0 {
			b.Received = querytest.Epoch
		}
		s.blocks[b.ID], s.list = m, append(s.list, b)
	}
	return s, days * perDay
}

func TestOldSpansThatArriveAgainCountOnce(t *testing.T) {
	for seed := range int64(20) {
		r := rand.New(rand.NewSource(seed))
		s, want := importedTwice(t, r)
		s.local = seed%5 == 4
		for _, spans := range []string{"{ }", "{ nestedSetParent < 0 }", "{ } | count() = 1"} {
			req := metrics.Request{Query: spans + " | count_over_time()", Start: 1, End: querytest.Epoch, Instant: true}
			plan, err := metrics.Prepare(req)
			if err != nil {
				t.Fatal(err)
			}
			found, err := s.run(t, query.Request{Metrics: &req}, r.Intn(2) == 0)
			if err != nil || len(found.Missing) > 0 {
				t.Fatalf("seed %d: %s: got %v and the error %v, want a complete result", seed, spans, found, err)
			}
			if got := querytest.Series(t, plan, found.Metrics)[0].Values[0]; got != float64(want) {
				t.Errorf("seed %d: %s: got %v spans, want %d", seed, spans, got, want)
			}
		}
	}
}

func TestLateSpansThatNeverSettleMarkTheResult(t *testing.T) {
	p := jobPlan{old: []Block{{Start: 10, End: 20}}}
	response := &query.Response{Late: []query.Times{{Start: 15, End: 15}}}
	rounds := 1
	for ; p.checkLate(response) != nil; rounds++ {
	}
	if got := strings.Join(gap.Texts(response.Missing), ";"); rounds != lateRounds ||
		!strings.Contains(got, "may count twice") {
		t.Errorf("got the gaps %q after %d rounds, want one after %d", got, rounds, lateRounds)
	}
}

func TestQueriesOverSeveralTenantsThatNeedWholeTraces(t *testing.T) {
	s, _ := importedTwice(t, rand.New(rand.NewSource(1)))
	f, mux := s.frontend(), http.NewServeMux()
	f.cfg.RefusePartial, f.cfg.MultiTenant = true, true
	f.Routes(mux)
	for path, refused := range map[string]bool{
		"/api/search?q={}":                                          false,
		"/api/search?q={nestedSetParent<0}":                         false,
		"/api/search?q={}>>{}":                                      true,
		"/api/search?q={}|count()=1":                                true,
		"/api/search?q={trace:duration>1s}":                         true,
		`/api/search?q={}+with(order="slowest")`:                    true,
		`/api/search?q={}+with(order="oldest")`:                     false,
		"/api/metrics/query?q={nestedSetParent<0}|rate()":           false,
		"/api/metrics/query?q={}|rate()by(rootName)":                true,
		"/api/v2/search/tag/rootName/values?q={span:status=error}":  true,
		"/api/v2/search/tag/span:name/values?q={nestedSetParent<0}": false,
	} {
		w := call(mux, http.MethodGet, path, "X-Scope-OrgID", "a|b")
		got := w.Code == http.StatusBadRequest && strings.Contains(w.Body.String(), "needs whole traces")
		if got != refused || (!refused && w.Code != http.StatusOK) {
			t.Errorf("%s: got status %d, %.200s; want a refusal: %t", path, w.Code, w.Body, refused)
		}
		w = call(mux, http.MethodGet, path+"&partial=true", "X-Scope-OrgID", "a|b")
		marked := strings.Contains(w.Body.String()+w.Header().Get("Warning"), "evaluated in parts")
		if w.Code != http.StatusOK || marked != refused {
			t.Errorf("%s with partial=true: got status %d, %.200s; want 200 and a mark: %t", path, w.Code, w.Body, refused)
		}
	}
}

func TestSpansLongBeforeTheRangeAreNotLate(t *testing.T) {
	f, hour := &Frontend{cfg: Config{RecentAge: time.Hour}}, int64(time.Hour)
	c := f.lateCheck(&query.Request{}, nil, []Block{{Start: 0, End: 50 * hour}}, time.Unix(0, 60*hour),
		timeRange{start: 40 * hour})
	if want := (query.Times{Start: 39 * hour, End: 50 * hour}); c.Held != want {
		t.Errorf("got %v, want %v", c.Held, want)
	}
}
