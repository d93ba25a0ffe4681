package frontend

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

func TestAQueryThatOutlastsItsListOfBlocksStartsAgainOrIsPartial(t *testing.T) {
	for _, c := range []struct {
		took            time.Duration
		uploads, rounds int // a block is uploaded during each of the first rounds
		partial         bool
	}{{time.Minute, 1, 1, false}, {time.Hour, 0, 1, false}, {time.Hour, 1, 2, false}, {time.Hour, 9, 3, true}} {
		var passed atomic.Int64
		now := func() time.Time { return time.Unix(1e9, passed.Load()) }
		s := &stub{addrs: []string{"q1"}}
		rounds := 0
		s.run = func(_ context.Context, _ string, job *query.Job) (*query.Response, error) {
			if !job.Recent {
				return job.EmptyResponse(), nil
			}
			if rounds++; rounds <= c.uploads {
				s.blocks = []Block{{ID: strings.Repeat("new", rounds), Received: now().UnixNano()}}
			}
			passed.Add(int64(c.took))
			return job.EmptyResponse(), nil
		}
		f := New(Config{ReplicasKeepFor: 5 * time.Minute}, s, s, s, now,
			slog.New(slog.DiscardHandler), prometheus.NewRegistry())
		session := &session{f: f, ctx: t.Context()}
		found, err := session.runTenant(query.Request{Search: &search.Request{Query: "{}"}}, timeRange{})
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(gap.Texts(found.Missing), ";")
		if strings.Contains(got, "went into blocks") != c.partial || rounds != c.rounds {
			t.Errorf("%+v: got the gaps %q after %d rounds", c, got, rounds)
		}
	}
}
