package frontend

import (
	"context"
	"io"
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

// oldListing is a list of blocks from some time ago. A new listing finds further blocks, or fails.
type oldListing struct {
	*stub
	at       time.Time
	further  []Block
	err      error
	listings int
}

func (l *oldListing) CompleteAt(string) time.Time { return l.at }

func (l *oldListing) CatchUp(_ context.Context, _ string, until time.Time) error {
	l.listings++
	if l.err == nil {
		l.at, l.blocks = until, l.further
	}
	return l.err
}

// A live-store has restarted, and has skipped the records that blocks have had for a minute.
func TestAListOfBlocksThatIsTooOldForTheReplicasIsRenewed(t *testing.T) {
	skipped := []Block{{ID: "skipped"}}
	for name, tt := range map[string]struct {
		listAge          time.Duration
		further          []Block
		err              error
		listings, rounds int
		partial          bool
	}{
		"the list is new enough":   {listAge: time.Minute, rounds: 1},
		"the list lacks a block":   {listAge: 2 * time.Minute, further: skipped, listings: 1, rounds: 2},
		"the list lacks no block":  {listAge: 2 * time.Minute, listings: 1, rounds: 1},
		"the bucket does not list": {listAge: 2 * time.Minute, err: io.EOF, listings: 1, rounds: 1, partial: true},
	} {
		now, rounds := time.Unix(1e9, 0), 0
		s := &oldListing{stub: &stub{addrs: []string{"q1"}}, at: now.Add(-tt.listAge), further: tt.further, err: tt.err}
		s.run = func(_ context.Context, _ string, job *query.Job) (*query.Response, error) {
			response := job.EmptyResponse()
			if job.Recent {
				rounds++
				response.MaxListAge = time.Minute
			}
			return response, nil
		}
		f := New(Config{ReplicasKeepFor: 5 * time.Minute, Listing: s}, s, s, s, func() time.Time { return now },
			slog.New(slog.DiscardHandler), prometheus.NewRegistry())
		session := &session{f: f, ctx: t.Context()}
		found, err := session.runTenant(query.Request{Search: &search.Request{Query: "{}"}}, timeRange{})
		if err != nil {
			t.Fatal(err)
		}
		if partial := len(found.Missing) > 0; partial != tt.partial || rounds != tt.rounds || s.listings != tt.listings {
			t.Errorf("%s: got the gaps %v after %d rounds and %d listings", name, found.Missing, rounds, s.listings)
		}
		if found.blocks != len(tt.further) {
			t.Errorf("%s: the query has read %d blocks, want %d", name, found.blocks, len(tt.further))
		}
	}
}
