package assembly

import (
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
)

// callCompression returns the compression of this process's calls to other nodes.
func (e *Engine) callCompression() peer.Compression {
	c := e.cfg.Server.GRPCCompression
	return peer.Compression{
		PlainIngesters: config.IsUncompressed(c.Ingester), PlainLiveStores: config.IsUncompressed(c.LiveStore),
		PlainGenerators: config.IsUncompressed(c.Generator), PlainQueriers: config.IsUncompressed(c.Querier),
		Memory: e.shares.Dictionaries,
	}
}
