package doctor

import (
	"slices"

	"github.com/ringctl/ringctl/client/model"
)

// table returns all rules in the order in which they are applied. Their texts are in pages.txt.
func table() []Rule {
	return withTexts(slices.Concat(availabilityRules(), causeRules(), loadRules(), shardRules(),
		lifecycleRules(), layoutRules(), gossipRules(), partitionRules(),
		kafkaRules(), changeRules(), diskRules(), riskRules(), endRules()))
}

// availabilityRules returns the rules that check quorums and the health of instances.
func availabilityRules() []Rule {
	return []Rule{
		// This rule comes first, because it suppresses findings of later rules.
		{ID: "zone-restart", Severity: model.Warning, Title: "One zone is restarting or has just failed",
			view: zoneRestart},
		// This rule also suppresses findings of later rules.
		{ID: "many-dead", Severity: model.Warning, Title: "A ring has many dead instances", ring: manyDead},
		{ID: "write-quorum-lost", Severity: model.Critical, Title: "Writes of some keys fail",
			ring: reported(model.ReasonWriteQuorum, lostQuorum)},
		{ID: "read-quorum-lost", Severity: model.Critical, Title: "Queries fail",
			ring: reported(model.ReasonReadQuorum, lostQuorum)},
		{ID: "writes-failing", Severity: model.Critical, Title: "Distributors report that writes fail",
			ring: reported(model.ReasonWritesFail, nil), view: ofCluster(model.ReasonWritesFail)},
		{ID: "calls-failing", Severity: model.Warning, Title: "Calls to an unknown instance fail",
			ring: reported(model.ReasonCallsFail, nil)},
		{ID: "ring-unread", Severity: model.Unknown, Title: "The partitions of a ring cannot be read",
			ring: reported(model.ReasonRingUnread, nil)},
		{ID: "stops-miss-data", Severity: model.Warning, Title: "A setting lets queries miss data during a restart",
			ring: limited(model.LimitSetting)},
		{ID: "stops-lose-data", Severity: model.Warning, Title: "A restart would destroy recent data",
			ring: stopsLoseData},
		{ID: "elected-failed", Severity: model.Critical, Title: "The elected instances of a ring have failed",
			ring: reported(model.ReasonElected, electedFailed)},
		{ID: "unhealthy-member", Severity: model.Warning, Title: "An instance cannot serve requests", ring: unhealthy},
		{ID: "unknown-health", Severity: model.Warning, Title: "The health of an instance is unknown",
			ring: unknownHealth},
		{ID: "all-unhealthy", Severity: model.Critical, Title: "All instances of a ring are unhealthy",
			ring: reported(model.ReasonNoInstance, allUnhealthy)},
		{ID: "empty-ring", Severity: model.Critical, Title: "A ring has no instances",
			ring: reported(model.ReasonNoInstance, emptyRing)},
	}
}

// lifecycleRules returns the rules that check heartbeats and the states of instances.
func lifecycleRules() []Rule {
	return []Rule{
		{ID: "future-heartbeat", Severity: model.Critical, Title: "A heartbeat is dated in the future",
			ring: futureHeartbeat},
		{ID: "zero-heartbeat", Severity: model.Warning, Title: "An instance has no heartbeat", ring: zeroHeartbeat},
		{ID: "clock-skew", Severity: model.Warning, Title: "This machine's clock differs from the cluster",
			view: clockSkew},
		{ID: "wrong-clock", Severity: model.Warning, Title: "The clock of a process differs from the cluster",
			views: wrongClock},
		{ID: "stuck-leaving", Severity: model.Warning, Title: "An instance failed while LEAVING", ring: stuckLeaving},
		{ID: "stuck-joining", Severity: model.Warning, Title: "An instance has been JOINING or PENDING for a long time",
			ring: stuckJoining},
	}
}

// layoutRules returns the rules that check tokens, addresses and zones.
func layoutRules() []Rule {
	return []Rule{
		{ID: "no-tokens", Severity: model.Warning, Title: "An ACTIVE instance has no tokens", ring: noTokens},
		{ID: "token-count", Severity: model.Warning, Title: "An instance has an unusual number of tokens",
			ring: tokenCount},
		{ID: "duplicate-tokens", Severity: model.Warning, Title: "Two instances have the same tokens",
			ring: duplicateTokens},
		{ID: "duplicate-address", Severity: model.Warning, Title: "Two instances have the same address",
			ring: duplicateAddress},
		{ID: "duplicate-id", Severity: model.Warning, Title: "Two processes have the same ID", ring: duplicateID},
		{ID: "mixed-zones", Severity: model.Warning, Title: "Some instances have no zone", ring: mixedZones},
		{ID: "zone-spelling", Severity: model.Warning, Title: "A zone has two spellings", ring: zoneSpelling},
		{ID: "zone-imbalance", Severity: model.Warning, Title: "Zones have different numbers of instances",
			ring: zoneImbalance},
		{ID: "too-few-zones", Severity: model.Warning, Title: "There are fewer zones than replicas", ring: tooFewZones},
		{ID: "too-few-members", Severity: model.Warning, Title: "There are fewer instances than replicas",
			ring: tooFewMembers},
		{ID: "single-copies", Severity: model.Warning, Title: "Queries can miss recent traces that have one copy",
			ring: limited(model.LimitSingleCopies)},
		{ID: "uneven-ownership", Severity: model.Warning, Title: "One instance owns many more keys than the others",
			ring: unevenOwnership},
	}
}

