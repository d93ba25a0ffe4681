package peer

import (
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
)

func encodePlacement(p *query.Placement) *peerpb.Placement {
	if p == nil {
		return nil
	}
	return &peerpb.Placement{
		Process: validText(p.Process), Factor: uint32(p.Factor), ZoneAware: p.ZoneAware, ShardSize: int64(p.ShardSize),
		Receives: p.Receives, Copies: uint32(p.Copies), NeedsAll: p.NeedsAll,
	}
}

func decodePlacement(p *peerpb.Placement) *query.Placement {
	if p == nil {
		return nil
	}
	return &query.Placement{
		Process: p.GetProcess(), Factor: int(p.GetFactor()), ZoneAware: p.GetZoneAware(),
		ShardSize: int(p.GetShardSize()), Receives: p.GetReceives(), Copies: int(p.GetCopies()), NeedsAll: p.GetNeedsAll(),
	}
}
