package querier

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// joinSplitTraces takes the responses of the first step of a [query.Split], and replaces them with responses in which
// every trace was evaluated in one place. A nil response stands for a replica that has failed.
//
// Each replica has confirmed that it holds the acknowledged spans of its partition. So such a span is either in a
// recent block, which all replicas read, or its trace is listed as a stray, or it is with the owner of its token. A
// stray gets one host, which receives the spans of all others; they leave the trace out. If a replica fails in a later
// step, the caller plans again, as it does after the first.
func (r *round) joinSplitTraces(ctx context.Context, replicas []Replica, responses []*query.Response) {
	if !slices.ContainsFunc(responses, hasStrays) {
		return
	}
	replicas, hosts := assignStrays(r.q.Tenant, replicas, responses)
	joins := func(i int) bool { return responses[i] != nil && replicas[i].Split != nil }

	cedes := func(i int) bool { return joins(i) && len(replicas[i].Split.Ceded) > 0 }
	for _, sent := range r.queryAll(ctx, replicas, cedes) {
		if sent == nil || sent.Split == nil {
			continue
		}
		r.miss(sent.Gaps())
		for _, part := range sent.Split.Parts {
			if host := hosts[part.ID]; host != nil {
				host.Parts = append(host.Parts, part.OTLP...)
			}
		}
	}

	for i := range replicas {
		if joins(i) {
			r.miss(responses[i].Gaps())
			replicas[i].Split.Step = query.EvaluateHosted
		}
	}
	for i, response := range r.queryAll(ctx, replicas, joins) {
		if joins(i) {
			responses[i] = response
		}
	}
}

// splitByPath prepares the join of traces that have spans on both write paths, as after a tenant has moved. It returns
// the replicas for joinSplitTraces, and updates their responses.
//
// A replica of the former path has no share of the tokens, so each of its traces is a stray. It hosts them, and the
// replicas of the present path send it their parts. Only trace IDs and the parts of split traces travel that way.
func (r *round) splitByPath(ctx context.Context, replicas []Replica, responses []*query.Response) []Replica {
	holds := func(i int) bool { return replicas[i].Former && responses[i] != nil && responses[i].Holds }
	former := false
	present := false
	for i := range replicas {
		former = former || holds(i)
		present = present || !replicas[i].Former
	}
	if !r.q.CountOnce() || !former || !present {
		return replicas
	}
	replicas = slices.Clone(replicas)
	for i := range replicas {
		switch to := &replicas[i]; {
		case holds(i):
			to.Split = &query.Split{Share: []ring.TokenRange{}}
		case !to.Former && to.Split == nil && responses[i] != nil: // it is the only place for its traces on its path
			to.Split = &query.Split{Share: to.share}
			responses[i].Split = &query.SplitReport{}
		}
	}
	for i, listed := range r.queryAll(ctx, replicas, holds) {
		if !holds(i) {
			continue
		}
		if replicas[i].Role == peer.RoleIngester && hasStrays(listed) { // it has confirmed only the tokens of its share
			owns := dedup.HasToken(replicas[i].share)
			listed.Split.Strays = slices.DeleteFunc(listed.Split.Strays, func(id trace.ID) bool {
				return !owns(trace.Token(r.q.Tenant, id))
			})
		}
		responses[i] = listed
	}
	return replicas
}

func hasStrays(r *query.Response) bool { return r != nil && r.Split != nil && len(r.Split.Strays) > 0 }

// assignStrays makes the first replica that has a stray its host. It returns copies of the replicas for the second
// step, and the split of the host of each stray.
func assignStrays(
	tenant string, replicas []Replica, responses []*query.Response,
) (assigned []Replica, hosts map[trace.ID]*query.Split) {
	assigned = slices.Clone(replicas)
	hosts = map[trace.ID]*query.Split{}
	for i, to := range replicas {
		if to.Split == nil {
			continue
		}
		split := &query.Split{Step: query.SendParts, Share: to.Split.Share}
		assigned[i].Split = split
		if !hasStrays(responses[i]) {
			continue
		}
		for _, id := range responses[i].Split.Strays {
			if hosts[id] == nil {
				hosts[id] = split
				split.Hosted = append(split.Hosted, id)
			} else {
				split.Ceded = append(split.Ceded, id)
			}
		}
	}
	type stray struct {
		id    trace.ID
		token uint32
	}
	strays := make([]stray, 0, len(hosts))
	for id := range hosts {
		strays = append(strays, stray{id, trace.Token(tenant, id)})
	}
	for _, to := range assigned {
		if to.Split == nil {
			continue
		}
		owns := dedup.HasToken(to.Split.Share)
		for _, s := range strays {
			if owns(s.token) {
				to.Split.Ceded = append(to.Split.Ceded, s.id)
			}
		}
		slices.SortFunc(to.Split.Ceded, trace.ID.Compare)
	}
	return assigned, hosts
}
