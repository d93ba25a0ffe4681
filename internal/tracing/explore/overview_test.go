package explore_test

import (
	"context"
	"math/rand/v2"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
)

// countingAPI counts the queries to tempod.
type countingAPI struct {
	explore.API
	queries atomic.Int64
}

func (*countingAPI) KeepsLastSteps() bool { return true }

func (c *countingAPI) Query(ctx context.Context, path string, params url.Values) ([]byte, string, error) {
	c.queries.Add(1)
	return c.API.Query(ctx, path, params)
}

func TestSurvey(t *testing.T) {
	server, start := exploretest.Start(t), time.Now().Add(-2*time.Hour).Truncate(time.Hour)
	otlp, bad, _ := exploretest.Traffic{Start: start, Length: time.Hour, Requests: 1800, Fail: true,
		Hit: func(rng *rand.Rand, r exploretest.Request, late bool) bool {
			if rng.IntN(3) == 0 {
				r["resource.service.name"] = "worse\t\"\\"
				return late
			}
			return rng.IntN(2) == 0 // more errors, but always as many
		}}.Generate(1)
	server.Push(t, "a", otlp)
	hour := explore.Range{Start: start, End: start.Add(time.Hour)}
	api := &countingAPI{API: server.Client(t, "a")}
	survey := func(scope explore.Scope) *explore.Overview {
		o, err := explore.Survey(t.Context(), api, explore.SurveyRequest{Scope: scope, Range: hour})
		if err != nil || o.Partial || len(o.Rows) == 0 {
			t.Fatalf("%+v: got %+v and the error %v, want a complete result with rows", scope, o, err)
		}
		return o
	}
	all := survey(explore.Scope{})
	if all.Total.Spans != 1800 || all.Total.Errors != int64(len(bad)) || len(all.Rate) != 60 || len(all.P95) != 60 {
		t.Errorf("got %+v with %d and %d points, want 1800 spans, %d errors and 60 points", all.Total, len(all.Rate),
			len(all.P95), len(bad))
	}
	if got := api.queries.Load(); got != 8 {
		t.Errorf("got %d queries, want 3 for counts, 4 for percentiles and 1 for environments", got)
	}
	if first := all.Rows[0]; first.Worse == nil || first.Errors >= all.Rows[1].Errors {
		t.Errorf("got %+v first, want the service that got worse, although it has fewer errors", first)
	}
	inBuckets := 0.0
	for _, b := range survey(explore.Scope{Service: all.Rows[0].Name, Operation: "GET /cart"}).Buckets {
		for _, p := range b.Points {
			inBuckets += p.Value
		}
	}
	if want := float64(all.Rows[0].Spans); inBuckets != want {
		t.Errorf("got %v spans in the buckets of %s, want %v", inBuckets, all.Rows[0].Name, want)
	}
}
