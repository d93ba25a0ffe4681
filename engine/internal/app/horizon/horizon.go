// Package horizon derives from the configuration how long a span may take to reach a block, and how long every process
// may take to learn of that block. Queries are exact only if these bounds hold, so all components take them from here.
package horizon

import (
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
)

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

// InBlocks returns how long it may take until all queriers know a block with a span of a replica.
func InBlocks(c *config.Config, r config.RecentConfig) time.Duration {
	return untilListed(c, untilCut(r))
}

// RecentFor returns how long after its end a replica may hold the spans of a block, in memory or in a block of its own
// that is not yet merged with the others.
func RecentFor(c *config.Config) time.Duration {
	ofIngesters := c.Ingester.Recent.KeepBlocks + untilCut(c.Ingester.Recent)
	return max(ofIngesters, c.LiveStore.Recent.KeepBlocks+untilPartitionBlock(c))
}

// SettledAfter returns how long a compaction window must be quiet before its blocks are settled: until no query takes
// them for recent blocks. Until then, replicas may read their own copies instead.
func SettledAfter(c *config.Config) time.Duration {
	if after := c.Worker.Compaction.RemoveCopiesAfter; after > 0 {
		return after
	}
	const clockSkew = time.Minute
	return RecentFor(c) + clockSkew
}

// MergedAgainAfter returns how long large merged blocks wait for their next merge, see [compactor.Config]. A single
// process reads each block once, however large it is.
func MergedAgainAfter(c *config.Config) time.Duration {
	if !c.Clustered() && !c.UsesKafka() {
		return 0
	}
	return min(RecentFor(c), SettledAfter(c))
}

// OwnFor returns how long replicas keep the blocks that they have uploaded. With Kafka, block-builders upload them.
func OwnFor(c *config.Config) time.Duration {
	if c.UsesKafka() {
		return 0
	}
	return min(c.Ingester.Recent.KeepBlocks, c.LiveStore.Recent.KeepBlocks)
}

// OfferedFor returns how long replicas offer the spans of a block after its upload: they compare them for at most five
// minutes.
func OfferedFor(c *config.Config) time.Duration {
	return min(c.Ingester.Recent.KeepBlocks, c.LiveStore.Recent.KeepBlocks, 5*time.Minute)
}

// Lookback returns how long queries need the owners of an INACTIVE partition: until its last spans are in listed
// blocks.
func Lookback(c *config.Config) time.Duration {
	return max(c.LiveStore.Recent.KeepBlocks, untilListed(c, untilPartitionBlock(c)))
}

// VisibleAfter returns the time after which every querier reads a block that was uploaded.
func VisibleAfter(c *config.Config) time.Duration { return 2*c.Storage.Trace.Poll + 5*time.Second }

// DeletionDelay returns the time after which no upload has the traces of a deletion. With two polls, a process that
// polls anyway needs no further listing.
func DeletionDelay(c *config.Config) time.Duration { return 2 * c.Storage.Trace.Poll }

// LongestPoll bounds storage.trace.blocklist_poll. Tempo lists all blocks and polls every 5 minutes; a poll here reads
// one small object per tenant.
const LongestPoll = time.Minute

// ListedAfter returns the time after which every process lists an uploaded block, even if no backend worker runs.
func ListedAfter(poll time.Duration) time.Duration { return catalog.StaleAfter(poll) + 2*poll }

// KeepPolledBlocks makes replicas keep their blocks until every querier has found them in the bucket, also with an
// index that is about to become stale because no backend worker runs. Otherwise spans would be missing in results
// without a notice.
func KeepPolledBlocks(c *config.Config) {
	poll := &c.Storage.Trace.Poll
	*poll = min(*poll, LongestPoll)
	for _, r := range []*config.RecentConfig{&c.Ingester.Recent, &c.LiveStore.Recent} {
		r.KeepBlocks = max(r.KeepBlocks, ListedAfter(*poll))
	}
}
