package querier

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
)

// withSpans completes the responses of a slow cluster as replicas with spans do.
type withSpans struct{ slow }

func (h withSpans) Query(ctx context.Context, addr string, role peer.Role, q *query.Request) (*query.Response, error) {
	response, err := h.slow.Query(ctx, addr, role, q)
	if err == nil {
		response.Holds = true
	}
	return response, err
}

func TestQueriesAvoidAKnownSlowReplica(t *testing.T) {
	const fast, long = 10 * time.Millisecond, 3 * time.Second
	type durations = []time.Duration
	searching := query.Request{Search: &search.Request{Query: `{ }`, Start: 1, End: 20e9, Limit: 5, SpansPerSet: 1}}
	tolerating := func(failed int) func(Excluded) Plan { return always(withCopies(failed+1, "a", "b", "c")) }
	avoided, awaited := durations{long, long, fast, long, fast}, slices.Repeat(durations{long}, 5)
	for name, c := range map[string]struct {
		req  query.Request
		plan func(Excluded) Plan
		want durations // slowFor passes before the fourth query
	}{
		"a count takes another owner":    {countRequest(), owners([]string{"a", "c"}, []string{"b"}), avoided},
		"a count needs the only owner":   {countRequest(), owners([]string{"a"}, []string{"b"}), awaited},
		"a search does without it":       {searching, tolerating(1), slices.Repeat(durations{spareAfter + fast}, 5)},
		"a search needs it for a quorum": {searching, tolerating(0), awaited},
	} {
		synctest.Test(t, func(t *testing.T) {
			sources := map[string]columnar.Source{"a": spans(t, 5), "b": spans(t, 5), "c": spans(t, 5)}
			takes := map[string]time.Duration{"a": long, "b": fast, "c": fast}
			h := withSpans{slow{&cluster{plan: c.plan, sources: sources}, takes}}
			q := New(Config{Threads: 1, Concurrent: 1, ReplicaTimeout: 10 * time.Second}, h, querytest.Blocks(h.Open), h)
			var got durations
			for n := range c.want {
				if n == 3 {
					time.Sleep(slowFor)
				}
				began := time.Now()
				response, err := q.RunJob(t.Context(), &query.Job{Request: c.req, Recent: true})
				if err != nil || len(response.Missing) > 0 {
					t.Fatalf("%s: got %+v, %v; want a complete result", name, response, err)
				}
				got = append(got, time.Since(began))
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%s: the queries took %v, want %v", name, got, c.want)
			}
		})
	}
}
