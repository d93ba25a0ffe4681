package product

import (
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// unknown has the rules for a cluster whose product is neither reported nor given. They allow only what every product
// allows. Rings other than these are described by the first product that has their key.
var unknown = Product{
	Title: "this product",
	Targets: map[string][]string{
		"all": {Everything}, "scalable-single-binary": {Everything},
		"write": {"distributor", "ingester"}, "read": {"querier"}, "backend": {"ruler"},
	},
	Rings: []Ring{
		{
			Name: "ingester", Key: "collectors/ring", Kind: Quorum, TakesWrites: true,
			Ingesters: &Ingesters{
				Strategies: []ring.Strategy{ring.Quorum, ring.Unextended}, ExtendWrites: extendWrites,
				StaysInactive: staysInactive("ingester.lifecycler"),
				RecentData:    Wait{Plus: []Term{{Default: 12 * time.Hour}}},
			},
		},
		{
			Name: "distributor", Key: "collectors/distributor", Kind: Stateless, Serves: Writes,
		},
		{
			Name: "compactor", Key: "collectors/compactor", Kind: Sharded, Background: "compaction stops",
		},
		{
			Name: "ingester-partitions", Key: "collectors/ingester-partitions", Kind: Quorum,
			Partitions: &Partitions{Owners: "ring"},
		},
	},
}
