package replica_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/read/querier"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// number returns the number of blocks that an id stands for.
func number(id string) int {
	n, _ := strconv.Atoi(id)
	return n
}

// query runs a query by one of four kinds through a querier that knows a view of the rings. The response must have every span
// that was acknowledged before, and none twice or that was not sent, or say that it is partial.
func (s *sim) query(v view, kind int, id trace.ID) {
	acked := s.copyOf(&s.acked)
	at := querier.Placement{
		Ingesters: v.ring, Shard: v.shard(), LiveStores: v.liveStores, Partitions: v.partitions,
		InPartitions: v.settings.partitioned, Pushed: true, Disks: s.disks(v),
	}
	if !at.InPartitions {
		at.ShardSize = v.settings.shardSize
	}
	rings := &querier.Rings{
		Place: func(string) querier.Placement { return at }, Lookback: simBlocks, Now: time.Now,
		Sources: func(peer.Role, *query.Request) ([]columnar.Source, bool) { return nil, false },
	}
	now := time.Now().UnixNano()
	start, end := now-int64(time.Hour), now+int64(time.Hour)
	blocks := strconv.Itoa(s.bucket.blocksAt(time.Now()))
	job := query.Job{Request: query.Request{Tenant: simTenant, ExcludedBlocks: []string{blocks}}, Recent: true}
	counting := metrics.Request{Query: "{ } | count_over_time()", Start: start, End: end, Instant: true, Tenant: simTenant}
	switch kind {
	case 0:
		job.Metrics = &counting
	case 1, 2:
		job.Search = &search.Request{Query: "{ }", Start: start, End: end, Limit: 1 << 18, SpansPerSet: 1, SpanKeys: true, Tenant: simTenant}
		if job.WholeTraces = kind == 2; job.WholeTraces {
			job.Search.Query = "{ } | count() > 0"
		}
	default:
		job.TraceID = &id
	}
	if job.CountOnce() {
		job.RecentBlocks = []string{blocks}
	} else {
		job.Blocks = []string{blocks}
	}
	// As with the defaults, a query ends before replicas rely on a block that it does not know.
	ctx, cancel := context.WithTimeout(s.ctx, simPoll)
	defer cancel()
	cfg := querier.Config{Threads: 1, Concurrent: 9, ReplicaTimeout: 5 * time.Second, MaxWait: simPoll / 2}
	response, err := querier.New(cfg, rings, querytest.Blocks(s.bucket.Open), simReplicas{s}).RunJob(ctx, &job)
	s.mu.Lock()
	if err != nil || len(response.Missing) > 0 {
		s.partial++
		s.mu.Unlock()
		return
	}
	s.exact++
	s.mu.Unlock()
	sent := s.copyOf(&s.sent)
	got := map[trace.ID]int{}
	switch {
	case job.Metrics != nil:
		acked, sent = total(acked), total(sent)
		plan, err := metrics.Prepare(counting)
		if err != nil {
			s.t.Error(err)
			return
		}
		for _, series := range querytest.Series(s.t, plan, response.Metrics) {
			got[trace.ID{}] += int(series.Values[0])
		}
	case job.Search != nil:
		for _, t := range response.Search.Traces {
			got[t.ID] = t.Sets[0].Matched
		}
	default:
		acked, sent = map[trace.ID]int{id: acked[id]}, map[trace.ID]int{id: sent[id]}
		count := spanCounter(0)
		if err := trace.Walk(response.Trace, &count); err != nil {
			s.t.Error(err)
		}
		got[id] = int(count)
	}
	what := []string{"metrics", "search", "search of whole traces", "trace by id"}[kind]
	for id, n := range sent {
		if (got[id] < acked[id] || got[id] > n) && s.ctx.Err() == nil {
			s.t.Errorf("%s: %s: %d spans of trace %s, but %d were acknowledged before and %d sent", time.Now().Format("04:05.000"), what, got[id], id, acked[id], n)
			s.logCopies(id)
			return
		}
	}
}

// logCopies logs how many spans of a trace each node has, and whom it takes for the owners.
func (s *sim) logCopies(id trace.ID) {
	for _, n := range s.nodes {
		count, owners := 0, []string{}
		for _, x := range n.store.since(time.Time{}) {
			if x.id == id {
				count++
			}
		}
		for keys, all := range n.now().shard().Ranges(ring.Write) {
			if token := trace.Token(simTenant, id); keys.First <= token && token <= keys.Last {
				for _, i := range all {
					owners = append(owners, i.ID+" "+i.State.String())
				}
			}
		}
		s.logf("%s has %d spans that are in no block; its owners are %v", n.id, count, owners)
	}
}

// spanCounter counts the spans that it visits.
type spanCounter int

// Resource implements trace.Visitor.
func (*spanCounter) Resource(*trace.Group) error { return nil }

// Scope implements trace.Visitor.
func (*spanCounter) Scope(*trace.Group) error { return nil }

// Span implements trace.Visitor.
func (c *spanCounter) Span([]byte) error {
	*c++
	return nil
}

// copyOf returns a copy of the numbers of spans by trace.
func (s *sim) copyOf(counts *map[trace.ID]int) map[trace.ID]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(*counts)
}

func total(counts map[trace.ID]int) map[trace.ID]int {
	sum := 0
	for _, n := range counts {
		sum += n
	}
	return map[trace.ID]int{{}: sum}
}

// simReplicas queries the nodes of a simulated cluster, as Replica.Query does.
type simReplicas struct{ s *sim }

// Query implements querier.Replicas.
func (c simReplicas) Query(ctx context.Context, addr string, _ peer.Role, q *query.Request) (*query.Response, error) {
	n, rec, err := c.s.reach(ctx, "querier", addr)
	if err != nil {
		return nil, status.Error(codes.Unavailable, err.Error())
	}
	heard, missing := rec.Check(ctx, q)
	if replica.GivesNoResult(q, missing) {
		response := q.EmptyResponse()
		replica.Refuse(response, missing)
		return response, ctx.Err()
	}
	if len(q.ExcludedBlocks) != 1 {
		return nil, fmt.Errorf("%d excluded blocks", len(q.ExcludedBlocks))
	}
	source, holds, err := n.store.source(number(q.ExcludedBlocks[0]))
	if err != nil {
		return nil, err
	}
	if _, now, err := c.s.reach(ctx, "querier", addr); err != nil || now != rec { // killed in the meantime
		return nil, status.Error(codes.Unavailable, "connection lost")
	}
	response, err := replica.Evaluate(ctx, q, []columnar.Source{source}, q.RecentBlocks,
		querytest.Blocks(c.s.bucket.Open), 1)
	if response != nil {
		response.Holds, response.Heard = holds, heard
	}
	if response != nil && missing != nil {
		response.SetUnconfirmed(missing)
	}
	return response, errors.Join(err, ctx.Err())
}