// gossipRules returns the rules that check the gossip cluster and its state.
func gossipRules() []Rule {
	return []Rule{
		{ID: "old-tombstone", Severity: model.Warning, Title: "An old tombstone still spreads", ring: oldTombstone},
		{ID: "ring-deleted", Severity: model.Critical, Title: "The key of a ring is marked as deleted",
			ring: ringDeleted},
		{ID: "foreign-keys", Severity: model.Critical, Title: "Two clusters have merged", view: foreignKeys},
		{ID: "spans-lost", Severity: model.Critical, Title: "A node has lost spans that it had accepted",
			views: spansLost},
		{ID: "replicas-absent", Severity: model.Critical, Title: "Queries need replicas that have left their ring",
			views: replicasAbsent},
		{ID: "unauthenticated", Severity: model.Warning, Title: "Nodes accept every host as a node",
			view: unauthenticated},
		{ID: "unlabelled", Severity: model.Warning, Title: "The cluster has no label", view: unlabelled},
		{ID: "undecodable", Severity: model.Critical, Title: "A value cannot be decoded", view: undecodable},
		{ID: "state-bloat", Severity: model.Warning, Title: "The gossip state is large", view: stateBloat},
		{ID: "gossip-not-alive", Severity: model.Warning, Title: "A gossip node is suspect or dead",
			view: gossipNotAlive},
		{ID: "islands", Severity: model.Critical, Title: "The cluster is split", views: islands},
		{ID: "views-differ", Severity: model.Warning, Title: "Nodes see different rings", views: viewsDiffer},
		{ID: "unreached-member", Severity: model.Warning, Title: "A running gossip node cannot be read",
			views: unreachable},
	}
}

// partitionRules returns the rules that check partitions and their owners.
func partitionRules() []Rule {
	return []Rule{
		{ID: "no-active-partition", Severity: model.Critical, Title: "No partition is ACTIVE",
			partitions: noActivePartition},
		{ID: "partition-unowned", Severity: model.Critical, Title: "An ACTIVE partition has no healthy owner",
			partitions: failingPartitions(activeUnowned)},
		{ID: "partition-quorum-lost", Severity: model.Critical, Title: "A partition has too few healthy owners",
			partitions: failingPartitions(withoutQuorum)},
		{ID: "partition-inactive-ownerless", Severity: model.Critical, Title: "An INACTIVE partition has no healthy owner",
			partitions: failingPartitions(inactiveUnowned)},
		{ID: "partition-single-owner", Severity: model.Warning, Title: "A partition has fewer owners than the others",
			partitions: singleOwner},
		{ID: "partition-owner-orphan", Severity: model.Warning, Title: "An owner has no partition or no instance",
			partitions: orphanOwner},
		{ID: "partition-pending", Severity: model.Warning, Title: "A partition has been PENDING for a long time",
			partitions: pendingPartition},
		{ID: "partition-gap", Severity: model.Warning, Title: "A partition number is missing",
			partitions: partitionGap},
		{ID: "partition-locked", Severity: model.Warning, Title: "A partition has been locked for more than a day",
			partitions: lockedLong},
		{ID: "owners-in-one-zone", Severity: model.Warning, Title: "Two owners of a partition are in the same zone",
			partitions: ownersInOneZone},
	}
}

// kafkaRules returns the rules that check the Kafka topic and its consumers.
func kafkaRules() []Rule {
	return []Rule{
		{ID: "kafka-no-leader", Severity: model.Critical, Title: "A partition of the Kafka topic has no leader",
			views: kafkaUnavailable},
		{ID: "kafka-partition-missing", Severity: model.Critical, Title: "The Kafka topic lacks an ACTIVE partition",
			partitions: kafkaPartitionMissing},
		{ID: "kafka-unread", Severity: model.Critical, Title: "Nothing reads a partition of the Kafka topic",
			views: kafkaUnread},
		{ID: "kafka-stuck", Severity: model.Critical, Title: "A consumer of the Kafka topic makes no progress",
			views: kafkaStuck},
		{ID: "kafka-lagging", Severity: model.Warning, Title: "A consumer of the Kafka topic is behind",
			views: kafkaLagging},
	}
}
