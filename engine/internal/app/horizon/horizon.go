package assembly

import (
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
)

// Queries rely on bounds of the time that a span takes to reach a block. These follow from several settings.

// untilCut returns how long a span may stay in a head, if its trace is held back once.
func untilCut(r config.RecentConfig) time.Duration { return 2 * r.MaxBlockAge }

// untilPartitionBlock is untilCut for partitions, whose blocks come from live-stores or from sections of the span log.
func untilPartitionBlock(c *config.Config) time.Duration {
	longest := untilCut(c.LiveStore.Recent)
	if c.UsesKafka() {
		longest = max(longest, c.Ingest.Kafka.SectionDuration)
	}
	if c.UsesKafka() && c.MultiTenant {
		longest = max(longest, c.Ingest.Kafka.CrowdedDuration)
	}
	return longest
}

// untilListed returns how long it may take until all queriers know a block that is written within untilBlock.
func untilListed(c *config.Config, untilBlock time.Duration) time.Duration {
	return untilBlock + 2*c.Storage.Trace.Poll
}

// recentFor returns how long after its end a replica may hold the spans of a block, in memory or in a block of its own
// that is not yet merged with the others.
func recentFor(c *config.Config) time.Duration {
	ofIngesters := c.Ingester.Recent.KeepBlocks + untilCut(c.Ingester.Recent)
	return max(ofIngesters, c.LiveStore.Recent.KeepBlocks+untilPartitionBlock(c))
}

// settledAfter returns how long a compaction window must be quiet before its blocks are settled: until no query takes
// them for recent blocks. Until then, replicas may read their own copies instead.
func settledAfter(c *config.Config) time.Duration {
	if after := c.Worker.Compaction.RemoveCopiesAfter; after > 0 {
		return after
	}
	const clockSkew = time.Minute
	return recentFor(c) + clockSkew
}

// mergedAgainAfter returns how long large merged blocks wait for their next merge, see [compactor.Config]. A single
// process reads each block once, however large it is.
func mergedAgainAfter(c *config.Config) time.Duration {
	if !c.Clustered() && !c.UsesKafka() {
		return 0
	}
	return min(recentFor(c), settledAfter(c))
}

// ownFor returns how long replicas keep the blocks that they have uploaded. With Kafka, block-builders upload them.
func ownFor(c *config.Config) time.Duration {
	if c.UsesKafka() {
		return 0
	}
	return min(c.Ingester.Recent.KeepBlocks, c.LiveStore.Recent.KeepBlocks)
}

// offeredFor returns how long replicas offer the spans of a block after its upload: they compare them for at most five
// minutes.
func offeredFor(c *config.Config) time.Duration {
	return min(c.Ingester.Recent.KeepBlocks, c.LiveStore.Recent.KeepBlocks, 5*time.Minute)
}

// lookback returns how long queries need the owners of an INACTIVE partition: until its last spans are in listed
// blocks.
func lookback(c *config.Config) time.Duration {
	return max(c.LiveStore.Recent.KeepBlocks, untilListed(c, untilPartitionBlock(c)))
}
