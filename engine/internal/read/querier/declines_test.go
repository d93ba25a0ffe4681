package querier

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// newOwners are replicas that lack the spans of some tokens.
type newOwners struct {
	lacks map[string][]ring.TokenRange

	mu    sync.Mutex
	calls []string // a replica, with "?" if it has declined and "!" if the querier has insisted
}

func (n *newOwners) Query(_ context.Context, addr string, _ peer.Role, q *query.Request) (*query.Response, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	response, lacks := q.EmptyResponse(), dedup.HasToken(append([]ring.TokenRange{}, n.lacks[addr]...))
	switch {
	case !slices.ContainsFunc(q.Metrics.Tokens, func(t ring.TokenRange) bool { return lacks(t.First) || lacks(t.Last) }):
	case q.MayDecline:
		response.SetUnconfirmed(gap.New(gap.Copying, "new owner"))
		response.Declined, addr = n.lacks[addr], addr+"?"
	default:
		addr += "!"
	}
	n.calls = append(n.calls, addr)
	return response, nil
}

// ringsOf returns the rings of a querier in the zone "near".
func ringsOf(ingesters *ring.Ring) *Rings {
	none := ring.New(ring.NewDesc(), ring.Config{})
	return &Rings{
		Place: func(string) Placement {
			return Placement{
				Ingesters: ingesters, Shard: ingesters, LiveStores: none, Partitions: partition.New(&partition.Desc{}),
			}
		},
		Sources: func(peer.Role, *query.Request) ([]columnar.Source, bool) { return nil, false },
		Zone:    "near", Now: time.Now,
	}
}

// Replica a is in the querier's zone. Each case lists the calls of two counts in a row, and of one much later.
func TestDeclinedTokensGoToTheirOtherOwners(t *testing.T) {
	all := []ring.TokenRange{{Last: ^uint32(0)}}
	for want, lacks := range map[string]map[string][]ring.TokenRange{
		"a; a; a":                {},
		"a a? b; a b; a a? b":    {"a": {{First: 0, Last: 99}}},
		"a? b; b; a? b":          {"a": all},
		"a! a? b?; a!; a! a? b?": {"a": all, "b": all},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := ring.NewDesc()
			d.Instances["a"] = ring.Instance{ID: "a", Addr: "a", Zone: "near", Tokens: []uint32{100, 300}}
			d.Instances["b"] = ring.Instance{ID: "b", Addr: "b", Zone: "far", Tokens: []uint32{200}}
			rings := ringsOf(ring.New(d, ring.Config{ReplicationFactor: 2}))
			replicas := &newOwners{lacks: lacks}
			q := New(Config{Threads: 1, Concurrent: 1, ReplicaTimeout: time.Minute}, rings, querytest.Blocks(new(cluster).Open),
				replicas)
			var got []string
			for _, pause := range []time.Duration{0, time.Second, declinedFor} {
				time.Sleep(pause)
				response, err := q.RunJob(t.Context(), &query.Job{Request: countRequest(), Recent: true})
				if err != nil || len(response.Missing) > 0 {
					t.Fatalf("%v: got %+v and %v, want a complete result", lacks, response, err)
				}
				slices.Sort(replicas.calls)
				got, replicas.calls = append(got, strings.Join(replicas.calls, " ")), nil
			}
			if text := strings.Join(got, "; "); text != want {
				t.Errorf("%v: got the calls %q, want %q", lacks, text, want)
			}
		})
	}
}

// slowOwners is newOwners whose replicas take a second for each result.
type slowOwners struct{ newOwners }

func (s *slowOwners) Query(
	ctx context.Context, addr string, role peer.Role, q *query.Request,
) (*query.Response, error) {
	response, err := s.newOwners.Query(ctx, addr, role, q)
	if len(response.Declined) == 0 {
		err = clock.Sleep(ctx, time.Second)
	}
	return response, err
}

func TestADeclineDoesNotWaitForTheOtherReplicas(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := ring.NewDesc()
		for n, id := range []string{"near-0", "near-1", "far-0"} {
			zone, _, _ := strings.Cut(id, "-")
			d.Instances[id] = ring.Instance{ID: id, Addr: id, Zone: zone, Tokens: []uint32{100 * uint32(n+1)}}
		}
		rings := ringsOf(ring.New(d, ring.Config{ReplicationFactor: 2, ZoneAwareness: true}))
		replicas := &slowOwners{newOwners{lacks: map[string][]ring.TokenRange{"near-0": {{Last: ^uint32(0)}}}}}
		q := New(Config{Threads: 1, Concurrent: 1, ReplicaTimeout: time.Minute}, rings, querytest.Blocks(new(cluster).Open),
			replicas)
		began := time.Now()
		response, err := q.RunJob(t.Context(), &query.Job{Request: countRequest(), Recent: true})
		slices.Sort(replicas.calls)
		got, want := fmt.Sprint(replicas.calls, " ", time.Since(began)), "[far-0 near-0? near-1 near-1] 1s"
		if err != nil || len(response.Missing) > 0 || got != want {
			t.Errorf("got %s, %+v and %v; want %s and a complete result", got, response, err, want)
		}
	})
}

// lateDecliners is slowOwners in which some replicas take a moment to decline.
type lateDecliners struct {
	slowOwners
	delays map[string]time.Duration
}

func (l *lateDecliners) Query(
	ctx context.Context, addr string, role peer.Role, q *query.Request,
) (*query.Response, error) {
	if err := clock.Sleep(ctx, l.delays[addr]); err != nil {
		return nil, err
	}
	return l.slowOwners.Query(ctx, addr, role, q)
}

// After a drain, all replicas of a zone decline. The first round learns only of the fastest one.
func TestLaterDeclinesShareARoundAndDoNotWaitForResults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := ring.NewDesc()
		for n, id := range []string{"near-0", "near-1", "near-2", "far-0"} {
			zone, _, _ := strings.Cut(id, "-")
			d.Instances[id] = ring.Instance{ID: id, Addr: id, Zone: zone, Tokens: []uint32{100 * uint32(n+1)}}
		}
		rings := ringsOf(ring.New(d, ring.Config{ReplicationFactor: 2, ZoneAwareness: true}))
		all := []ring.TokenRange{{Last: ^uint32(0)}}
		replicas := &lateDecliners{delays: map[string]time.Duration{
			"near-0": time.Millisecond, "near-1": 10 * time.Millisecond, "near-2": 30 * time.Millisecond,
		}}
		replicas.lacks = map[string][]ring.TokenRange{"near-0": all, "near-1": all, "near-2": all}
		q := New(Config{Threads: 1, Concurrent: 1, ReplicaTimeout: time.Minute}, rings, querytest.Blocks(new(cluster).Open),
			replicas)
		began := time.Now()
		response, err := q.RunJob(t.Context(), &query.Job{Request: countRequest(), Recent: true})
		slices.Sort(replicas.calls)
		got, want := fmt.Sprint(replicas.calls, " ", time.Since(began)), "[far-0 far-0 near-0? near-1? near-2?] 1.111s"
		if err != nil || len(response.Missing) > 0 || got != want {
			t.Errorf("got %s, %+v and %v; want %s and a complete result", got, response, err, want)
		}
	})
}
