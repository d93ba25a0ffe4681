package querier

import (
	"context"
	"math"

	"github.com/ringctl/ringctl/engine/gap"
	"github.com/ringctl/ringctl/engine/peer"
	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/dedup"
	"github.com/ringctl/ringctl/engine/query/search"
)

// strayGaps returns a gap if a replica has spans in the range of a request whose traces now go to another partition.
// The parts of such a trace are evaluated apart. Once the spans are in a block, the new owner reads them with its own.
//
// It must run after the request itself: spans only get more, so it finds all that the request has seen.
func (q *Querier) strayGaps(ctx context.Context, to Replica, req *query.Request) []gap.Gap {
	if len(to.Strays) == 0 {
		return nil
	}
	probe := &search.Request{Query: "{}", Limit: 1, SpansPerSet: 1, SkipServices: true, Tenant: req.Tenant,
		Tokens: to.Strays}
	if req.Metrics != nil {
		probe.Start, probe.End = req.Metrics.Start, req.Metrics.End
	} else {
		probe.Start, probe.End = req.Search.Order.Widen(req.Search.Start, req.Search.End)
	}
	ctx, cancel := context.WithTimeout(peer.To(ctx, to.ID), q.cfg.ReplicaTimeout)
	defer cancel()
	found, err := q.replicas.Query(ctx, to.Addr, to.Role,
		&query.Request{Tenant: req.Tenant, Search: probe, ExcludedBlocks: req.ExcludedBlocks, Deletions: req.Deletions})
	switch {
	case err != nil:
		return []gap.Gap{gap.FromError(gap.Unreachable, "traces of "+to.ID+" from before a change of partitions", err)}
	case len(found.Search.Traces) > 0 || len(found.Search.Partial) > 0:
		return []gap.Gap{gap.New(gap.Inconsistent, "traces that continued after a change of partitions: %s has parts "+
			"that are evaluated separately until they are in blocks, in about a minute; see: ringctl partitions", to.ID)}
	}
	return nil
}

// complement returns the tokens that ascending ranges do not have.
func complement(ranges []dedup.TokenRange) (rest []dedup.TokenRange) {
	next := uint64(0)
	for _, r := range ranges {
		if uint64(r.First) > next {
			rest = append(rest, dedup.TokenRange{First: uint32(next), Last: r.First - 1})
		}
		next = uint64(r.Last) + 1
	}
	if next <= math.MaxUint32 {
		rest = append(rest, dedup.TokenRange{First: uint32(next), Last: math.MaxUint32})
	}
	return rest
}
