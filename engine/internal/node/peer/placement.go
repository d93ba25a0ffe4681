package peer

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
)

type placementKey struct{}

// PlacedBy returns a context for pushes of spans whose replicas were chosen with the given settings.
func PlacedBy(ctx context.Context, p *query.Placement) context.Context {
	return context.WithValue(ctx, placementKey{}, p)
}

// PlacementOf returns the value of [PlacedBy], also on the node that receives the push. It is nil if the distributor
// has not named its settings.
func PlacementOf(ctx context.Context) *query.Placement {
	p, _ := ctx.Value(placementKey{}).(*query.Placement)
	return p
}

func encodePlacement(p *query.Placement) *peerpb.Placement {
	if p == nil {
		return nil
	}
	return &peerpb.Placement{
		Process: validText(p.Process), Factor: uint32(p.Factor), ZoneAware: p.ZoneAware, ShardSize: int64(p.ShardSize),
		Receives: p.Receives,
	}
}

func decodePlacement(p *peerpb.Placement) *query.Placement {
	if p == nil {
		return nil
	}
	return &query.Placement{
		Process: p.GetProcess(), Factor: int(p.GetFactor()), ZoneAware: p.GetZoneAware(),
		ShardSize: int(p.GetShardSize()), Receives: p.GetReceives(),
	}
}
