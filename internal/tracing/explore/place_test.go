package explore_test

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

// damagedAPI marks every result as partial, as tempod does while one block cannot be read.
type damagedAPI struct{ explore.API }

func (d damagedAPI) Query(ctx context.Context, path string, params url.Values) ([]byte, string, error) {
	body, _, err := d.API.Query(ctx, path, params)
	return body, "one block", err
}

func (d damagedAPI) ReadOTLP(ctx context.Context, id trace.ID, params url.Values) ([]byte, string, error) {
	otlp, _, err := d.API.ReadOTLP(ctx, id, params)
	return otlp, "one block", err
}

// TestEnvironmentsAndNamesWithIDs has one service in two environments, of which staging gets slow.
func TestEnvironmentsAndNamesWithIDs(t *testing.T) {
	testsize.OnlyLong(t)
	const staging = `staging "2"`
	server, ctx, now := exploretest.Start(t), t.Context(), time.Now()
	end := now.Add(-time.Minute).Truncate(time.Minute)
	r := explore.Range{Start: end.Add(-10 * time.Minute), End: end}
	var otlp []byte
	for i := range 600 {
		s := treetest.Span{ID: 1, Service: "api", Name: fmt.Sprint("GET /users/", i),
			From:     r.Start.Sub(treetest.Start) + time.Duration(i)*time.Second + time.Millisecond,
			Resource: []string{"deployment.environment.name", "prod", "k8s.namespace.name", "blue"}}
		s.To = s.From + 20*time.Millisecond
		if i%2 == 1 {
			s.Resource = []string{"deployment.environment", staging, "service.namespace", "green"}
			s.To += time.Duration(i/300) * 500 * time.Millisecond
		} else if i%100 == 0 {
			s.Name = "GET /users/me"
		}
		otlp = append(otlp, treetest.OTLP(treetest.ID(uint64(i+1)), s)...)
	}
	server.Push(t, "places", otlp)
	api := server.Client(t, "places")
	for _, c := range []struct {
		place          explore.Place
		rows, sentence string
	}{
		{explore.Place{}, "GET /users/<_> 594 true;GET /users/me 6 false;", "only in environment " + staging},
		{explore.Place{Environment: "prod"}, "GET /users/<_> 294 false;GET /users/me 6 false;", "No origin found"},
		{explore.Place{Environment: staging}, "GET /users/<_> 300 true;", "GET /users/<_> in api takes 520ms"},
		{explore.Place{Environment: "prod", Namespace: "green"}, "", "a sample of 0 traces"},
	} {
		placed, rows := explore.In(api, c.place), ""
		list := must(explore.Services(ctx, placed, "api", r))
		for _, row := range list.Rows {
			rows += fmt.Sprintf("%s %d %t;", row.Name, row.Spans, row.Worse != nil)
		}
		found := must(explore.Why(ctx, placed, explore.WhyRequest{Range: r, Now: now}))
		if rows != c.rows || !strings.Contains(found.Text(), c.sentence) {
			t.Errorf("%s: got %s and\n%swant %s and %s", c.place, rows, found.Text(), c.rows, c.sentence)
		}
		want := "<nil>"
		if c.place == (explore.Place{}) {
			want = "the environments prod, " + staging + " and the namespaces blue, green"
			list.KeepFirst(1)
			if got := fmt.Sprint(list.Omitted); got != "1 more operation with 6 spans and 0 errors" {
				t.Errorf("got the omission %q, want GET /users/me", got)
			}
		}
		if fmt.Sprint(list.Mixed) != want || fmt.Sprint(found.Mixed) != want {
			t.Errorf("%s: got the mixes %v and %v, want %s", c.place, list.Mixed, found.Mixed, want)
		}
	}
	found := must(explore.Why(ctx, damagedAPI{api}, explore.WhyRequest{Range: r, Now: now}))
	if !found.Partial || len(found.Items) != 1 {
		t.Errorf("with a damaged block: got\n%swant one origin in a partial result", found.Text())
	}
}
