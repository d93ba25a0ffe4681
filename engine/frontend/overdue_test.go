package frontend

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/search"
)

func TestAQueryThatOutlastsItsListOfBlocksIsPartial(t *testing.T) {
	for _, c := range []struct {
		took              time.Duration
		uploaded, partial bool
	}{{time.Minute, true, false}, {time.Hour, false, false}, {time.Hour, true, true}} {
		now, s := time.Unix(1e9, 0), &stub{addrs: []string{"q1"}}
		s.run = func(_ context.Context, _ string, job *query.Job) (*query.Response, error) {
			if c.uploaded {
				s.blocks = []Block{{ID: "new", Received: now.UnixNano()}}
			}
			now = now.Add(c.took)
			return job.EmptyResponse(), nil
		}
		f := New(Config{ReplicasKeepFor: 5 * time.Minute}, s, s, s, func() time.Time { return now },
			slog.New(slog.DiscardHandler), prometheus.NewRegistry())
		session := &session{f: f, ctx: t.Context()}
		found, err := session.runTenant(query.Request{Search: &search.Request{Query: "{}"}}, timeRange{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(found.Missing, ";"); strings.Contains(got, "went into blocks") != c.partial {
			t.Errorf("%+v: got the gaps %q", c, got)
		}
	}
}
