package demo

import (
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/testsize"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
)

// TestTheCauseIsThereFromTheStart compares the slow spans of the history with the others.
func TestTheCauseIsThereFromTheStart(t *testing.T) {
	testsize.OnlyLong(t)
	server, now := exploretest.Start(t), time.Now()
	traffic := newTraffic(server.OTLP[len("http://"):], "", 1)
	traffic.release = now.Add(-history / 2) // the same traces in every run
	if err := traffic.sendHistory(t.Context(), now); err != nil {
		t.Fatal(err)
	}
	r := explore.CompareRequest{Query: "{ duration > 500ms }", Service: slowService, Limit: 1,
		Range: explore.Range{Start: now.Add(-time.Hour), End: now}}
	got, err := explore.Compare(t.Context(), server.Client(t, Tenant), r)
	const want = `resource.service.version = "2.4.0" && span.user.tier = "pro"`
	if err != nil || len(got.Differences) == 0 || got.Differences[0].Condition != want {
		t.Errorf("got %+v and the error %v, want %s in the first row", got, err, want)
	}
	why, err := explore.Why(t.Context(), server.Client(t, Tenant), explore.WhyRequest{Range: r.Range, Now: now})
	if err != nil || len(why.Items) == 0 || why.Items[0].Service != slowService {
		t.Fatalf("got %+v and the error %v, want the origin %s", why, err, slowService)
	}
}
